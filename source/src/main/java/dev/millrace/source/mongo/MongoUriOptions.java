package dev.millrace.source.mongo;

import dev.millrace.model.Nearest;
import dev.millrace.source.mongo.connection.ConnectionStrings;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Checks the options of a MongoDB connection string. The driver ignores unknown options, but
 * Millrace reports each as an error, with a suggestion.
 */
final class MongoUriOptions {
  /** The option names as in the driver's manual. The driver ignores letter case. */
  static final List<String> KNOWN =
      List.of(
          "appName",
          "authMechanism",
          "authMechanismProperties",
          "authSource",
          "compressors",
          "connectTimeoutMS",
          "directConnection",
          "enableOverloadRetargeting",
          "gssapiServiceName",
          "heartbeatFrequencyMS",
          "journal",
          "loadBalanced",
          "localThresholdMS",
          "maxAdaptiveRetries",
          "maxConnecting",
          "maxIdleTimeMS",
          "maxLifeTimeMS",
          "maxPoolSize",
          "maxStalenessSeconds",
          "minPoolSize",
          "proxyHost",
          "proxyPassword",
          "proxyPort",
          "proxyUsername",
          "readConcernLevel",
          "readPreference",
          "readPreferenceTags",
          "replicaSet",
          "retryReads",
          "retryWrites",
          "safe",
          "serverMonitoringMode",
          "serverSelectionTimeoutMS",
          "socketTimeoutMS",
          "srvAllowedHostsSuffix",
          "srvMaxHosts",
          "srvServiceName",
          "ssl",
          "sslInvalidHostNameAllowed",
          "timeoutMS",
          "tls",
          "tlsAllowInvalidHostnames",
          "tlsInsecure",
          "uuidRepresentation",
          "w",
          "waitQueueTimeoutMS",
          "wtimeoutMS",
          "zlibCompressionLevel");

  /** Old names of {@code wtimeoutMS} and {@code journal}, which the driver honors. */
  private static final Set<String> OLD_NAMES = Set.of("wtimeout", "j");

  private static final Map<String, String> BY_LOWER_CASE =
      KNOWN.stream()
          .collect(
              Collectors.toMap(
                  name -> name.toLowerCase(Locale.ROOT),
                  Function.identity(),
                  (one, other) -> one,
                  TreeMap::new));

  private MongoUriOptions() {}

  /**
   * Reports every option that the driver ignores, except TLS options, which Millrace handles
   * itself.
   *
   * @param ignored receives, for each option, what was found and what was expected
   */
  static void check(String uri, BiConsumer<String, String> ignored) {
    int question = uri.indexOf('?');
    // If an @ follows, the question mark is part of an unencoded password, which must not be shown.
    if (question < 0 || uri.indexOf('@', question) >= 0) {
      return;
    }
    for (String option : uri.substring(question + 1).split("[&;]", -1)) {
      int equals = option.indexOf('=');
      if (equals > 0) {
        String name = option.substring(0, equals);
        String lower = name.toLowerCase(Locale.ROOT);
        if (!BY_LOWER_CASE.containsKey(lower)
            && !OLD_NAMES.contains(lower)
            && !ConnectionStrings.isAboutTls(name)) {
          ignored.accept(
              "the option `%s`, which MongoDB's Java driver does not know".formatted(name),
              Nearest.to(lower, BY_LOWER_CASE.keySet())
                  .map(known -> "`" + BY_LOWER_CASE.get(known) + "`")
                  .orElse("no such option: remove it"));
        }
      }
    }
  }
}
