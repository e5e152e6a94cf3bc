package dev.millrace.targets.crate.client;

import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Diagnosis;
import java.net.ConnectException;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Maps CrateDB's errors to diagnoses. The codes are those of {@code HttpErrorStatus} in CrateDB 5.7
 * and 6.4. Two of them need the message too: 4000 is any {@code IllegalArgumentException} in the
 * server, and 5000 any exception without a code of its own.
 */
public final class CrateDiagnoses {
  /** The messages of CrateDB's parser, types, indexers and constraints about a row's values. */
  private static final Pattern INVALID_VALUE =
      Pattern.compile(
          String.join(
              "|",
              "(Cannot|Can't|Failed to) (cast|convert|parse|validate)",
              "could not be parsed",
              "out of range",
              "exceeds allowed range",
              "is too long",
              "DocValuesField .* is too large",
              "immense term",
              "vector dimensions",
              "by zero",
              "Mixed dataTypes",
              "with incompatible types",
              "cannot be cast to|ClassCastException",
              "is not convertible to",
              "nested arrays",
              "Cannot (add|create) column",
              "Limit of (total|max|mapping)",
              "must not be null",
              "Failed CONSTRAINT",
              "for generated column",
              "at or near point",
              "Invalid (polygon|shape)",
              "Shape contains",
              "duplicate consecutive coordinates",
              "Cannot determine orientation"),
          Pattern.CASE_INSENSITIVE);

  /**
   * Exceptions that are worth a retry: those of overload, and those that CrateDB's {@code
   * SQLExceptions.maybeTemporary} lists, except cluster blocks.
   */
  private static final Set<String> PASSING_EXCEPTIONS =
      Set.of(
          "AlreadyClosedException",
          "CircuitBreakingException",
          "ConnectException",
          "ConnectTransportException",
          "ElasticsearchTimeoutException",
          "EsRejectedExecutionException",
          "IllegalIndexShardStateException",
          "IndexNotFoundException",
          "MasterNotDiscoveredException",
          "NoShardAvailableActionException",
          "NodeClosedException",
          "NodeDisconnectedException",
          "NodeNotConnectedException",
          "OutOfMemoryError",
          "ProcessClusterEventTimeoutException",
          "ShardNotFoundException",
          "TaskMissing",
          "UnavailableShardsException");

  private CrateDiagnoses() {}

  /** Whether the error names a value or a field name of a row as its cause. */
  public static boolean namesValue(CrateError error) {
    // If a write adds a column, CrateDB 5.7 wraps the error and loses its code.
    if (error.exception().equals("RuntimeException")) {
      return INVALID_VALUE.matcher(error.message()).find();
    }
    return switch (error.code()) {
      case 4003, 4008 -> true;
      case 4000 -> INVALID_VALUE.matcher(error.message()).find();
      // CrateDB reports an array of mixed types as a ClassCastException.
      case 5000 ->
          Set.of("ClassCastException", "InvalidShapeException").contains(error.exception());
      default -> false;
    };
  }

  /** Diagnoses the error of a statement on the collection's table. */
  static Diagnosis of(CrateError error, Namespace collection) {
    return switch (error.code()) {
      // The table does not allow the operation, or the user lacks a privilege on it.
      case 4007, 4011 -> Diagnosis.REJECTED;
      // A starting node knows no shards, tables or schemas yet. If the table was really dropped,
      // the next connection detects that.
      case 4040, 4041, 4045 -> Diagnosis.PASSING;
      case CrateError.DUPLICATE_KEY, CrateError.VERSION_CONFLICT -> Diagnosis.PASSING;
      // A read-only node, throttling, missing shards, a killed job, or an incomplete cluster.
      case 4031, 4290, 5002, 5005, 5030, 5031, 5032, 5033, 5034, 5035 -> Diagnosis.PASSING;
      default -> isPassing(error) ? Diagnosis.PASSING : new Diagnosis.Unexplained(collection);
    };
  }

  private static boolean isPassing(CrateError error) {
    return PASSING_EXCEPTIONS.contains(error.exception())
        || (error.isBlock() && error.message().contains("SERVICE_UNAVAILABLE"));
  }

  /**
   * Diagnoses an HTTP status. Only 408, 429 and 503 allow sending the request again. Others, such
   * as 504, count as a lost connection, because the statement may still be running.
   */
  static Diagnosis ofStatus(int status) {
    return status == 408 || status == 429 || status == 503
        ? Diagnosis.PASSING
        : Diagnosis.DISCONNECTED;
  }

  /**
   * Diagnoses a network error. The request may be sent again only after a failure to connect,
   * because then it cannot have reached the server.
   */
  static Diagnosis ofConnection(Throwable error) {
    return error instanceof ConnectException ? Diagnosis.PASSING : Diagnosis.DISCONNECTED;
  }
}
