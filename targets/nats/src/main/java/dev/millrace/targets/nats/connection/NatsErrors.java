package dev.millrace.targets.nats.connection;

import dev.millrace.internal.net.ConnectionProblem;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Diagnosis;
import java.util.Optional;
import java.util.Set;

/**
 * Classifies the errors of the NATS server by number, because their texts change between versions.
 */
public final class NatsErrors {
  public static final int STREAM_NOT_FOUND = 10059;
  public static final int STREAM_NAME_IN_USE = 10058;
  public static final int NO_MESSAGE = 10037;
  public static final int SUBJECTS_OVERLAP = 10065;
  public static final int NO_REPLICAS = 10074;
  public static final int DUPLICATE_IN_BATCH = 10201;
  static final int MAX_BYTES_REQUIRED = 10113;
  static final int MAX_STREAMS = 10027;
  public static final int QUEUE_FULL = 10167;
  public static final int BATCH_INCOMPLETE = 10176;
  public static final int BATCH_TOO_LARGE = 10199;
  public static final int FAST_BATCH_UNKNOWN = 10208;
  public static final int TOO_MANY_BATCHES = 10210;
  private static final int INVALID_CONFIG = 10052;
  private static final int NO_PEERS = 10005;

  private static final ConnectionProblem.Server SERVER =
      new ConnectionProblem.Server("nats-server", 4222, "tls:// in the URL");

  private NatsErrors() {}

  /**
   * Explains why connecting failed, with the remedy. It matches texts, because the client library's
   * exceptions have no error codes.
   */
  static Optional<String> connectionProblem(Exception e) {
    String text = e.toString();
    if (text.contains("SSL connection wanted by client")) {
      return Optional.of(
          "the server does not offer TLS. Turn it on there, or write nats:// and remove `sink.tls`");
    }

    return (text.contains("non-info initial message")
            ? Optional.of(ConnectionProblem.OTHER_PROTOCOL)
            : ConnectionProblem.of(e))
        .map(problem -> problem.explain(SERVER));
  }

  /**
   * Classifies the error of a request that is safe to repeat. NATS errors never concern a single
   * document or collection, so {@code REJECTED} means that the stream's settings are the cause.
   */
  public static Diagnosis diagnose(Reply reply) {
    int code = reply.errorCode();
    if (reply.hasNoResponders() || isWithoutLeader(code) || isNoJetStream(code)) {
      return Diagnosis.PASSING;
    }
    return switch (code) {
      case QUEUE_FULL, BATCH_INCOMPLETE, TOO_MANY_BATCHES -> Diagnosis.PASSING;
      case INVALID_CONFIG, SUBJECTS_OVERLAP -> Diagnosis.REJECTED;
      default -> new Diagnosis.Unexplained(Namespace.NONE);
    };
  }

  /**
   * Whether the request failed because the server or the stream did not answer. Reconnecting may
   * then help.
   */
  public static boolean isUnanswered(MillraceException e) {
    return Set.of("MR-NATS-UNREACHABLE", "MR-NATS-NO-STREAM", "MR-INTERRUPTED")
        .contains(e.failure().code());
  }

  /** Converts an error reply that needs no special handling to an exception. */
  public static MillraceException refused(Reply reply, String stream, String where) {
    if (reply.hasNoResponders()) {
      return noStream(stream, where);
    }
    return switch (reply.errorCode()) {
      case STREAM_NOT_FOUND, 10008, 10009, 10118, 10194 -> noStream(stream, where);
      case 10077, 10122 ->
          Failure.transientFailure(
              "MR-NATS-FULL",
              "stream %s at %s is full: %s".formatted(stream, where, reply.error()),
              null);
      case 10002, 10023, 10028, 10047 -> noStorage(stream, where, reply.error());
      case QUEUE_FULL, BATCH_INCOMPLETE ->
          Failure.transientFailure(
              "MR-NATS-REFUSED",
              "stream %s at %s rejected a batch: %s. If this repeats, check the account's free storage, and raise `limits.batch`, `max_buffered_msgs` or `max_buffered_size` in the server's `jetstream` settings"
                  .formatted(stream, where, reply.error()),
              null);
      default ->
          Failure.transientFailure(
              "MR-NATS-REFUSED",
              "stream %s at %s rejected a message: %s".formatted(stream, where, reply.error()),
              null);
    };
  }

  public static MillraceException noStorage(String stream, String where, String reason) {
    return Failure.transientFailure(
        "MR-NATS-STORAGE",
        "NATS at %s has no storage left for stream %s: %s. Free storage, or raise the limit of the account or the server"
            .formatted(where, stream, reason),
        null);
  }

  /** Whether the stream's last sequence or message id differs from the expected one. */
  public static boolean isExpectationMismatch(int code) {
    return code == 10071 || code == 10070;
  }

  /** The cluster or the stream has no leader at the moment. */
  static boolean isWithoutLeader(int code) {
    return code == 10008 || code == 10009 || code == 10118;
  }

  /** The cluster has too few suitable servers for the replicas of a new stream. */
  public static boolean lacksServers(int code) {
    return code == NO_PEERS;
  }

  /** The account's limits do not allow the stream that Millrace would create. */
  public static boolean isAccountLimit(int code) {
    return code == MAX_BYTES_REQUIRED || code == MAX_STREAMS;
  }

  /**
   * Returns the error for a missing permission on a subject.
   *
   * @param action {@code publish} or {@code subscribe}
   * @param all the subject or wildcard that the error advises to allow
   */
  public static MillraceException forbidden(
      String action, String subject, String all, String where) {
    return Failure.transientFailure(
        "MR-NATS-PERMISSION",
        "the NATS user of Millrace may not %s to %s at %s: allow \"%s\" in the user's `%s` permissions"
            .formatted(action, subject, where, all, action),
        null);
  }

  public static boolean isNoJetStream(int code) {
    return code == 10039 || code == 10076;
  }

  static MillraceException noDomain(String domain, String where) {
    return Failure.transientFailure(
        "MR-NATS-UNREACHABLE",
        "JetStream of domain %s does not answer at %s. Check the leaf node's connection to that domain, and `sink.domain` or NATS_JS_DOMAIN"
            .formatted(domain, where),
        null);
  }

  static MillraceException noJetStream(String where) {
    return Failure.fatal(
        "MR-NATS-NO-JETSTREAM",
        "JetStream is not enabled for this account at %s. If that server is a leaf node, set `sink.domain` or NATS_JS_DOMAIN to the JetStream domain of its hub. Otherwise start nats-server with --jetstream, or enable JetStream for the account"
            .formatted(where));
  }

  private static MillraceException noStream(String stream, String where) {
    return Failure.transientFailure(
        "MR-NATS-NO-STREAM",
        "stream %s at %s does not exist or has no leader".formatted(stream, where),
        null);
  }
}
