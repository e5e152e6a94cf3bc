package dev.millrace.targets.kafka.client;

import dev.millrace.internal.NativeLibraries;
import dev.millrace.internal.Refusal;
import dev.millrace.internal.advice.Shell;
import dev.millrace.internal.net.ConnectionProblem;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.plugins.Plugins;
import dev.millrace.sink.internal.Diagnosis;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import dev.millrace.tls.TlsProblem;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedCompressionTypeException;
import org.apache.kafka.common.errors.UnsupportedForMessageFormatException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Converts the exceptions of Kafka's clients to Millrace errors. */
public final class KafkaErrors {
  private static final String INVALID_LOGIN =
      "`sasl.jaas.config` must have the form `MODULE required username=\"…\" password=\"…\";`, with a backslash before each \" and \\ in a value";

  private static final TlsProblem.Names TLS_PROPERTIES =
      new TlsProblem.Names("`ssl.truststore.location`", "`ssl.keystore.location`");

  /** The messages of Kafka and JAAS about a missing class, with its qualified name. */
  private static final Pattern MISSING_CLASS =
      Pattern.compile("(?:No LoginModule found for|: Class) (\\w+(?:\\.[\\w$]+)+)");

  private KafkaErrors() {}

  /** Returns the first exception of this type in the chain of causes. */
  static <T extends Throwable> Optional<T> cause(Throwable e, Class<T> type) {
    for (Throwable each = e; each != null; each = each.getCause()) {
      if (type.isInstance(each)) {
        return Optional.of(type.cast(each));
      }
    }
    return Optional.empty();
  }

  /**
   * Whether another producer has taken the transactional id, or the transaction timed out. Some
   * Kafka 4 brokers then reject the commit with {@code InvalidTxnStateException} (KAFKA-20785).
   */
  public static boolean isFenced(Throwable e) {
    return cause(e, ProducerFencedException.class).isPresent()
        || cause(e, InvalidProducerEpochException.class).isPresent()
        || cause(e, InvalidTxnStateException.class).isPresent();
  }

  /** Whether a record exceeds {@code max.message.bytes}, or {@code segment.bytes}. */
  public static boolean isTooLarge(Throwable e) {
    return cause(e, RecordTooLargeException.class).isPresent()
        || cause(e, RecordBatchTooLargeException.class).isPresent();
  }

  /** Whether a cluster's rules forbid a request. Subclasses of these errors mean other things. */
  public static boolean isAgainstRules(@Nullable Throwable e) {
    return e instanceof PolicyViolationException
        || e instanceof InvalidRequestException
        || (e != null && e.getClass() == InvalidConfigurationException.class);
  }

  static boolean isFormatRefused(Throwable e) {
    return cause(e, UnsupportedForMessageFormatException.class).isPresent()
        || cause(e, UnsupportedCompressionTypeException.class).isPresent();
  }

  public static Refusal refusal(KafkaSettings config, String request, Throwable e) {
    Throwable answer = cause(e, ApiException.class).map(Throwable.class::cast).orElse(e);
    return new Refusal(config.where(), request, reason(config, answer));
  }

  /** Translates an error of finding or creating the topic of a collection. */
  public static Diagnosis diagnose(MillraceException e, Namespace collection) {
    return switch (e.failure().code()) {
      case "MR-KAFKA-PERMISSION" -> Diagnosis.REJECTED;
      case "MR-KAFKA-NO-TOPIC", "MR-KAFKA-REFUSED" ->
          switch (cause(e, ApiException.class).orElse(null)) {
            case null -> Diagnosis.DISCONNECTED;
            case AuthorizationException it -> Diagnosis.REJECTED;
            case ApiException it when isAgainstRules(it) -> Diagnosis.REJECTED;
            case InvalidTopicException it -> Diagnosis.REJECTED;
            case RetriableException it -> Diagnosis.PASSING;
            // Other errors may be temporary or permanent. For example, Kafka also reports an
            // invalid replication factor while brokers are down.
            default -> new Diagnosis.Unexplained(collection);
          };
      default -> Diagnosis.DISCONNECTED;
    };
  }

