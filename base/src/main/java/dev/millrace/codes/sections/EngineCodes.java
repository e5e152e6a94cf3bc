package dev.millrace.codes.sections;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/** The error codes about positions, stored state and the engine itself. */
public final class EngineCodes implements CodeSection {
  @Override
  public String title() {
    return "Resume position and history";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-PLUGIN",
            Reaction.CONTINUES,
            "A plugin is missing or damaged, was built for another version of Millrace or Java, or has a name that is taken.",
            "Remove or replace it."),
        new Code(
            "MR-SNAPSHOT-SKIPPED",
            Reaction.CONTINUES,
            "The target may be outdated: with `snapshot: only`, a run copies nothing after an earlier one has completed.",
            "To continue, set `snapshot: initial`. For a job that catches up and ends, use `millrace copy`."),
        new Code(
            "MR-HISTORY-LOST",
            Reaction.HISTORY,
            "MongoDB no longer has changes that the target lacks. The pipeline was down or behind for longer than the oplog reaches back, or a shard was removed meanwhile.",
            "Make the oplog larger. With `resnapshot`, tables become complete again, and logs of changes get the present documents. With `fail`, run `millrace position set --now`, `millrace restart` and `millrace snapshot`. With `snapshot: never`, set `snapshot: initial` and restart."),
        new Code(
            "MR-SOURCE-RESTORED",
            Reaction.STOPS,
            "The target may have the only copy of the newest documents. MongoDB lacks a write that Millrace has seen: it was restored, or replaced by a replica set of the same name. The pipeline takes a new snapshot instead if its file sets `on_history_lost: resnapshot`, or its target is a log of events.",
            "Back up the target, and add `--overwrite` once. With `on_history_lost: fail` or `snapshot: never`, run `millrace position set --now` and `millrace restart` instead: the rows then stay until a snapshot."),
        new Code(
            "MR-SINK-EMPTY",
            Reaction.CONTINUES,
            "A start finds an empty table that has had rows, so Millrace takes a new snapshot. Another program has emptied it, or all documents were deleted or rejected.",
            "To keep it empty, exclude its collection."),
        new Code(
            "MR-SWEEP-REFUSED",
            Reaction.SNAPSHOTS,
            "Before deleting the rows that a snapshot lacked, Millrace looked them up. MongoDB still has some of their documents, or did not answer. So all rows stay, and the collection is suspended until a new snapshot passes this check.",
            "If it repeats, check that the URI leads to one deployment, that MongoDB's `validate` accepts the collection, and that no other program writes the column `version`. If all is in order, report a bug."),
        new Code(
            "MR-SWEEP-PARTIAL",
            Reaction.CONTINUES,
            "MongoDB has documents that a snapshot lacked, and cannot show when they were inserted, as with scans and capped collections. So Millrace looked up each row, and deleted only those without a document. The change stream or the next scan updates the others. Rows with hashed keys, or of another program, stay until the next snapshot.",
            "If the same ids recur, run `millrace verify`."),
        new Code(
            "MR-HISTORY-LOST-AGAIN",
            Reaction.STOPS,
            "The history was lost several times with no delivery in between, so the oplog is too small for this target.",
            "Enlarge it with `replSetResizeOplog` (Atlas: Minimum Oplog Window), then run `millrace restart`."),
        new Code(
            "MR-SINK-SILENT",
            Reaction.RETRIES,
            "The target or checkpoint store has not answered for 20 s, so the pipeline is not ready. After a minute without progress, Millrace reconnects, and then waits twice as long.",
            "Check the server's load, locks and network. With stdout, check the reading program."),
        new Code(
            "MR-HISTORY-SHORT",
            Reaction.CONTINUES,
            "The oplog will soon lose changes that the target lacks, because the pipeline is too slow, waits or is stopped.",
            "Let it catch up, or enlarge the oplog with `replSetResizeOplog` (Atlas: Minimum Oplog Window)."),
        new Code(
            "MR-POSITION-INVALID",
            Reaction.STOPS,
            "MongoDB rejects the stored resume token.",
            "Run `millrace position set --time TIME` with the time from `millrace position show`."),
        new Code(
            "MR-POSITION-FOREIGN",
            Reaction.STOPS,
            "The resume position belongs to another deployment: the URI changed, a cluster was cloned, or the server has lost its data. A server counts as another one if all the pipeline's collections are missing or empty, no event explains that, and nothing proves its identity. So does one with another history and none of the former collections. `remove` likewise refuses the records of a pipeline of another MongoDB.",
            "Correct the URI, or restore MongoDB: the target may have the last copy. To follow this server and DELETE the rows whose documents it lacks, add `--overwrite` to `start`, `run` or `copy` once. In the connector or the library, delete the stored position instead."),
        new Code(
            "MR-POSITION-SHARED",
            Reaction.STOPS,
            "The stream, state topic or checkpoint store has the resume position of a pipeline with other collections, operations or rules. Two pipelines with one position would skip changes. The other one keeps running. If a stopped pipeline may just have been edited, Millrace only warns.",
            "Decide which pipeline keeps it, and follow the message."),
        new Code(
            "MR-POSITION-FUTURE",
            Reaction.STOPS,
            "The resume position is later than MongoDB's time: the URI names another deployment, or MongoDB was restored.",
            "Correct the URI, or run `millrace position set --now`, and `millrace snapshot` after the start."),
        new Code(
            "MR-POSITION-NONE",
            Reaction.REFUSES,
            "The pipeline has no stored resume position.",
            "Start the pipeline once with `millrace run`."),
        new Code(
            "MR-POSITION-LAST",
            Reaction.REFUSES,
            "`position skip` found no change to skip within 10 s.",
            "Nothing."),
        new Code(
            "MR-FENCED",
            Reaction.STOPS,
            "A newer instance has taken over this pipeline.",
            "Run only one instance, or a cluster. `millrace position show` names the other one."),
        new Code(
            "MR-CONTESTED",
            Reaction.STOPS,
            "An instance outside the cluster keeps taking over the pipeline.",
            "Find it with `millrace position show`, and stop it."),
        new Code(
            "MR-STATE-NEWER",
            Reaction.STOPS,
            "A newer version of Millrace wrote the stored state.",
            "Run that version, or a later one."),
        new Code(
            "MR-STATE-UNREADABLE",
            Reaction.STOPS,
            "The stored state is damaged, or another program wrote it.",
            "To start from scratch, delete the pipeline's records in `cs_resume_tokens` and `millrace_state`."),
        new Code(
            "MR-STATE-GONE",
            Reaction.CONTINUES,
            "Another program deleted the resume position, and Millrace stored it again.",
            "Nothing."),
        new Code(
            "MR-STATE-MISSING",
            Reaction.CONTINUES,
            "A pipeline with `snapshot: never` has run before, but was removed, or its separate checkpoint store is empty. The target lacks the changes since its last run.",
            "Set `snapshot: initial`, or run `millrace position set --time TIME`."),
        new Code(
            "MR-STATE-BEHIND",
            Reaction.CONTINUES,
            "The checkpoint store is older than the target, as after a restore. Millrace resumes from the target's position.",
            "Nothing."),
        new Code(
            "MR-STATE-RACE",
            Reaction.RETRIES,
            "Two instances took the stored state at once.",
            "Nothing."),
        new Code(
            "MR-NEW-LOGIN",
            Reaction.RETRIES,
            "A server refuses the old login, so the pipeline uses the new one from its file.",
            "Nothing."),
        new Code(
            "MR-SCOPE-CHANGED",
            Reaction.RETRIES,
            "The pipeline restarts, because a command has changed its collections.",
            "Nothing."),
        new Code(
            "MR-COLLECTION-UNKNOWN",
            Reaction.REFUSES,
            "The collection does not exist, or the pipeline does not follow it.",
            "`millrace status` lists the names."),
        new Code(
            "MR-COPY-OFF",
            Reaction.REFUSES,
            "The pipeline has `snapshot: never`.",
            "Set `snapshot: initial` and run `millrace restart`."),
        new Code(
            "MR-HANDLER-FAILED",
            Reaction.RETRIES,
            "A handler in a plugin or your program threw an exception, or does not end.",
            "Read the stack trace in the log."),
        new Code(
            "MR-HANDLER-STOPPED",
            Reaction.STOPS,
            "A handler in a plugin or your program threw a `StopReplicationException` or an `Error`.",
            "Correct the cause. The next start repeats the same changes."),
        new Code(
            "MR-NOT-RUNNING",
            Reaction.REFUSES,
            "The pipeline is not running on this instance.",
            "`millrace status` shows why."),
        new Code(
            "MR-RENEW-CHANGED",
            Reaction.REFUSES,
            "A collection was dropped, created or renamed during a refresh, or has not caught up after a suspension.",
            "Repeat the command."),
        new Code(
            "MR-RENEW-MANY",
            Reaction.REFUSES,
            "A refresh names more than 1,000 documents.",
            "Send smaller requests."),
        new Code(
            "MR-RENEW-REFUSED",
            Reaction.REFUSES,
            "A refresh lacks a privilege, or the collection's collation matches other documents too.",
            "Follow the message. For whole collections use `millrace snapshot`."),
        new Code(
            "MR-CLUSTER-RELIEF",
            Reaction.CONTINUES,
            "No pipeline has delivered on the leader for 20 s, so another instance takes over.",
            "Read the errors in the old leader's log."),
        new Code(
            "MR-INTERRUPTED", Reaction.RETRIES, "A stop has interrupted an operation.", "Nothing."),
        new Code(
            "MR-OPTIONAL-REFUSED",
            Reaction.REPORTS,
            "A server refuses a command, option or setting that Millrace can do without. The message names the cost.",
            "Allow it, or accept that cost."),
        new Code(
            "MR-NATIVE-LIBRARY",
            Reaction.STOPS,
            "A library's native code does not exist for this platform, or the temporary, cache and state folders cannot run it.",
            "Choose a writable folder without `noexec`: `JAVA_OPTS=-Djava.io.tmpdir=FOLDER`."),
        new Code(
            "MR-OUT-OF-MEMORY",
            Reaction.STOPS,
            "The Java heap is too small, or the system allows no more threads or direct memory. The process ends; in the connector and the library, only the pipeline stops.",
            "Restart with more, for example `JAVA_OPTS=-Xmx1g millrace run`."),
        new Code(
            "MR-HEAP-SMALL",
            Reaction.CONTINUES,
            "Millrace may run out of memory, because the heap is too small for its pipelines.",
            "Set the heap size of the message, or run fewer pipelines."),
        new Code(
            "MR-STOP-TIMEOUT",
            Reaction.STOPS,
            "A stop took too long, so the process just ended. The next start resumes from the stored position.",
            "If it repeats, report it with the log."),
        new Code(
            "MR-INTERNAL",
            Reaction.STOPS,
            "Millrace has a bug. If the log has it as a warning, the pipeline continues.",
            "Report it with the stack trace from the log (`--verbose`). Then run `millrace restart`."),
        new Code(
            "MR-SNAPSHOT-DELETES",
            Reaction.CONTINUES,
            "A snapshot will DELETE rows: `--overwrite` overrules settings that keep rows, the rules for documents have changed, or a table has no column `version`.",
            "If you do not intend that, run `millrace stop`, and back up the tables."),
        new Code(
            "MR-SNAPSHOT-AGAIN",
            Reaction.CONTINUES,
            "Millrace takes a new snapshot, because it cannot deliver missed changes one by one.",
            "Nothing."),
        new Code(
            "MR-STOP-STORED",
            Reaction.REFUSES,
            "An operator has stopped the pipeline with `millrace stop`, so no command or instance runs it.",
            "Run `millrace start`. If no instance runs, first start one with `millrace run`."),
        new Code(
            "MR-STOP-NO-POSITION",
            Reaction.REFUSES,
            "The pipeline is stopped on request, and has no resume position, as after its removal.",
            "If you have removed it, delete it from the configuration, and reload a running instance."),
        new Code(
            "MR-STOP-REFUSED",
            Reaction.REFUSES,
            "The pipeline belongs to a command such as `copy`, or its checkpoint store is a plugin's, which cannot keep a stop.",
            "End the command with Ctrl-C. With a plugin, set `checkpoint: source`."),
        new Code(
            "MR-STOP-UNCONFIRMED",
            Reaction.STOPS,
            "The pipeline stopped before the target confirmed all changes. The next start can repeat them, unless the target stores the resume position.",
            "If it happens often, raise `limits.stop_within`."),
        new Code(
            "MR-LOGIN-KEPT",
            Reaction.CONTINUES,
            "A login file is missing or invalid, so the pipeline keeps its earlier login.",
            "Correct the file before that login expires."));
  }
}
