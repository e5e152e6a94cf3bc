package dev.millrace.targets.mongodb;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import dev.millrace.codes.sections.SharedExplanation;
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
            "If it lasts, check the servers."),
        SharedExplanation.CLOSED.of("MR-MONGODB-CLOSED"),
        new Code(
            "MR-MONGODB-WRITE-CONCERN",
            Reaction.RETRIES,
            "No majority of the target confirmed a write.",
            "Check its secondaries."),
        new Code(
            "MR-MONGODB-STATE",
            Reaction.RETRIES,
            "Another process changed the pipeline's document in the target's collection `state`.",
            "Nothing."),
        new Code(
            "MR-MONGODB-BUSY",
            Reaction.RETRIES,
            "The target is overloaded, or limits the rate of requests.",
            "If it lasts, give the server more capacity."),
        SharedExplanation.FULL.of("MR-MONGODB-FULL"),
        SharedExplanation.SUSPENDED.of("MR-MONGODB-SUSPENDED"),
        SharedExplanation.TABLE_GONE.of("MR-MONGODB-GONE"),
        new Code(
            "MR-MONGODB-MOVED",
            Reaction.STOPS,
            "An entry such as `shop.*: mirror.*` gives new names to collections that the pipeline has written under their own. If the new collections are empty, Millrace only warns, and a snapshot fills them.",
            "To keep the old names, remove the entry. To move, drop or rename the new collections."),
        new Code(
            "MR-MONGODB-RENAME",
            Reaction.CONTINUES,
            "The target lacks a collection that the source has renamed (`snapshot: never`).",
            "Check that the one with the new name is complete."),
        new Code(
            "MR-MONGODB-DEFINITION",
            Reaction.CONTINUES,
            "The target lacks an index, option, view or shard key of the source. Millrace tries again each minute.",
            "Follow the message. `millrace cutover --dry-run` lists all differences."),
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
            "Start it with `--replSet`, and run the message's `rs.initiate(…)`."),
        new Code(
            "MR-MONGODB-ITSELF",
            Reaction.STOPS,
            "A collection would be written to itself.",
            "Correct `sink.uri`, or set `sink.namespaces`."),
        new Code(
            "MR-MONGODB-PRIVILEGE",
            Reaction.STOPS_AT_FIRST_START,
            "The user may not write to the target.",
            "Grant `readWrite` on the target databases and on `millrace`. If the pipeline has failed, run `millrace restart`."),
        SharedExplanation.LOGIN.of("MR-MONGODB-CREDENTIALS"),
        new Code(
            "MR-MONGODB-DUPLICATE",
            Reaction.REJECTS,
            "A unique index in the target rejects a document.",
            "Drop the index, or make it not unique."),
        new Code(
            "MR-MONGODB-VALIDATOR",
            Reaction.REJECTS,
            "A validator in the target rejects a document.",
            "Change the validator or the document."),
        new Code(
            "MR-MONGODB-MISFIT",
            Reaction.REJECTS,
            "The target rejects a document for another reason, such as a geospatial index.",
            "Change the index or the document."),
        new Code(
            "MR-MONGODB-MIXED",
            Reaction.STOPS,
            "Two collections would be written to one target collection.",
            "Separate them with `sink.namespaces`."),
        new Code(
            "MR-MONGODB-SHARD-KEY",
            Reaction.AWAITS_PERSON,
            "The sharded target collection did not find a document by its `_id`.",
            "Upgrade the target to MongoDB 8.0, shard the collection by `_id`, or do not shard it."),
        new Code(
            "MR-MONGODB-VIEW",
            Reaction.AWAITS_PERSON,
            "A view or time series in the target has the collection's name.",
            "Drop it, or set `sink.namespaces`."),
        new Code(
            "MR-MONGODB-MISSING",
            Reaction.SNAPSHOTS,
            "With `full_document: delta`, the target lacks the document of an update.",
            "Set `full_document: lookup`, or start with a snapshot."),
        new Code(
            "MR-MONGODB-PATH",
            Reaction.STOPS,
            "With `full_document: delta`, MongoDB cannot update a field whose name contains `.` or starts with `$`.",
            "Set `full_document: lookup`."),
        new Code(
            "MR-MONGODB-REFUSED",
            Reaction.RETRIES,
            "The target returned an error. If it refuses a required command or option, the pipeline stops.",
            "Correct the cause. If the pipeline has failed, run `millrace restart`."),
        new Code(
            "MR-MONGODB-RELAXED",
            Reaction.CONTINUES,
            "During a rollback, the former source accepts duplicate, invalid and expired documents.",
            "Run `millrace cutover` before applications return to it."));
  }
}
