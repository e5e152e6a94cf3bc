package dev.millrace.engine;

import dev.millrace.internal.advice.Shell;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import java.util.List;
import java.util.Optional;

/**
 * The progress of a pipeline's snapshots at one moment, for display.
 *
 * @param active whether the pipeline takes snapshots
 * @param listed whether it has listed the collections
 * @param commit the last commit point; its time is 0 before the first
 * @param waitingFor what the next commit point waits for; empty if nothing
 */
public record CopyView(
    boolean active,
    boolean listed,
    List<Collection> collections,
    CommitPoint commit,
    String waitingFor,
    CopyState.Edits edits) {
  public CopyView {
    collections = List.copyOf(collections);
  }

  /** The collections that the target leaves out because their tables reject writes. */
  public List<Namespace> suspended() {
    return collections.stream().filter(Collection::suspended).map(Collection::namespace).toList();
  }

  /** The view of a pipeline that is not running or takes no snapshots. */
  public static final CopyView NONE =
      new CopyView(
          false,
          false,
          List.of(),
          new CommitPoint(0, false, "", List.of()),
          "",
          CopyState.Edits.NONE);

  /**
   * The progress of one collection.
   *
   * @param copied the rows delivered so far
   * @param estimated the number of documents when the snapshot began; -1 if unknown
   * @param reading the number of chunks that are being read or wait for delivery
   * @param suspended whether its table rejects writes; {@code reason} then has cause and remedy
   * @param hasSharedIds see {@link CollectionCopy#hasSharedIds}
   */
  public record Collection(
      Namespace namespace,
      CollectionCopy.Status status,
      Reason reason,
      long copied,
      long estimated,
      int rangesComplete,
      int ranges,
      int reading,
      boolean paused,
      boolean suspended,
      boolean hasSharedIds) {
    /** Returns the cause and the remedy if the collection {@link #hasSharedIds}. */
    public Optional<String> sharedIdsAdvice() {
      return hasSharedIds
          ? Optional.of(
              "MR-SOURCE-SAME-ID: several shards have the same _id, and the target has only one of these documents. Give each an _id of its own, then run `millrace snapshot %s`"
                  .formatted(Shell.word(namespace.toString())))
          : Optional.empty();
    }
  }
}
