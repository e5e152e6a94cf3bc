package dev.millrace.targets.sqlite;

import dev.millrace.internal.NativeLibraries;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sql.database.TableError;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.regex.Pattern;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Maps SQLite's result codes to failures. Unknown codes are retried. Only these stop a pipeline:
 *
 * <ul>
 *   <li>NOTADB, CORRUPT: the file is not a database or is damaged, and writes could damage it more
 *   <li>CANTOPEN, PERM: the file cannot be opened, and the pipeline has never run
 *   <li>READONLY: the configured file cannot be written
 *   <li>TOOBIG, CONSTRAINT, MISMATCH: a document is rejected, and the configuration says to stop
 * </ul>
 */
final class SqliteFailures {
  private static final int ERROR = 1;
  private static final int PERM = 3;
  private static final int BUSY = 5;
  private static final int LOCKED = 6;
  private static final int NOMEM = 7;
  private static final int READONLY = 8;
  private static final int IOERR = 10;
  private static final int CORRUPT = 11;
  private static final int FULL = 13;
  private static final int CANTOPEN = 14;
  private static final int PROTOCOL = 15;
  private static final int SCHEMA = 17;
  private static final int TOOBIG = 18;
  private static final int CONSTRAINT = 19;
  private static final int MISMATCH = 20;
  private static final int NOTADB = 26;

  private static final Pattern ABOUT_DEFINITION =
      Pattern.compile(
          "\\b(table|columns?|view|trigger|index|constraint|no such (function|collation|module))\\b");

  private SqliteFailures() {}

  static boolean isBusy(SQLException e) {
    int code = code(e);
    return code == BUSY || code == LOCKED;
  }

  /** Returns why a statement on one table failed. */
  static TableError classify(SQLException e) {
    return switch (code(e)) {
      case CONSTRAINT ->
          e instanceof SQLiteException it
                  && it.getResultCode() == SQLiteErrorCode.SQLITE_CONSTRAINT_UNIQUE
              ? TableError.DUPLICATE
              : TableError.DOCUMENT;
      // Too large, or of a type that a strict table does not accept.
      case TOOBIG, MISMATCH -> TableError.DOCUMENT;
      // SQLite's general code: only the message shows whether the error is about the schema, such
      // as a missing table or column.
      case ERROR ->
          ABOUT_DEFINITION.matcher(String.valueOf(e.getMessage())).find()
              ? TableError.TABLE
              : TableError.UNKNOWN;
      // The database is open, so CANTOPEN is about a journal or a temporary file.
      case NOMEM, FULL, CANTOPEN, PROTOCOL, SCHEMA -> TableError.PASSING;
      default -> TableError.DATABASE;
    };
  }

  /** The primary code; the driver puts extended ones in the upper bits. */
  private static int code(SQLException e) {
    return e.getErrorCode() & 0xff;
  }

  static MillraceException of(SQLException e, String doing, Path file) {
    if (NativeLibraries.isCauseOf(e)) {
      return NativeLibraries.failure(e);
    }
    String failed = "%s %s failed: ".formatted(doing, file);
    String answer = " (%s)".formatted(e.getMessage());
    return switch (code(e)) {
      case FULL ->
          Failure.transientFailure("MR-SQLITE-FULL", failed + "the disk is full" + answer, e);
      case IOERR ->
          Failure.transientFailure(
              "MR-SQLITE-IO", failed + "the disk reported an error" + answer, e);
      case BUSY, LOCKED ->
          Failure.transientFailure(
              "MR-SQLITE-BUSY", failed + "another process holds the write lock" + answer, e);
      case NOTADB ->
          Failure.fatal(
              "MR-SQLITE-NOT-A-DATABASE", failed + "the file is not a SQLite database" + answer, e);
      case CORRUPT ->
          Failure.fatal("MR-SQLITE-CORRUPT", failed + "the file is damaged" + answer, e);
      case CANTOPEN, PERM ->
          Failure.fatal(
              "MR-SQLITE-OPEN",
              failed + "Millrace cannot open the file, or has no access to it" + answer,
              e);
      case READONLY ->
          Failure.fatal(
              "MR-SQLITE-READONLY",
              failed + "Millrace has no write access to the file or its folder" + answer,
              e);
      case TOOBIG, CONSTRAINT, MISMATCH ->
          Failure.fatal("MR-SQLITE-MISFIT", failed + "the table rejected a document" + answer, e);
      default ->
          Failure.transientFailure("MR-SQLITE", failed + "SQLite returned an error" + answer, e);
    };
  }
}
