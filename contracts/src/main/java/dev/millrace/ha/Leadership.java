package dev.millrace.ha;

import dev.millrace.model.MillraceException;
import java.util.Optional;

/**
 * Elects the instance that may try to run the pipelines. The election alone does not exclude a
 * second writer; the {@link dev.millrace.model.Term} does. All pipelines of a process share one
 * object, so it must be thread-safe.
 */
public interface Leadership extends AutoCloseable {
  /**
   * Waits until this instance is the leader. Never returns a {@link Lead} that is already lost.
   *
   * @throws MillraceException if this instance can never become the leader
   */
  Lead await() throws InterruptedException;

  /** Describes what {@link #await} waits for; empty if it does not wait. */
  String waitingFor();

  /** This instance's view of the cluster; empty for a single instance. */
  default Optional<ClusterView> cluster() {
    return Optional.empty();
  }

  /** Resigns, so that another instance can take over at once. Stop the pipelines first. */
  @Override
  void close();

  /** One period as the leader, from the election to its loss. Thread-safe. */
  interface Lead {
    /**
     * Whether this instance is still the leader, as far as it knows. Once false, it stays false.
     */
    boolean held();

    /**
     * Returns at once if no other leader can have been elected. Otherwise, as after a pause of the
     * process, waits until that is known. Called before each batch, because some targets cannot
     * fence.
     *
     * @throws MillraceException {@code Fenced} if leadership is lost
     */
    void confirm();

    /**
     * Asks the cluster whether this instance is still the leader, after another process has fenced
     * a pipeline with a higher term. If true, this instance may take the pipeline back; otherwise
     * it stops the pipeline. Always false for a single instance.
     */
    boolean prevails();

    /** Hands leadership to another instance, if there is one. This one may be elected again. */
    void leave();

    /**
     * Runs the action once when leadership is lost, on any thread; at once if it is already lost.
     */
    void onLoss(Runnable action);
  }
}
