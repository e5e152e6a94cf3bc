package dev.millrace.targets.postgres.connection;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sql.database.TableError;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * Maps PostgreSQL's SQLSTATE codes (appendix A of its documentation) to failures. Unknown codes are
 * retried. Only these stop a pipeline:
 *
 * <ul>
 *   <li>28P01, 28000: the login is rejected, and the pipeline has never run
 *   <li>3D000: the database does not exist, and a later one of that name may be a different one
 *   <li>XX001, XX002: data or an index is damaged, and more writes could add to the damage
 *   <li>classes 22, 23, 44 and P0: a document is rejected, and the configuration says to stop
 * </ul>
 */
public final class PostgresFailures {
  public static final String LOCK_NOT_AVAILABLE = "55P03";
  public static final String TRANSACTION_TIMEOUT = "25P04";
  public static final String TOO_MANY_CONNECTIONS = "53300";
  static final String INTERNAL_ERROR = "XX000";

  /** The server also reports this for a full lock table. */
  public static final String OUT_OF_MEMORY = "53200";

  /**
   * Millrace's own SQLSTATE for "row security can hide rows", in the class of access violations.
   */
  public static final String HIDDEN_ROWS = "42MR1";

  /**
   * Millrace's own SQLSTATE for a write that a trigger has skipped, in a class of rejected rows.
   */
  public static final String SKIPPED_WRITE = "44MR1";

  /** Millrace's own SQLSTATE for a value that its type rejects, in the class of invalid values. */
  private static final String REJECTED_VALUE = "22MR1";

  /**
   * The states for untranslatable or invalid characters. Their messages quote the names of
   * encodings, not values, so they need no redaction.
   */
  private static final Set<String> TRANSLATION = Set.of("22P05", "22021");

  /**
   * The names of the server functions that refuse writes until a VACUUM, to prevent a wraparound of
   * transaction ids. Only the name distinguishes their error from that of a row that is too large,
   * which has the same SQLSTATE.
   */
  private static final Pattern WRAPAROUND = Pattern.compile("GetNew(Transaction|MultiXact)Id");

  /** Supabase's pooler reports its connection limits as internal errors, with these texts. */
  private static final Pattern POOL_FULL =
      Pattern.compile("(?i)max client(s| connections) reached");

  /** Neon's proxy reports its limits on new connections as internal errors, with these texts. */
  private static final Pattern THROTTLED =
      Pattern.compile("Too many (connections to this endpoint|database connection attempts)");

  private static final Pattern QUOTED = Pattern.compile("\".*\"", Pattern.DOTALL);

  public static final String OWNERSHIP_ADVICE =
      "Run ALTER TABLE … OWNER TO … with Millrace's user, for the table and each of its partitions";

  private static final String GRANT_ADVICE =
      "For a table, run GRANT SELECT, INSERT, UPDATE, DELETE ON … TO …; for a schema, GRANT USAGE, CREATE ON SCHEMA … TO …; if the schema does not exist, GRANT CREATE ON DATABASE … TO …";

  private PostgresFailures() {}

  public static String state(SQLException e) {
    String state = e.getSQLState();
    if (INTERNAL_ERROR.equals(state) && POOL_FULL.matcher(reason(e)).find()) {
      return TOO_MANY_CONNECTIONS;
    }
    // The driver's own errors can lack a SQLSTATE. Treat them as connection errors.
    return state == null || state.length() != 5 ? "08000" : state;
  }

