package dev.millrace.targets.mongodb;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import dev.millrace.internal.advice.Messages;
import dev.millrace.targets.mongodb.cutover.WayBackStart;
import dev.millrace.targets.mongodb.state.StateDocument;
import java.util.List;

/** The error codes of the MongoDB target. */
public final class MongoTargetCodes implements CodeSection {
  @Override
  public String title() {
    return "MongoDB as the target";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-MONGODB-UNAVAILABLE",
            Reaction.RETRIES,
            "The target does not answer, is electing a primary, or blocks writes.",
            "Wait. If it stays, check the servers."),
        new Code(
            "MR-MONGODB-CLOSED",
            Reaction.RETRIES,
            "The connection to the target was closed during an operation.",
            "Nothing."),
        new Code(
            "MR-MONGODB-WRITE-CONCERN",
            Reaction.RETRIES,
            "A majority of the target's members did not confirm a write.",
            "Check the target's secondaries."),
        new Code(
            "MR-MONGODB-STATE",
            Reaction.RETRIES,
            "Another program changed the pipeline's document in the target's `state` "
                + "collection.",
            "Nothing."),
        new Code(
            "MR-MONGODB-BUSY",
            Reaction.RETRIES,
            "The target is overloaded, or limits the rate of requests.",
            "If it lasts, give the server more capacity."),
        new Code(
            "MR-MONGODB-FULL",
            Reaction.AWAITS_PERSON,
            "The target has no space left.",
            "Free or add disk space there."),
        new Code(
            "MR-MONGODB-SUSPENDED",
            Reaction.SNAPSHOTS,
            "The target rejects all writes to one collection, for example because a "
                + "view has its name or a privilege is missing. All others continue.",
            "Do what the message says. Millrace then delivers the missed changes, or takes a new snapshot if they are not enough."),
        new Code(
            "MR-MONGODB-GONE",
            Reaction.SNAPSHOTS,
            "Another program dropped or created a target collection again.",
            "Nothing: the snapshot fills the collection again. Only a backup has the documents that it kept after their deletion."),
        new Code(
            "MR-MONGODB-MOVED",
            Reaction.STOPS,
            "The pipeline has written collections under their own names, but an entry such as `shop.*: mirror.*` gives them others. Earlier versions ignored such an entry. If the new collections are empty, this is a warning, and a snapshot fills them.",
            "To keep the old names, remove the entry. To move, drop or rename the collections that have the new names."),
        new Code(
            "MR-MONGODB-RENAME",
            Reaction.CONTINUES,
            "A renamed collection does not exist in the target (`snapshot: never`).",
            "Check that the collection with the new name is complete there."),
        new Code(
            "MR-MONGODB-DEFINITION",
            Reaction.CONTINUES,
            "The target does not get an index, option, view or shard key of the source at present. Documents are still replicated.",
            "Do what the message says. Millrace tries again each minute. `millrace cutover --dry-run` lists all that differs."),
        new Code(
            StateDocument.CUT_OVER,
            Reaction.STOPS,
            Messages.CUTOVER_IS_FINAL.text()
                + ". Its writes would replace those of the applications that use the target.",
            Messages.REPEAT_CUTOVER.text() + ". Then remove the pipeline from the configuration."),
        new Code(
            WayBackStart.CODE,
            Reaction.STOPS,
            "The rollback cannot begin: the source has no record of the cut-over, or the user may not change definitions in the target.",
            Messages.USE_FILE_OF_CUTOVER.text()
                + ", and grant the roles that it names. Then run `millrace restart`."),
        new Code(
            "MR-MONGODB-STANDALONE",
            Reaction.STOPS,
            "The target is not a replica set, so it has no transactions.",
            "Start it with `--replSet` and run the `rs.initiate(…)` of the message."),
        new Code(
            "MR-MONGODB-ITSELF",
            Reaction.STOPS,
            "A collection would be written to itself.",
            "Correct `sink.uri`, or set `sink.namespaces`."),
        new Code(
            "MR-MONGODB-PRIVILEGE",
            Reaction.STOPS_AT_FIRST_START,
            "The user may not write to the target's database `millrace`.",
            "Grant `readWrite` on the target databases and on `millrace`. If the pipeline has failed,"
                + " run `millrace restart`."),
        new Code(
            "MR-MONGODB-CREDENTIALS",
            Reaction.STOPS_AT_FIRST_START,
            "The target rejects the user name or the password.",
            "Correct them in `sink.uri`, then run `millrace restart`. While a password is changed,"
                + " wait."),
        new Code(
            "MR-MONGODB-DUPLICATE",
            Reaction.REJECTS,
            "A unique index in the target rejects a document, because another document has the same "
                + "value.",
            "Drop that index or make it not unique."),
        new Code(
            "MR-MONGODB-VALIDATOR",
            Reaction.REJECTS,
            "A validator in the target rejects a document.",
            "Change the validator or the document."),
        new Code(
            "MR-MONGODB-MISFIT",
            Reaction.REJECTS,
            "The target rejects a document for another reason, for example because a geospatial "
                + "index cannot contain it.",
            "Change the index or the document."),
        new Code(
            "MR-MONGODB-MIXED",
            Reaction.STOPS,
            "Two collections of the source would be written to the same target " + "collection.",
            "Give them different names with `sink.namespaces`."),
        new Code(
            "MR-MONGODB-SHARD-KEY",
            Reaction.AWAITS_PERSON,
            "The sharded target collection did not find a document by its `_id`.",
            "Upgrade the target to MongoDB 8.0, shard the collection by `_id`, or do not shard it."),
        new Code(
            "MR-MONGODB-VIEW",
            Reaction.AWAITS_PERSON,
            "The target has a view or a time series collection with the collection's " + "name.",
            "Drop it, or set `sink.namespaces`."),
        new Code(
            "MR-MONGODB-MISSING",
            Reaction.SNAPSHOTS,
            "An update belongs to a document that the target does not have "
                + "(`full_document: delta`).",
            "Set `full_document: lookup`, or start with a snapshot."),
        new Code(
            "MR-MONGODB-PATH",
            Reaction.STOPS,
            "With `full_document: delta` MongoDB cannot update a field whose name "
                + "contains a dot or starts with a dollar sign.",
            "Set `full_document: lookup`."),
        new Code(
            "MR-MONGODB-REFUSED",
            Reaction.RETRIES,
            "The target returned an error; the message has it. Millrace retries an unknown error. It stops if the target refuses a command or an option that it requires.",
            "Correct that cause. If the pipeline has failed, run `millrace restart`."),
        new Code(
            "MR-MONGODB-RELAXED",
            Reaction.CONTINUES,
            "During a rollback, the former source accepts duplicate, invalid and expired documents.",
            "Run `millrace cutover` before applications return to it."));
  }
}
