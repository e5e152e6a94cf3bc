package dev.millrace.targets.crate.client;

import dev.millrace.internal.net.ConnectionProblem;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.tls.TlsProblem;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Maps CrateDB's error codes and HTTP statuses to failures. Unknown error codes are retried. */
public final class CrateFailures {
  public static final String UNKNOWN = "MR-CRATE";
  public static final String TOO_LARGE = "MR-CRATE-TOO-LARGE";

  private static final TlsProblem.Names JAVA_STORES =
      new TlsProblem.Names(
          "-Djavax.net.ssl.trustStore in JAVA_OPTS", "-Djavax.net.ssl.keyStore in JAVA_OPTS");

  private static final ConnectionProblem.Server SERVER =
      new ConnectionProblem.Server("CrateDB's HTTP endpoint", 4200, "https:// in the URL");

  private CrateFailures() {}

  /**
   * Returns the failure for an error in CrateDB's reply.
   *
   * @param activity what failed, for the message, such as "writing to"
   * @param target the table or schema, for the message
   */
  static MillraceException of(CrateError error, String activity, String target) {
    String failed = "%s %s failed: ".formatted(activity, target);
    String answer = " (%s)".formatted(error.summary());
    if (error.message().contains("maximum shards open")) {
      return Failure.transientFailure(
          UNKNOWN,
          failed
              + "the cluster has no room for more shards. Set `sink.shards: 1`, or raise CrateDB's setting cluster.max_shards_per_node"
              + answer,
          null);
    }
    return switch (error.isTableBlock() ? 4037 : error.code()) {
      case 4010, 4011 ->
          Failure.fatal("MR-CRATE-PRIVILEGE", failed + "the user lacks a privilege" + answer);
      // CrateDB also reports an unknown schema for a missing privilege, and while a node starts.
      case 4045 ->
          Failure.transientFailure(
              "MR-CRATE-SCHEMA",
              failed + "the schema does not exist, or the user has no privilege on it" + answer,
              null);
      case CrateError.DUPLICATE_KEY, CrateError.VERSION_CONFLICT -> contended(target);
      case 4041 ->
          Failure.transientFailure(
              "MR-CRATE-TABLE-GONE", failed + "the table no longer exists" + answer, null);
      // CrateDB returns 4037 if it has blocked the table because a disk is nearly full.
      case 4007, 4032, 4033, 4035, 4036, 4037 ->
          Failure.transientFailure(
              "MR-CRATE-BLOCKED",
              failed + "the table is blocked for writes, or the disk is nearly full" + answer,
              null);
      default ->
          meansUnavailable(error.code())
              ? Failure.transientFailure(
                  "MR-CRATE-AWAY", failed + "CrateDB is not fully available" + answer, null)
              : Failure.transientFailure(
                  UNKNOWN, failed + "CrateDB rejected the statement" + answer, null);
    };
  }

  /**
   * Whether the error means that CrateDB is temporarily unavailable. Codes from 5000 report missing
   * shards or nodes, a killed query or a lack of memory. A starting node returns 4040 to 4049 for
   * shards and other objects that it does not know yet.
   */
  private static boolean meansUnavailable(int code) {
    return code == 4290 || (code >= 5000 && code < 6000) || (code >= 4040 && code < 4050);
  }

  /**
   * Returns the failure for a response without CrateDB's JSON.
   *
   * @param hasCrateReplied whether CrateDB has replied before, so that the address is right
   */
  static MillraceException ofStatus(int status, URI node, boolean hasCrateReplied) {
    return switch (status) {
      case 401, 403 ->
          Failure.fatal(
              "MR-CRATE-LOGIN",
              "CrateDB at %s rejected the user name or the password".formatted(node));
      case 413 ->
          Failure.fatal(
              TOO_LARGE,
              "CrateDB at %s rejected a request that is larger than its limit http.max_content_length"
                  .formatted(node));
      default ->
          hasCrateReplied || status >= 500 || status == 408 || status == 429
              ? Failure.transientFailure(
                  "MR-CRATE-AWAY",
                  "CrateDB at %s returned HTTP status %d".formatted(node, status),
                  null)
              : Failure.fatal(
                  "MR-CRATE-OTHER",
                  "the server at %s is not CrateDB (HTTP status %d)".formatted(node, status));
    };
  }

  static MillraceException contended(String table) {
    return Failure.transientFailure(
        "MR-CRATE-CONTENDED", "another process writes the same rows of table " + table, null);
  }

  /** CrateDB can fail to store a row without returning an error. */
  public static MillraceException notStored(String table) {
    return Failure.transientFailure(UNKNOWN, "CrateDB did not store a row in " + table, null);
  }

  public static MillraceException starting(String schema) {
    return Failure.transientFailure(
        "MR-CRATE-AWAY",
        "%s does not list its tables yet: the node is probably starting".formatted(schema),
        null);
  }

  /** Returns the failure for a request without a response. */
  static MillraceException ofConnection(URI node, Throwable cause) {
    return TlsProblem.of(cause)
        .map(it -> noTls(node, it, cause))
        .orElseGet(() -> unreachable(node, cause));
  }

  private static MillraceException unreachable(URI node, Throwable cause) {
    return Failure.transientFailure(
        "MR-CRATE-AWAY", "cannot reach CrateDB at %s (%s)".formatted(node, reason(cause)), cause);
  }

  private static String reason(Throwable cause) {
    return switch (cause) {
      case HttpConnectTimeoutException e -> "timeout while connecting";
      case TimeoutException e -> "timeout while waiting for the reply";
      default ->
          ConnectionProblem.of(cause)
              .map(problem -> problem.explain(SERVER))
              .orElse(
                  cause.getMessage() == null ? "the connection was closed" : cause.getMessage());
    };
  }

  private static MillraceException noTls(URI node, TlsProblem problem, Throwable cause) {
    return Failure.fatal(
        "MR-CRATE-TLS",
        "cannot establish a TLS connection to CrateDB at %s (%s)"
            .formatted(node, problem.explain(JAVA_STORES)),
        cause);
  }

  public static MillraceException closed(@Nullable Throwable cause) {
    return Failure.transientFailure(
        "MR-CRATE-CLOSED", "the connection to CrateDB was closed before the work was done", cause);
  }
}