  /** Returns why a statement on one table failed. */
  public static TableError classify(SQLException e) {
    String state = state(e);
    return switch (state) {
      case "23505" -> TableError.DUPLICATE;
      case "57014" -> TableError.TIME_LIMIT;
      case LOCK_NOT_AVAILABLE -> TableError.LOCK;
      // A pooler's session already has a prepared statement of this name.
      case "42P05" -> TableError.DATABASE;
      // Probably a full lock table. Reconnect, because the next connection writes fewer tables at
      // once.
      case OUT_OF_MEMORY -> TableError.DATABASE;
      // The outcome is unknown, or data is damaged.
      case "40003", "XX001", "XX002" -> TableError.DATABASE;
      case "54000" -> isWraparound(e) ? TableError.PASSING : TableError.DOCUMENT;
      default ->
          switch (state.substring(0, 2)) {
            // An invalid value, a violated constraint or view check, a size limit, or a trigger's
            // error.
            case "22", "23", "44", "54", "P0" -> TableError.DOCUMENT;
            // Dependent objects, a missing schema, a missing table or column, or a missing
            // privilege.
            case "2B", "3F", "42" -> TableError.TABLE;
            // A conflict with another transaction, a lack of resources, or "snapshot too old".
            case "40", "53", "72" -> TableError.PASSING;
            case "08", "25", "26", "28", "3D", "57", "58", "F0" -> TableError.DATABASE;
            default -> TableError.UNKNOWN;
          };
    };
  }

  private static boolean isWraparound(SQLException e) {
    ServerErrorMessage serverMessage = serverMessage(e);
    return serverMessage != null
        && WRAPAROUND.matcher(String.valueOf(serverMessage.getRoutine())).matches();
  }

  /**
   * Returns the server's message without values of documents. Values appear in an error's detail
   * and, for class 22, in quotes.
   */
  public static String reason(SQLException e) {
    ServerErrorMessage serverMessage = serverMessage(e);
    String message = serverMessage == null ? null : serverMessage.getMessage();
    String state = serverMessage == null ? null : serverMessage.getSQLState();
    if (serverMessage == null || message == null || state == null) {
      return String.valueOf(e.getMessage());
    }
    return switch (state.substring(0, 2)) {
      case "22" -> TRANSLATION.contains(state) ? message : withoutQuoted(message);
      case "23", "44", "54", "P0", "XX" -> message;
      default ->
          Stream.of(message, serverMessage.getDetail(), serverMessage.getHint())
              .filter(Objects::nonNull)
              .collect(Collectors.joining(". "));
    };
  }

  /**
   * Returns the error for a value that its type has rejected, whatever SQLSTATE the type has
   * chosen. It has neither the original as its cause nor its hint, because these quote the value.
   */
  public static SQLException rejectedValue(String column, SQLException original) {
    ServerErrorMessage serverMessage = serverMessage(original);
    String message = serverMessage == null ? null : serverMessage.getMessage();
    return new SQLException(
        "the type of column %s rejects the value: %s"
            .formatted(column, withoutQuoted(Objects.requireNonNullElse(message, "no reason"))),
        REJECTED_VALUE);
  }

  private static String withoutQuoted(String message) {
    return QUOTED.matcher(message).replaceAll("\"…\"");
  }

  /**
   * Returns the first server message in {@code e} or the exceptions chained to it; null if there is
   * none. A failed JDBC batch has the message in a chained exception.
   */
  public static @Nullable ServerErrorMessage serverMessage(SQLException e) {
    for (Throwable each : e) {
      if (each instanceof PSQLException failed && failed.getServerErrorMessage() != null) {
        return failed.getServerErrorMessage();
      }
    }
    return null;
  }

  /**
   * Whether the statement failed because only the table's owner may run it. This reads the error's
   * text, because the SQLSTATE is the same as for a missing grant.
   */
  public static boolean needsOwner(SQLException e) {
    return state(e).equals("42501") && reason(e).contains("must be owner");
  }

  /**
   * Returns the error for {@link #TRANSACTION_TIMEOUT}.
   *
   * @param quotedUser the user that has logged in, whose settings a session gets
   */
  public static MillraceException timedOut(
      SQLException e, String doing, String name, String quotedUser) {
    return Failure.transientFailure(
        "MR-POSTGRES-TIME-LIMIT",
        "%s %s failed: the transaction took longer than the server's transaction_timeout. A pipeline continues with smaller batches. If the error keeps repeating, Millrace cannot divide the work, such as a transaction of the source or the refill of a table: run ALTER ROLE %s SET transaction_timeout = 0"
            .formatted(doing, name, quotedUser),
        e);
  }

