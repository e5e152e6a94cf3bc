package dev.millrace.sink;

/** What the engine assumes of a {@link Sink} that implements only the required methods. */
public interface SinkDefaults {

  /**
   * Whether the sink needs a batch even if it is empty, to store the checkpoint again or to report
   * an error. Called at least once a second while no batch is in flight. Must not block.
   */
  default boolean needsParcel() {
    return false;
  }
}
