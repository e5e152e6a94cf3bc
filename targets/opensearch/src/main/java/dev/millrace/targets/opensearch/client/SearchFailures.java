package dev.millrace.targets.opensearch.client;

import dev.millrace.internal.net.ConnectionProblem;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.tls.TlsProblem;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Gives errors their codes and advice. */
public final class SearchFailures {
  public static final String PREFIX = "MR-SEARCH";
  public static final String AWAY = "MR-SEARCH-AWAY";
  public static final String BLOCKED = "MR-SEARCH-BLOCKED";
  public static final String PRIVILEGE = "MR-SEARCH-PRIVILEGE";
  public static final String CHANGED = "MR-SEARCH-CHANGED";
  static final String LOGIN = "MR-SEARCH-LOGIN";

  private static final TlsProblem.Names TLS_SETTINGS =
      new TlsProblem.Names("`sink.tls.ca`", "-Djavax.net.ssl.keyStore in JAVA_OPTS");
  private static final ConnectionProblem.Server SERVER =
      new ConnectionProblem.Server(
          "the HTTP endpoint of a search cluster", 9200, "opensearch+https:// in the address");

  private SearchFailures() {}

  /**
   * @param activity what failed, such as "writing to index orders"
   */
  static MillraceException of(
      ServerError error, String activity, Quoting quoting, Cluster cluster) {
    String failed =
        "%s in %s failed (%s)".formatted(activity, cluster.name(), error.describe(quoting));
    if (error.status() == 401 || (error.status() == 403 && error.type().isEmpty())) {
      return Failure.fatal(
          LOGIN,
          "%s refuses the login (%s): %s"
              .formatted(cluster.name(), error.withStatus(), loginAdvice(cluster.login())));
    }
    if (error.isDiskFull()) {
      return Failure.transientFailure("MR-SEARCH-FULL", failed + ": a disk is nearly full", null);
    }
    if (error.isBusy()) {
      return Failure.transientFailure("MR-SEARCH-BUSY", failed + ": it is overloaded", null);
    }
    return switch (error.type()) {
      case "security_exception" ->
          Failure.fatal(
              PRIVILEGE,
              failed
                  + ": grant read, write and manage for a pattern of each index, such as orders*, and for millrace_*, with the prefix if you have set one");
      case "cluster_block_exception", "index_closed_exception" ->
          Failure.transientFailure(BLOCKED, failed + ": open the index, or remove its block", null);
      case "index_not_found_exception", "invalid_index_name_exception" ->
          changed(failed + ": the index was deleted, or another process writes to it");
      case "" ->
          error.status() >= 500 || error.status() == 408
              ? Failure.transientFailure(AWAY, failed, null)
              : Failure.fatal(
                  "MR-SEARCH-OTHER",
                  failed
                      + ": this is no answer of OpenSearch or Elasticsearch. Check host, port and path of the address");
      default -> Failure.transientFailure(error.status() == 503 ? AWAY : PREFIX, failed, null);
    };
  }

  private static String loginAdvice(Login login) {
    return switch (login) {
      case Login.None it ->
          "set `sink.user` and `sink.password`, `sink.api_key` or `sink.aws_region`";
      case Login.Basic it -> "correct the user or the password";
      case Login.ApiKey it -> "correct `sink.api_key`, which may have expired";
      case Login.Aws it ->
          "check `sink.aws_region`, and allow es:ESHttp* in the domain's access policy";
    };
  }

  /** A new start finds out what has happened to the index, and takes a snapshot if needed. */
  public static MillraceException changed(String message) {
    return Failure.transientFailure(CHANGED, message, null);
  }

  static MillraceException ofConnection(URI node, IOException cause) {
    Optional<TlsProblem> tls = TlsProblem.of(cause);
    if (tls.equals(Optional.of(TlsProblem.WRONG_NAME))) {
      return Failure.transientFailure(
          "MR-TLS-HANDSHAKE",
          "TLS with %s failed: the server's certificate is for another host name. Set `sink.tls.server_name` to a name that it has, such as node-0.example.com in OpenSearch's demo certificate"
              .formatted(node),
          cause);
    }
    if (tls.isPresent()) {
      return tls.get().failure(node.toString(), TLS_SETTINGS, cause);
    }
    String reason =
        ConnectionProblem.of(cause)
            .map(it -> it.explain(SERVER))
            .orElse(
                cause instanceof HttpTimeoutException
                    ? "it does not answer in time"
                    : "the connection was closed. If the server requires TLS, begin the address with opensearch+https://");
    return Failure.transientFailure(
        AWAY, "cannot reach the search cluster at %s (%s)".formatted(node, reason), cause);
  }

  static MillraceException closed(@Nullable Throwable cause) {
    return Failure.transientFailure(
        "MR-SEARCH-CLOSED",
        "the connection to the search cluster was closed before the work was done",
        cause);
  }
}
