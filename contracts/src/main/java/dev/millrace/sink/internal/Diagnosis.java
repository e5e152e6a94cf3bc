package dev.millrace.sink.internal;

import dev.millrace.model.Namespace;

/**
 * The category of an error that a target's server has returned. The code for each target sorts its
 * errors into these categories. {@link Escalation} then decides whether to repeat the request, to
 * reconnect, or to treat a document or a table as the cause.
 */
public sealed interface Diagnosis {
  Diagnosis PASSING = new Temporary();
  Diagnosis DISCONNECTED = new Disconnected();
  Diagnosis REJECTED = new Rejected();

  /**
   * An error that will pass by itself: the server has refused the request for a reason that is
   * unrelated to any particular table, such as throttling, a lack of memory, a deadlock or an
   * election. It is safe to send the request again.
   */
  record Temporary() implements Diagnosis {}

  /** The connection is broken, or the outcome is unknown and the request must not arrive twice. */
  record Disconnected() implements Diagnosis {}

  /**
   * The error itself names a document or a table as its cause, such as a violated constraint or a
   * missing privilege on that table. A general code, such as HTTP's 400, is not enough to put an
   * error into this category.
   */
  record Rejected() implements Diagnosis {}

  /** Any other error of a request for this collection. It is safe to send the request again. */
  record Unexplained(Namespace collection) implements Diagnosis {}
}