  /**
   * Whether the broker has rejected the value of {@code transaction.timeout.ms}. Compares the
   * message, because the producer throws only a general exception for this.
   */
  static boolean isTransactionTimeoutRejected(Throwable e) {
    return String.valueOf(e.getMessage()).contains(Errors.INVALID_TRANSACTION_TIMEOUT.message())
        || (e.getCause() != null && isTransactionTimeoutRejected(e.getCause()));
  }

  /**
   * Converts a client's exception to an error with a code.
   *
   * @param action what failed, such as {@code writing to}
   */
  public static MillraceException failure(KafkaSettings config, String action, Throwable e) {
    if (NativeLibraries.isCauseOf(e)) {
      return NativeLibraries.failure(e);
    }
    String where = config.where();
    Throwable cause = e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e;
    String reason = reason(config, cause);
    if (cause instanceof InterruptedException || cause(e, InterruptException.class).isPresent()) {
      Thread.currentThread().interrupt();
      return Failure.transientFailure(
          "MR-INTERRUPTED", "interrupted while %s %s".formatted(action, where), e);
    }
    Optional<TlsProblem> tls = cause(e, SslAuthenticationException.class).flatMap(TlsProblem::of);
    if (tls.isPresent()) {
      return Failure.fatal(
          "MR-KAFKA-CREDENTIALS",
          "TLS with %s failed: %s".formatted(where, tls.get().explain(TLS_PROPERTIES)),
          e);
    }
    // Amazon MSK reports its limit on new connections as a failed login (README of
    // aws-msk-iam-auth).
    if (cause(e, AuthenticationException.class)
        .filter(it -> String.valueOf(it.getMessage()).contains("Too many connects"))
        .isPresent()) {
      return Failure.transientFailure(
          "MR-KAFKA-BUSY", "%s limits the rate of new connections: %s".formatted(where, reason), e);
    }
    if (cause(e, AuthenticationException.class).isPresent()) {
      return Failure.fatal(
          "MR-KAFKA-CREDENTIALS",
          "%s rejects the login: %s. Correct `security.protocol` and the `sasl.…` or `ssl.…` properties in `sink.kafka`"
              .formatted(where, reason),
          e);
    }
    Optional<TopicAuthorizationException> topics = cause(e, TopicAuthorizationException.class);
    if (topics.isPresent() && !topics.get().unauthorizedTopics().isEmpty()) {
      return forbidden(config, topics.get().unauthorizedTopics().iterator().next(), e);
    }
    Optional<AuthorizationException> forbidden = cause(e, AuthorizationException.class);
    if (forbidden.isPresent()) {
      return Failure.transientFailure(
          "MR-KAFKA-PERMISSION",
          "the Kafka user of Millrace lacks a permission for %s %s: %s. %s"
              .formatted(action, where, reason, permission(config, forbidden.get())),
          e);
    }
    if (cause(e, UnsupportedVersionException.class).isPresent()) {
      return Failure.fatal(
          "MR-KAFKA-VERSION",
          "%s is too old: %s. Millrace needs Kafka 2.4 or newer".formatted(where, reason),
          e);
    }
    if (isTransactionTimeoutRejected(e)) {
      return Failure.fatal(
          "MR-KAFKA-PROPERTIES",
          "%s rejects `transaction.timeout.ms` in `sink.kafka`: it must not be above the broker's `transaction.max.timeout.ms`"
              .formatted(where),
          e);
    }
    if (isFenced(e)) {
      return Failure.transientFailure(
          "MR-KAFKA-INTERRUPTED",
          "%s ended the transaction: it took longer than `transaction.timeout.ms`, or another producer uses the transactional id %s"
              .formatted(where, config.stateTopic()),
          e);
    }
    if (cause(e, TimeoutException.class).isPresent()
        || cause(e, DisconnectException.class).isPresent()) {
      return Failure.transientFailure(
          "MR-KAFKA-UNREACHABLE",
          "%s does not answer while %s it: %s. If it is running, check `security.protocol` in `sink.kafka`, and that its `advertised.listeners` can be reached from here"
              .formatted(where, action, reason),
          e);
    }
    return Failure.transientFailure(
        "MR-KAFKA-REFUSED", "%s %s failed: %s".formatted(action, where, reason), e);
  }