  /**
   * Leaves out the server's answer if a function has raised the error. Errors of a login are shown
   * without the HTTP token, and a trigger can use their states to quote a row.
   */
  private static String unlessRaised(String answer, SQLException e) {
    ServerErrorMessage message = serverMessage(e);
    return message != null && message.getWhere() != null
        ? " (in a function or trigger; see PostgreSQL's log)"
        : answer;
  }

  public static MillraceException of(SQLException e, String doing, String name) {
    String failed = "%s %s failed: ".formatted(doing, name);
    String answer = " (%s)".formatted(reason(e));
    String state = state(e);
    if (state.equals(INTERNAL_ERROR) && THROTTLED.matcher(answer).find()) {
      return Failure.transientFailure(
          "MR-POSTGRES-BUSY", failed + "the server limits the rate of new connections" + answer, e);
    }
    return switch (state) {
      case "53100" ->
          Failure.transientFailure(
              "MR-POSTGRES-FULL", failed + "the server's disk is full" + answer, e);
      case LOCK_NOT_AVAILABLE ->
          Failure.transientFailure(
              "MR-POSTGRES-LOCKED", failed + "another session holds a lock" + answer, e);
      case OUT_OF_MEMORY ->
          Failure.transientFailure(
              "MR-POSTGRES-MEMORY",
              failed
                  + "the server has no room for more locks, or no memory"
                  + answer
                  + ". If this repeats, raise max_locks_per_transaction",
              e);
      case TOO_MANY_CONNECTIONS ->
          Failure.transientFailure(
              "MR-POSTGRES-AWAY",
              failed
                  + "a connection limit is reached"
                  + answer
                  + ". Each pipeline needs at least two connections. Close other sessions, or raise the limit: ALTER ROLE … CONNECTION LIMIT …, the same with ALTER DATABASE, max_connections, or a pooler's pool size",
              e);
      case "25006" ->
          Failure.transientFailure(
              "MR-POSTGRES-READONLY",
              failed + "the server is read-only, probably a standby" + answer,
              e);
      case "28P01", "28000" ->
          Failure.fatal(
              "MR-POSTGRES-LOGIN",
              failed
                  + "the server rejected the user name or the password"
                  + unlessRaised(answer, e),
              e);
      case "3D000" ->
          Failure.fatal(
              "MR-POSTGRES-DATABASE",
              failed
                  + "the database does not exist"
                  + unlessRaised(answer, e)
                  + ". Correct its name in the URL, or create it with CREATE DATABASE",
              e);
      case HIDDEN_ROWS -> Failure.transientFailure("MR-POSTGRES-PRIVILEGE", failed + reason(e), e);
      case "42501" ->
          Failure.transientFailure(
              "MR-POSTGRES-PRIVILEGE",
              failed
                  + "the user lacks a privilege"
                  + answer
                  + ". "
                  + (needsOwner(e) ? OWNERSHIP_ADVICE : GRANT_ADVICE),
              e);
      case "XX001", "XX002" ->
          Failure.fatal("MR-POSTGRES-CORRUPT", failed + "the database is damaged" + answer, e);
      default -> byClass(e, state, failed, answer);
    };
  }

  private static MillraceException byClass(
      SQLException e, String state, String failed, String answer) {
    return switch (state.substring(0, 2)) {
      case "22", "23", "44", "P0" ->
          Failure.fatal("MR-POSTGRES-MISFIT", failed + "the table rejected a document" + answer, e);
      // A connection error, an aborted transaction, a lack of resources, a shutdown, or a system
      // error.
      case "08", "25", "40", "53", "57", "58" ->
          Failure.transientFailure(
              "MR-POSTGRES-AWAY",
              failed + "PostgreSQL is unavailable, or ended the session or transaction" + answer,
              e);
      default ->
          Failure.transientFailure(
              "MR-POSTGRES", failed + "PostgreSQL returned SQLSTATE " + state + answer, e);
    };
  }
}
