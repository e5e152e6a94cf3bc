package dev.millrace.codes.sections;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/** The error codes that all targets share. */
public final class TableCodes implements CodeSection {
  @Override
  public String title() {
    return "Every target";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-SINK-RESET",
            Reaction.HISTORY,
            "The target lacks delivered data: a stream or table was deleted, created again or restored.",
            "If the pipeline has stopped, restore the target, or accept the loss with `millrace position set --now`."),
        new Code(
            "MR-SINK-BEHIND",
            Reaction.CONTINUES,
            "The target has lost confirmed batches, as after a restore or a failover to a lagging standby. Millrace delivers them again.",
            "Nothing."),
        new Code(
            "MR-ROWS-KEPT",
            Reaction.CONTINUES,
            "Snapshots and refreshes leave rows without documents, because `operations` or `on_drop: keep` keeps them, even if Millrace missed their delete. They keep their old values, also private ones. Or Millrace has moved rows to the table in the message: kept rows of a collection that a rename replaced, or rows of another program.",
            "To DELETE all rows without documents, run `millrace snapshot --overwrite`."),
        new Code(
            "MR-MAPPING-UNUSED",
            Reaction.STOPS,
            "A key of a mapping such as `sink.namespaces` or `sink.indexes` matches no collection. This only warns, unless a snapshot would DELETE data that the pipeline did not write.",
            "Correct the key. To replace that data, remove the entry."),
        new Code(
            "MR-SINK-LEFTOVER",
            Reaction.CONTINUES,
            "The target keeps documents of a collection that the source lacks, because nothing shows that this pipeline wrote them. It also keeps the rows of views and time series that the pipeline does not follow.",
            "If you do not need them, delete their table or topic."),
        new Code(
            "MR-TABLE-FOREIGN",
            Reaction.CONTINUES,
            "A collection is suspended, because another pipeline owns its table, or another program has filled it. For a filled table, a pipeline that keeps deleted documents or a history stops instead. Any pipeline stops if the owner has its name and another source, or if it lacks the kept rows or private fields of a removed pipeline of its name. A pipeline without snapshots waits while the owner could give the table up, and stops otherwise.",
            "Give the pipeline its own tables, or exclude the collection. To replace an owner with the same source and rules, end its process, or delete it from its file and reload; `millrace stop` is not enough. To take the table anyway, add `--overwrite` to `start`, `run` or `copy` once. That DELETES the rows that this pipeline lacks, unless both keep rows of deleted documents."),
        new Code(
            "MR-TABLE-LOST",
            Reaction.RETRIES,
            "Another pipeline has taken over a table, so this one restarts and suspends that collection.",
            "Exclude the collection, remove this pipeline, or take the table back with `--overwrite`."),
        new Code(
            "MR-TABLE-UNCLAIMED",
            Reaction.CONTINUES,
            "The pipeline may not create or write `millrace_owners` and `millrace_pipelines`. It leaves other pipelines' tables alone, but cannot record or notice a takeover.",
            "Grant CREATE on their schema, or SELECT, INSERT, UPDATE and DELETE on both tables. Then run `millrace restart`."),
        new Code(
            "MR-TABLE-SHARED",
            Reaction.CONTINUES,
            "Two pipelines write one table, because they shared tables before those had owners. Both continue, but no snapshot, drop or repair removes its rows, and no commit is exact.",
            "Start one of them once with `--overwrite`, which DELETES the rows that only the other has. Then exclude the collection from the other."),
        new Code(
            "MR-NAMES-KEPT",
            Reaction.CONTINUES,
            "Changed settings for names apply only to new tables and columns.",
            "Restore the setting, or rename the old ones as the message describes."),
        new Code(
            "MR-NAME-SHARED",
            Reaction.CONTINUES,
            "Collections of several databases ask for one table name, and only one gets it.",
            "Put `{database}` into `sink.table`, and follow the message."),
        new Code(
            "MR-SINK-PATCH",
            Reaction.STOPS,
            "An update lacks the whole document, which the target needs.",
            "Set `full_document: lookup` and run `millrace restart`."),
        new Code(
            "MR-SINK-MALFORMED",
            Reaction.STOPS,
            "A change contains invalid BSON.",
            "Report it. To continue without this change, run `millrace position skip`."),
        new Code(
            "MR-SINK-SCHEMA",
            Reaction.STOPS,
            "A document does not fit the connector's Avro schema.",
            "Change `output.schema.value` or `output.schema.key`, for example to allow null, and restart the connector."),
        new Code(
            "MR-STDOUT-CLOSED",
            Reaction.STOPS,
            "The program that reads standard output has ended.",
            "Start both programs again."),
        SharedExplanation.CLOSED.of("MR-STDOUT-CLOSED-HERE"),
        new Code(
            "MR-LETTERS-NONE", Reaction.REFUSES, "This target stores no dead letters.", "Nothing."),
        new Code(
            "MR-LETTER-UNKNOWN",
            Reaction.REFUSES,
            "No dead letter has this collection and id.",
            "`millrace deadletters list` shows them."),
        new Code(
            "MR-TABLE-SEIZED",
            Reaction.CONTINUES,
            "`--overwrite` takes a table from another pipeline or program. Unless both keep rows, it DELETES those that this pipeline does not have.",
            "Make sure that the former writer has stopped using it."),
        new Code(
            "MR-TABLE-INCOMPLETE",
            Reaction.CONTINUES,
            "Rows lack values, because `snapshot: never` forbids a snapshot, or `millrace tables upgrade` was interrupted.",
            "Follow the message."),
        new Code(
            "MR-UPGRADE-WAITS",
            Reaction.RETRIES,
            "Another session uses a table that `millrace tables upgrade` must change. The command gives up after a few attempts.",
            "End that session's transaction."),
        new Code(
            "MR-UPGRADE-BLOCKED",
            Reaction.REFUSES,
            "Views or other objects depend on a column that `millrace tables upgrade` must retype. It lists them, also with `--dry-run`.",
            "Drop them, repeat the command, and create them again."),
        new Code(
            "MR-UPGRADE-INCOMPLETE",
            Reaction.CONTINUES,
            "The pipeline stopped during a requested retype.",
            "Start it, or repeat the command."),
        new Code(
            "MR-ROWS-HIDDEN",
            Reaction.CONTINUES,
            "Row-level security hides rows from Millrace, so no snapshot removes them.",
            "Run the message's statement, unless they belong to another program."),
        new Code(
            "MR-NAME-RESERVED",
            Reaction.CONTINUES,
            "The database reserves a field's name for row numbers, so its column has another.",
            "Query the column that the message names."));
  }
}
