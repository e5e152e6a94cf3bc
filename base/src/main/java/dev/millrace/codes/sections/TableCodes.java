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
            "The target lacks the data that the resume position belongs to: a stream or"
                + " table was deleted, created again or restored.",
            "With `resnapshot`: nothing. Otherwise restore the target, or accept it "
                + "with `millrace position set --now`."),
        new Code(
            "MR-SINK-BEHIND",
            Reaction.CONTINUES,
            "The target lacks batches that it had confirmed, as after a failover to a lagging standby or a restore. Millrace delivers them again, from the position that is stored with the data.",
            "Nothing."),
        new Code(
            "MR-ROWS-KEPT",
            Reaction.CONTINUES,
            "A snapshot or a refresh removes nothing, because `operations` or `on_drop: keep` keeps rows without documents. These rows keep their old values, also private ones. Rows whose delete was missed stay too. Or Millrace has set rows aside, and the message names the table that has them: the kept rows of a collection that a rename has replaced, or rows that another program has inserted.",
            "Usually nothing. `millrace snapshot --overwrite` DELETES all rows without documents."),
        new Code(
            "MR-MAPPING-UNUSED",
            Reaction.STOPS,
            "A key in a mapping of names, such as `sink.namespaces` or `sink.indexes`, matches no collection. The pipeline stops only if a snapshot would DELETE data that it did not write. Otherwise this is a warning.",
            "Correct the key. To replace that data, remove the entry."),
        new Code(
            "MR-SINK-LEFTOVER",
            Reaction.CONTINUES,
            "The target has documents of a collection that the source does not have, and no stored progress shows that this pipeline wrote them. Millrace leaves them there, as it does the rows of a view or a time series that the pipeline does not follow.",
            "If you do not need them, delete their table or topic."),
        new Code(
            "MR-TABLE-FOREIGN",
            Reaction.CONTINUES,
            "A collection is suspended, because another pipeline owns its table, or another program has filled it. For a filled table, a pipeline that keeps deleted documents or a history stops instead. A pipeline without snapshots waits as a whole while the owner could give the table up, and stops otherwise. Any pipeline stops if the owner has the same name and another source. So does one with the name of a removed pipeline, if it lacks that one's kept rows or private fields.",
            "Give the pipeline tables of its own, or exclude the collection. If it replaces the owner, and has the same source and rules for rows, end the owner's process, or delete the owner from its file and reload: after `millrace stop`, a pipeline keeps its tables. To take the table in any case and DELETE the rows that this pipeline does not have, add `--overwrite` to `start`, `run` or `copy` once. If both pipelines keep rows of deleted documents, those stay."),
        new Code(
            "MR-TABLE-LOST",
            Reaction.RETRIES,
            "Another pipeline has taken over a table. This one starts again, and suspends that collection if it still follows it.",
            "If the takeover was intended, exclude the collection, or remove this pipeline. Otherwise take the table back with `--overwrite`."),
        new Code(
            "MR-TABLE-UNCLAIMED",
            Reaction.CONTINUES,
            "The pipeline may not create or write `millrace_owners` and `millrace_pipelines`. It still leaves the tables of other pipelines alone, but it cannot record or notice a takeover.",
            "Grant CREATE on their schema, or SELECT, INSERT, UPDATE and DELETE on both tables. Then run `millrace restart`."),
        new Code(
            "MR-TABLE-SHARED",
            Reaction.CONTINUES,
            "Two pipelines of Millrace 1.0 or older have written one table. Both continue, but no snapshot, drop or repair removes its rows, and no commit is exact.",
            "Start the pipeline that should keep the table once with `--overwrite`. That DELETES the rows that only the other has. Then exclude the collection from the other."),
        new Code(
            "MR-NAMES-KEPT",
            Reaction.CONTINUES,
            "Existing tables or columns keep their names, although the settings ask for others. New ones get the configured names.",
            "Restore the setting, or rename them as the message describes."),
        new Code(
            "MR-NAME-SHARED",
            Reaction.CONTINUES,
            "Collections of several databases ask for one table name. That table has the documents of only one of them.",
            "Put `{database}` into `sink.table`, and follow the message."),
        new Code(
            "MR-SINK-PATCH",
            Reaction.STOPS,
            "An update has no complete document, but the target needs one.",
            "Set `full_document: lookup` and run `millrace restart`."),
        new Code(
            "MR-SINK-MALFORMED",
            Reaction.STOPS,
            "A change contains invalid BSON.",
            "Report it. To continue without this change, run `millrace position skip`."),
        new Code(
            "MR-SINK-SCHEMA",
            Reaction.STOPS,
            "A document does not fit the Avro schema that the connector has for its records.",
            "Change `output.schema.value` or `output.schema.key`: for example, let the field be"
                + " null. Then restart the connector."),
        new Code(
            "MR-STDOUT-CLOSED",
            Reaction.STOPS,
            "The program that reads standard output has ended.",
            "Start both programs again."),
        new Code(
            "MR-STDOUT-CLOSED-HERE",
            Reaction.RETRIES,
            "Standard output was closed because Millrace is stopping.",
            "Nothing."),
        new Code(
            "MR-LETTERS-NONE",
            Reaction.REFUSES,
            "The pipeline's target has no dead letters.",
            "Nothing."),
        new Code(
            "MR-LETTER-UNKNOWN",
            Reaction.REFUSES,
            "No dead letter has this collection and id.",
            "`millrace deadletters list` shows them."),
        new Code(
            "MR-TABLE-SEIZED",
            Reaction.CONTINUES,
            "`--overwrite` takes a table from another pipeline or program. Unless both keep rows, it DELETES those that this pipeline does not have.",
            "Make sure that the former writer no longer uses the table."),
        new Code(
            "MR-TABLE-INCOMPLETE",
            Reaction.CONTINUES,
            "Rows lack values, because `snapshot: never` forbids the snapshot that they need, or `millrace tables upgrade` was interrupted.",
            "Run the command that the message names."),
        new Code(
            "MR-UPGRADE-WAITS",
            Reaction.RETRIES,
            "`millrace tables upgrade` must change a table that another session uses. It gives up after a few attempts.",
            "End that session's transaction."),
        new Code(
            "MR-UPGRADE-BLOCKED",
            Reaction.REFUSES,
            "`millrace tables upgrade` cannot change a column's type, because views or other objects depend on it. The command lists them, also with `--dry-run`.",
            "Drop these objects, run the command again, and create them again."),
        new Code(
            "MR-UPGRADE-INCOMPLETE",
            Reaction.CONTINUES,
            "The pipeline has stopped during a retype that a command had requested.",
            "Start the pipeline, or run the command again."),
        new Code(
            "MR-ROWS-HIDDEN",
            Reaction.CONTINUES,
            "Row-level security hides some rows from Millrace, so no snapshot removes them.",
            "Nothing, if they belong to another program. Otherwise run the statement in the message."),
        new Code(
            "MR-NAME-RESERVED",
            Reaction.CONTINUES,
            "A field's column has another name, because the database uses the field's name for row numbers.",
            "Use the column that the message names in your queries."));
  }
}
