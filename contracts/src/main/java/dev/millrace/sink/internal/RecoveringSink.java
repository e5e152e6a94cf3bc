package dev.millrace.sink.internal;

/**
 * A sink that leaves the reaction to its server's errors and silence to the engine. The engine
 * closes it if it gets no answer for too long, and opens a new one.
 */
public interface RecoveringSink {
  /**
   * Gives the sink the pipeline's {@link Escalation}, which remembers the errors of earlier
   * connections. Called before {@code fence}.
   */
  void escalateWith(Escalation escalation);

  /**
   * Whether there is evidence that a slow call is making progress, so that a new connection would
   * only repeat the work. Another thread calls it, and it must return within seconds.
   */
  default boolean isMakingProgress() {
    return false;
  }
}
