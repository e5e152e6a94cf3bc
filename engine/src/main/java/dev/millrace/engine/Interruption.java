package dev.millrace.engine;

import java.time.Instant;
import java.util.Optional;

/**
 * An error or a restart of a pipeline, with its repetitions.
 *
 * @param code empty for a failover, and for a restart that an operator has requested
 * @param message of the last repetition; like that of a failure, it contains no secret
 * @param resumed when the pipeline ran again in this process
 */
public record Interruption(
    Kind kind,
    String code,
    String message,
    Instant first,
    Instant last,
    long count,
    Optional<Instant> resumed) {
  /** What the pipeline did. */
  public enum Kind {
    /** It tried again after an error. */
    RETRY,
    /** It stopped at an error. */
    STOP,
    /** It started again without an error. */
    RESTART,
    /** It left the work to another instance. */
    FAILOVER
  }

  public Interruption repeatedBy(Interruption next) {
    return new Interruption(kind, code, next.message, first, next.last, count + 1, next.resumed);
  }

  public Interruption resumedAt(Instant time) {
    return new Interruption(kind, code, message, first, last, count, Optional.of(time));
  }
}
