package dev.millrace.engine;

import dev.millrace.model.Namespace;
import java.util.List;
import org.bson.BsonValue;

/**
 * An operator's request to a running pipeline. Collections are named as in the configuration; only
 * {@link Add} accepts patterns.
 */
public sealed interface CopyRequest {
  List<String> names();

  /** Follows these collections too, and takes their snapshots. */
  record Add(List<String> names) implements CopyRequest {}

  /** Stops following these collections. Their rows stay in the target. */
  record Remove(List<String> names) implements CopyRequest {}

  /**
   * Takes new snapshots, and removes the rows of deleted documents. No names means all.
   *
   * @param keepsRows whether rows of deleted documents stay if a setting such as {@code on_drop:
   *     keep} preserves them, as they do in an automatic snapshot. False is the user's consent to
   *     delete them, and to empty a named table that a changed filter holds
   */
  record Again(List<String> names, boolean keepsRows) implements CopyRequest {}

  /** Pauses snapshots while the stream continues. No names means all. */
  record Pause(List<String> names) implements CopyRequest {}

  /** Resumes paused snapshots. No names means all. */
  record Resume(List<String> names) implements CopyRequest {}

  /**
   * Reads documents again and delivers their current state. Unlike a snapshot, this does not delay
   * commit points.
   *
   * @param ids at most 1,000 {@code _id}s
   */
  record Renew(Namespace namespace, List<BsonValue> ids) implements CopyRequest {
    @Override
    public List<String> names() {
      return List.of(namespace.toString());
    }
  }

  /** Undoes every {@link Add} and {@link Remove}, so that the configuration applies again. */
  record Reload() implements CopyRequest {
    @Override
    public List<String> names() {
      return List.of();
    }
  }
}