  static MillraceException unreachable(KafkaSettings config, ConnectionProblem problem) {
    return Failure.transientFailure(
        "MR-KAFKA-UNREACHABLE",
        "%s does not answer: %s".formatted(config.where(), problem.explain(KafkaProbe.BROKER)),
        null);
  }

  /** Returns the error for a missing permission on a topic. */
  public static MillraceException forbidden(
      KafkaSettings config, String topic, @Nullable Throwable e) {
    return Failure.transientFailure(
        "MR-KAFKA-PERMISSION",
        "the Kafka user of Millrace may not use topic %s in %s. %s"
            .formatted(
                topic,
                config.where(),
                aclAdvice(
                    config,
                    "--operation Read --operation Write --operation Describe --topic " + topic)),
        e);
  }

  private static String permission(KafkaSettings config, AuthorizationException forbidden) {
    return forbidden instanceof TransactionalIdAuthorizationException
        ? aclAdvice(
            config,
            "--operation Write --operation Describe --transactional-id " + config.stateTopic())
        : "`kafka-acls.sh` adds permissions";
  }

  private static String aclAdvice(KafkaSettings config, String what) {
    return "Allow it, with the name of Millrace's user in place of NAME: `kafka-acls.sh --bootstrap-server %s --add --allow-principal User:NAME %s`"
        .formatted(Shell.word(config.servers().getFirst()), what);
  }

  /**
   * Returns the error for a client that cannot be created, because of its properties or the
   * network.
   */
  public static MillraceException properties(KafkaSettings config, KafkaException e) {
    Throwable last = e;
    while (last.getCause() != null) {
      last = last.getCause();
    }
    if (isNetworkError(last)) {
      return Failure.transientFailure(
          "MR-KAFKA-UNREACHABLE",
          "cannot connect to %s: %s".formatted(config.where(), reason(config, last)),
          e);
    }
    Matcher missing = MISSING_CLASS.matcher(String.valueOf(last.getMessage()));
    if (missing.find()) {
      return Failure.fatal(
          "MR-KAFKA-PROPERTIES",
          "the class %s, which `sink.kafka` names, was not found. Put its jar, with all dependencies, into the folder %s, and start Millrace again"
              .formatted(missing.group(1), Plugins.folder().orElse(Path.of("plugins"))));
    }
    return Failure.fatal(
        "MR-KAFKA-PROPERTIES",
        "the Kafka client rejects its properties: %s. Correct them in `sink.kafka`"
            .formatted(isJaasParseError(last) ? INVALID_LOGIN : reason(config, last)),
        isJaasParseError(last) ? null : e);
  }

  /**
   * Creating a client can fail on the network: it resolves host names, and may fetch a login token.
   */
  private static boolean isNetworkError(Throwable e) {
    return e instanceof SocketException
        || e instanceof SocketTimeoutException
        || e instanceof UnknownHostException
        || (e instanceof ConfigException
            && String.valueOf(e.getMessage()).startsWith("No resolvable bootstrap"));
  }

  /**
   * Whether the JAAS parser threw this exception. Its messages can quote a part of the password.
   */
  private static boolean isJaasParseError(Throwable e) {
    return Arrays.stream(e.getStackTrace())
        .anyMatch(frame -> frame.getClassName().endsWith(".security.JaasConfig"));
  }

  private static String reason(KafkaSettings config, Throwable e) {
    String text = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
    String clean = Clients.withoutSecrets(config, text).strip();
    return clean.endsWith(".") ? clean.substring(0, clean.length() - 1) : clean;
  }
}
