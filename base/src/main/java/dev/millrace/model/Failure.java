package dev.millrace.model;

import org.jspecify.annotations.Nullable;

/**
 * An error whose type determines the engine's reaction. It is created where the cause is known, and
 * thrown inside a {@link MillraceException}. Callers let that exception pass, and the engine's
 * {@code RestartPolicy} handles it.
 */
public sealed interface Failure {
  /**
   * The code that users search for. It is stable across versions, and explained in
   * docs/reference/codes.md.
   */
  String code();

  /** One sentence: what happened, where, and what to do. Never holds a secret. */
  String message();

  /** A temporary error. The pipeline restarts from its checkpoint, after a growing pause. */
  record Transient(String code, String message) implements Failure {}

  /**
   * A request to restart the pipeline at once, for example to log in again, or because an operator
   * has added or removed collections.
   */
  record Again(String code, String message) implements Failure {}

  /**
   * The pipeline cannot resume without missing changes: the oplog no longer has the position, or
   * the target has lost data that it had confirmed.
   */
  record PositionLost(String code, String message) implements Failure {}

  /**
   * Another instance has taken over the pipeline, so this instance must stop writing.
   *
   * @param by the term of the new leader; {@link Term#NONE} if it is unknown
   */
  record Fenced(String code, String message, Term by) implements Failure {}

  /**
   * A newer version of Millrace wrote the stored state. Another instance may run that version, and
   * can then take over.
   */
  record Outdated(String code, String message) implements Failure {}

  /** A retry cannot help. An operator must fix the cause. */
  record Fatal(String code, String message) implements Failure {}

  static MillraceException transientFailure(
      String code, String message, @Nullable Throwable cause) {
    return new MillraceException(new Transient(code, message), cause);
  }

  static MillraceException fenced(String message) {
    return fenced(message, Term.NONE);
  }

  static MillraceException fenced(String message, Term by) {
    return new MillraceException(new Fenced("MR-FENCED", message, by), null);
  }

  /** Wraps an unexpected exception, which is a bug in Millrace. */
  static MillraceException fault(Throwable e) {
    return fatal("MR-INTERNAL", "internal error in Millrace: " + e, e);
  }

  static MillraceException outdated(String message) {
    return new MillraceException(new Outdated("MR-STATE-NEWER", message), null);
  }

  static MillraceException outOfMemory(OutOfMemoryError e) {
    return fatal("MR-OUT-OF-MEMORY", "the Java heap is too small", e);
  }

  static MillraceException fatal(String code, String message) {
    return new MillraceException(new Fatal(code, message), null);
  }

  static MillraceException fatal(String code, String message, @Nullable Throwable cause) {
    return new MillraceException(new Fatal(code, message), cause);
  }
}
