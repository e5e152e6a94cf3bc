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
            "A plugin cannot be used: its jar is damaged, was built for another version of Millrace"
                + " or Java, or has a name that is in use already.",
            "Remove it, or replace it by one for this version of Millrace and Java."),
        new Code(
            "MR-SNAPSHOT-SKIPPED",
            Reaction.CONTINUES,
            "A pipeline with `snapshot: only` copied nothing, because an earlier run completed its snapshot. The target may lack the changes since then.",
            "To deliver them, set `snapshot: initial`. For a job that brings the target up to date and ends, use `millrace copy`."),
        new Code(
            "MR-HISTORY-LOST",
            Reaction.HISTORY,
            "The pipeline was down or behind for longer than the oplog reaches back, so"
                + " MongoDB no longer has the changes in between. The same holds if a shard was removed meanwhile.",
            "With `resnapshot`, nothing: tables become complete again; logs of "
                + "changes receive the present documents. With `fail`, run `millrace position set "
                + "--now`, `millrace restart` and `millrace snapshot`. With `snapshot: "
                + "never`, set `snapshot: initial` and restart. Then make the oplog larger."),
        new Code(
            "MR-SOURCE-RESTORED",
            Reaction.STOPS,
            "MongoDB's history lacks a write that Millrace has seen. It was restored from a backup, or replaced by a new replica set of the same name. So the target may have the only copy of the newest documents. The pipeline takes a new snapshot instead if its file sets `on_history_lost: resnapshot`, or if its target is a log of events.",
            "Back up the target, and add `--overwrite` once. With `on_history_lost: fail` or `snapshot: never`, run `millrace position set --now` and `millrace restart` instead: the rows then stay until a snapshot."),
        new Code(
            "MR-SINK-EMPTY",
            Reaction.CONTINUES,
            "At a start, a table is empty although Millrace has written rows to it. Another program has emptied it, or all its documents were deleted or rejected.",
            "Nothing: Millrace takes a new snapshot. To keep the table empty, exclude its collection."),
        new Code(
            "MR-SWEEP-REFUSED",
            Reaction.SNAPSHOTS,
            "At the end of a snapshot, Millrace looked up the rows that it was about to delete. MongoDB still has some of their documents, or did not answer. So no row was deleted, and the collection is suspended until a new snapshot passes this check.",
            "Nothing, if the next snapshot completes. Otherwise the snapshot misses documents, or the target answers with outdated rows. Check that the URI leads to one deployment, that MongoDB's `validate` accepts the collection, and that no other program writes the column `version`. If all is in order, report it as a bug."),
        new Code(
            "MR-SWEEP-PARTIAL",
            Reaction.CONTINUES,
            "MongoDB has documents that a snapshot lacked, and cannot show when they were inserted, as with scans and capped collections. Millrace has looked up each row that it was about to delete, and has deleted only those without a document.",
            "Usually nothing: the change stream or the next scan updates the rows of these documents. Rows whose keys are hashes, or of another program, stay until the next snapshot. If the same ids are reported again, run `millrace verify`."),
        new Code(
            "MR-HISTORY-LOST-AGAIN",
            Reaction.STOPS,
            "The history was lost several times and nothing was delivered in between: "
                + "the oplog is too small for the speed of the target.",
            "Make the oplog larger with `replSetResizeOplog` (on Atlas: the cluster's setting Minimum Oplog Window), then run `millrace restart`."),
        new Code(
            "MR-SINK-SILENT",
            Reaction.RETRIES,
            "The target or the checkpoint store has not answered for 20 s, so the pipeline is not ready."
                + " After a minute without progress, Millrace connects to the server again, and then waits twice as long.",
            "Check the server's load, its locks and the network. With stdout, check the program that reads it."),
        new Code(
            "MR-HISTORY-SHORT",
            Reaction.CONTINUES,
            "At the present rate, MongoDB's oplog will soon lose changes that the target lacks. The target is away or too slow, or the pipeline has failed or is stopped on request.",
            "Make the target available or faster, or the oplog larger with `replSetResizeOplog` (on Atlas: the cluster's setting Minimum Oplog Window)."),
        new Code(
            "MR-POSITION-INVALID",
            Reaction.STOPS,
            "MongoDB does not accept the stored resume token.",
            "Run `millrace position show`, then `millrace position set --time TIME` with the"
                + " time that it prints."),
        new Code(
            "MR-POSITION-FOREIGN",
            Reaction.STOPS,
            "The stored resume position belongs to another MongoDB deployment: the URI changed, a cluster was cloned, or the server has lost its data. A server counts as another one if all collections of the pipeline are missing or empty, no event explains that, and nothing proves that it is the same. So does a server with another history and none of the former collections. The command `remove` refuses the records of a pipeline with the same name and another MongoDB.",
            "Correct the URI, or restore MongoDB: the target may have the last copy of its data. To make the target equal to this server, add `--overwrite` to `start`, `run` or `copy` once. That DELETES the rows whose documents it lacks. In the connector or the library, delete the stored position instead."),
        new Code(
            "MR-POSITION-SHARED",
            Reaction.STOPS,
            "The target's stream, its state topic or the checkpoint store has the resume position of a pipeline with other collections, operations or rules. Each holds only one position, so two pipelines would skip changes. The other pipeline keeps running. It is only a warning if a stopped pipeline may just have been edited.",
            "Decide which pipeline keeps it, and follow the message."),
        new Code(
            "MR-POSITION-FUTURE",
            Reaction.STOPS,
            "The stored resume position is later than MongoDB's newest time: the URI "
                + "names another deployment, or MongoDB was restored from a backup.",
            "Correct the URI, or run `millrace position set --now`, and `millrace "
                + "snapshot` after the start."),
        new Code(
            "MR-POSITION-NONE",
            Reaction.REFUSES,
            "The pipeline has no stored resume position.",
            "Start the pipeline once with `millrace run`."),
        new Code(
            "MR-POSITION-LAST",
            Reaction.REFUSES,
            "`position skip` found no change after the stored position within 10 s.",
            "Nothing: no change blocks the pipeline."),
        new Code(
            "MR-FENCED",
            Reaction.STOPS,
            "A newer instance has taken over this pipeline, so this one may not write.",
            "Run only one instance, or several as a cluster. `millrace position show` "
                + "names the other one."),
        new Code(
            "MR-CONTESTED",
            Reaction.STOPS,
            "An instance outside the cluster takes over the pipeline again and again.",
            "Find it with `millrace position show`, and stop it."),
        new Code(
            "MR-STATE-NEWER",
            Reaction.STOPS,
            "A newer version of Millrace wrote the stored state.",
            "Run that version, or a later one."),
        new Code(
            "MR-STATE-UNREADABLE",
            Reaction.STOPS,
            "The stored state of the pipeline is damaged, or another program wrote it.",
            "Delete the pipeline's document in `cs_resume_tokens`, and its records in "
                + "`millrace_state`. It then starts as if for the first time."),
        new Code(
            "MR-STATE-GONE",
            Reaction.CONTINUES,
            "Another program removed the stored resume position while the pipeline ran."
                + " Millrace stored it again.",
            "Nothing."),
        new Code(
            "MR-STATE-BEHIND",
            Reaction.CONTINUES,
            "The stored resume position is older than the target's own, as after "
                + "restoring a backup. Millrace resumes from the target's.",
            "Nothing."),
        new Code(
            "MR-STATE-RACE",
            Reaction.RETRIES,
            "Two instances created or took the stored state at the same time.",
            "Nothing."),
        new Code(
            "MR-NEW-LOGIN",
            Reaction.RETRIES,
            "A server refuses the old login, so the pipeline connects with the one that its file contains.",
            "Nothing."),
        new Code(
            "MR-SCOPE-CHANGED",
            Reaction.RETRIES,
            "The set of collections was changed by a command. The pipeline starts again"
                + " with the new set.",
            "Nothing."),
        new Code(
            "MR-COLLECTION-UNKNOWN",
            Reaction.REFUSES,
            "The pipeline does not follow a collection of this name, or the collection does not exist.",
            "`millrace status` lists the names."),
        new Code(
            "MR-COPY-OFF",
            Reaction.REFUSES,
            "The pipeline has `snapshot: never`, so it takes no snapshots.",
            "Set `snapshot: initial` and run `millrace restart`."),
        new Code(
            "MR-HANDLER-FAILED",
            Reaction.RETRIES,
            "The handler of the changes threw an exception, or does not end. It belongs to a plugin, or to a program"
                + " that uses Millrace as a library.",
            "Correct its cause; the log has the stack trace."),
        new Code(
            "MR-HANDLER-STOPPED",
            Reaction.STOPS,
            "The handler of the changes threw a `StopReplicationException` or an `Error`. It"
                + " belongs to a plugin, or to a program that uses Millrace as a library.",
            "Correct its cause and start again. It resumes with the same changes."),
        new Code(
            "MR-NOT-RUNNING",
            Reaction.REFUSES,
            "The pipeline is not running at the moment.",
            "`millrace status` says why. Then run the command again."),
        new Code(
            "MR-RENEW-CHANGED",
            Reaction.REFUSES,
            "A collection was dropped, created or renamed while its documents were refreshed, or has not caught up after a suspension.",
            "Run the command again."),
        new Code(
            "MR-RENEW-MANY",
            Reaction.REFUSES,
            "A request names more than 1,000 documents to refresh.",
            "Send several smaller requests."),
        new Code(
            "MR-RENEW-REFUSED",
            Reaction.REFUSES,
            "MongoDB does not return the documents: a privilege is missing, or the "
                + "collection's collation matches others too.",
            "Follow the message. For whole collections use `millrace snapshot`."),
        new Code(
            "MR-CLUSTER-RELIEF",
            Reaction.CONTINUES,
            "No pipeline has delivered on the leader for 20 s, so another instance becomes "
                + "the leader.",
            "Look for the error of its pipelines in the log of this instance."),
        new Code(
            "MR-INTERRUPTED",
            Reaction.RETRIES,
            "An operation was interrupted because Millrace is stopping.",
            "Nothing."),
        new Code(
            "MR-OPTIONAL-REFUSED",
            Reaction.REPORTS,
            "A server refuses a command, an option or a setting that Millrace only prefers. The message says what it costs to do without.",
            "Nothing, or allow what the message names."),
        new Code(
            "MR-NATIVE-LIBRARY",
            Reaction.STOPS,
            "A library, such as one for compression, needs native code, but the temporary, cache and state folders cannot run it, or it does not exist for this platform.",
            "Restart with a writable folder that is not mounted with `noexec`: `JAVA_OPTS=-Djava.io.tmpdir=FOLDER`."),
        new Code(
            "MR-OUT-OF-MEMORY",
            Reaction.STOPS,
            "The Java heap is too small, or the system allows no more threads or direct memory. The process ends; in the connector and the library, only the pipeline stops.",
            "Restart with more, for example `JAVA_OPTS=-Xmx1g millrace run`."),
        new Code(
            "MR-HEAP-SMALL",
            Reaction.CONTINUES,
            "The Java heap is too small for the pipelines and their limits, so Millrace may run out of memory.",
            "Give Millrace the heap that the message names, or run fewer pipelines in one process."),
        new Code(
            "MR-STOP-TIMEOUT",
            Reaction.STOPS,
            "Millrace did not finish its stop in time, and ended without it. The next start resumes from the stored position.",
            "Nothing. If it happens again, report it with the log."),
        new Code(
            "MR-INTERNAL",
            Reaction.STOPS,
            "An unexpected error in Millrace itself. If the log has it as a warning, the pipeline continues.",
            "Report it with the stack trace from the log (`--verbose`). Then run `millrace"
                + " restart`."),
        new Code(
            "MR-SNAPSHOT-DELETES",
            Reaction.CONTINUES,
            "A snapshot will DELETE rows: you have requested it with `--overwrite` although the settings keep rows, the rules for documents have changed, or a table has no column `version`.",
            "Nothing, if you intend that. Otherwise stop the pipeline with `millrace stop`, and back up the tables."),
        new Code(
            "MR-SNAPSHOT-AGAIN",
            Reaction.CONTINUES,
            "Millrace takes a new snapshot, because it cannot deliver missed changes one by one.",
            "Nothing."),
        new Code(
            "MR-STOP-STORED",
            Reaction.REFUSES,
            "An operator has stopped the pipeline with `millrace stop`. No command, copy or instance runs it until that stop ends.",
            "Run `millrace start` beside the instance. If none runs, start one with `millrace run` first."),
        new Code(
            "MR-STOP-NO-POSITION",
            Reaction.REFUSES,
            "The pipeline is stopped on request, and has no resume position, as after `millrace remove`.",
            "If you have removed it, delete it from the configuration, and reload a running instance."),
        new Code(
            "MR-STOP-REFUSED",
            Reaction.REFUSES,
            "The pipeline belongs to a command such as `copy`, and cannot be stopped on request. Or its checkpoint store is a plugin's, which cannot keep a stop.",
            "End the command with Ctrl-C. With a plugin, set `checkpoint: source`."),
        new Code(
            "MR-STOP-UNCONFIRMED",
            Reaction.STOPS,
            "The pipeline stopped before the target had confirmed all changes. The next start can deliver them again, unless the target stores the resume position.",
            "If it happens often, raise `limits.stop_within`."),
        new Code(
            "MR-LOGIN-KEPT",
            Reaction.CONTINUES,
            "A file with a login is missing or invalid, so the pipeline keeps the login that it read earlier.",
            "Correct the file before the old login expires."));
  }
}
