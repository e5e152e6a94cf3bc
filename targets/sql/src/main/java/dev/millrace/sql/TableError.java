package dev.millrace.sql;

import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Diagnosis;
import org.jspecify.annotations.Nullable;

/** What a statement that failed on one table failed for. */
public enum TableError {
  /** The content of one row: another one may be accepted. */
  DOCUMENT,
  /** As {@link #DOCUMENT}: another row has the value that a unique index allows once. */
  DUPLICATE,
  /** The statement was cancelled, usually by a time limit of the server: fewer rows may pass. */
  TIME_LIMIT,
  /** Another session locks the table. */
  LOCK,
  /** The table, whatever the rows: its columns, a privilege, or another object in its place. */
  TABLE,
  /** The error does not show its cause. */
  UNKNOWN,
  /** A state of the server that passes. The transaction has failed, and can be repeated. */
  PASSING,
  /** The connection or the whole server, or the outcome is unknown. */
  DATABASE;

  /** Whether other tables may still accept writes. */
  boolean mayBeOfTable() {
    return this != PASSING && this != DATABASE;
  }

  /**
   * @param collection the one that the statement wrote, if any
   */
  Diagnosis diagnosis(@Nullable Namespace collection) {
    return switch (this) {
      case DOCUMENT, DUPLICATE, TABLE -> Diagnosis.REJECTED;
      case TIME_LIMIT, UNKNOWN ->
          collection == null ? Diagnosis.PASSING : new Diagnosis.Unexplained(collection);
      // A lock on Millrace's own tables has had its long wait, and is reported.
      case LOCK ->
          collection == null ? Diagnosis.DISCONNECTED : new Diagnosis.Unexplained(collection);
      case PASSING -> Diagnosis.PASSING;
      case DATABASE -> Diagnosis.DISCONNECTED;
    };
  }

  boolean isOfDocument() {
    return this == DOCUMENT || this == DUPLICATE;
  }
}
