package dev.millrace.checkpoint.internal.scope;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;

/**
 * Keeps a snapshot from deleting the rows that MongoDB has lost by a restore from a backup.
 *
 * <p>The evidence of the restore is in the oplog, and expires with it. The pipeline would then take
 * a snapshot as after any long stop. So a refused start adds a note to the checkpoint's settings.
 * The note names the resume position, and ends when that moves: by {@code --overwrite}, or because
 * MongoDB has its lost writes back. A start alone proves nothing, because a stream can open at an
 * expired position, and fail only at its first read.
 */
public final class RestoredSource {
  public static final String CODE = "MR-SOURCE-RESTORED";
  private static final String NOTE = "source.restored";

  private RestoredSource() {}

  public static boolean isNotedIn(Checkpoint stored) {
    return timeOf(stored).equals(StoredSettings.valuesIn(stored).get(NOTE));
  }

  public static Checkpoint notedIn(Checkpoint stored) {
    return stored.withSettings((stored.settings() + " " + NOTE + "=" + timeOf(stored)).strip());
  }

  private static String timeOf(Checkpoint stored) {
    return Long.toHexString(stored.position().clusterTime());
  }

  public static Failure.Fatal refusal() {
    return new Failure.Fatal(
        CODE,
        "the target may have the only copy of the newest documents, and a new snapshot would DELETE or overwrite them. MongoDB lacks a write that Millrace has seen, so it was restored from a backup. To save these rows, back up the target; `millrace verify` shows what differs. To make the target equal to the restored data, add --overwrite to `start`, `run` or `copy` once");
  }
}
