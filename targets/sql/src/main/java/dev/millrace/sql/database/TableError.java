package dev.millrace.sql.database;

import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Diagnosis;
import org.jspecify.annotations.Nullable;

/** Why a statement on one table failed. */
public enum TableError {
  /** The table rejects the content of one row. It may accept other rows. */
  DOCUMENT,
  /** Like {@link #DOCUMENT}, for a row that violates a unique index. */
  DUPLICATE,
  /** The statement was cancelled, usually by a time limit of the server: fewer rows may pass. */
  TIME_LIMIT,
  /** Another session locks the table. */
  LOCK,
  /**
   * The table rejects all rows: its columns do not match, a privilege is missing, or another
   * database object has its name.
   */
  TABLE,
  /** The error does not show its cause. */
  UNKNOWN,
  /** A temporary problem of the server. The transaction has failed, and can be repeated. */
  PASSING,
  /** The connection or the whole server has failed, or the outcome is unknown. */
  DATABASE;

  /** Whether other tables may still accept writes. */
  public boolean mayAffectOnlyOneTable() {
    return this != PASSING && this != DATABASE;
  }

  /**
   * Translates this error to the diagnosis from which the engine chooses how to recover.
   *
   * @param collection the collection whose table the failed statement wrote to; null if none
   */
  public Diagnosis diagnosis(@Nullable Namespace collection) {
    return switch (this) {
      case DOCUMENT, DUPLICATE, TABLE -> Diagnosis.REJECTED;
      case TIME_LIMIT, UNKNOWN ->
          collection == null ? Diagnosis.PASSING : new Diagnosis.Unexplained(collection);
      // If no collection was being written, another session locks Millrace's own tables. The
      // statement has already waited long, so reconnect instead of repeating it.
      case LOCK ->
          collection == null ? Diagnosis.DISCONNECTED : new Diagnosis.Unexplained(collection);
      case PASSING -> Diagnosis.PASSING;
      case DATABASE -> Diagnosis.DISCONNECTED;
    };
  }

  public boolean isCausedByDocument() {
    return this == DOCUMENT || this == DUPLICATE;
  }
}
