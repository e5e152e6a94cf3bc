package dev.millrace.sink.parts;

/**
 * The part of a sink that leaves the reaction to its server's silence to the engine. The engine
 * closes such a sink if it gets no answer for too long, and opens a new one. Of other sinks, it
 * only reports the wait.
 */
@FunctionalInterface
public interface ProgressCheck {
  /**
   * Whether there is evidence that a slow call is making progress, so that a new connection would
   * only repeat the work. Another thread calls it, and it must return within seconds.
   */
  boolean isMakingProgress();
}
