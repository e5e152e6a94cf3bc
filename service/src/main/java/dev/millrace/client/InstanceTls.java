package dev.millrace.client;

import dev.millrace.config.HttpsConfig;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.tls.SiblingTrust;
import dev.millrace.tls.TlsFileException;
import dev.millrace.tls.TlsProblem;
import dev.millrace.tls.Trust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * How a command verifies the instances that it calls.
 *
 * @param config of the command itself; without one, only Java's authorities count
 */
record InstanceTls(Optional<HttpsConfig> config) {
  static final String CODE = "MR-HTTP-TLS";

  private static final TlsProblem.Names NAMES =
      new TlsProblem.Names("http.tls.ca (HTTP_TLS_CA)", "http.tls.certificate");

  SSLContext context() {
    try {
      return SiblingTrust.context(
          Trust.of(config.flatMap(HttpsConfig::ca)), certificate().filter(Files::isReadable));
    } catch (TlsFileException e) {
      throw Failure.fatal(CODE, "cannot use the files of http.tls: " + e.getMessage(), e);
    }
  }

  /** A command may run on a machine, or as a user, without this file. */
  private Optional<Path> certificate() {
    return config.map(HttpsConfig::certificate);
  }

  /** Empty if the error is not one of TLS. */
  Optional<MillraceException> failure(String address, IOException error) {
    String unread =
        certificate()
            .filter(file -> !Files.isReadable(file))
            .map(". Or let this command read %s, which it cannot open"::formatted)
            .orElse("");
    return TlsProblem.of(error)
        .map(problem ->
            Failure.fatal(
                CODE,
                "cannot verify the instance at %s: %s%s".formatted(address, why(problem), unread),
                error));
  }

  private static String why(TlsProblem problem) {
    return switch (problem) {
      case NO_TLS ->
          "it does not use HTTPS. Restart it, so that it applies http.tls, or add -f with the configuration file that it was started with";
      case WRONG_NAME ->
          "its certificate is for another host name. Set http.tls.server_name (HTTP_TLS_SERVER_NAME) of that instance to a name in its certificate, and restart it";
      default -> problem.explain(NAMES);
    };
  }

  static MillraceException missing(String address) {
    return Failure.fatal(
        CODE,
        "the instance at %s uses HTTPS: add -f with the configuration file that it was started with, or set its variables HTTP_TLS_CERTIFICATE and HTTP_TLS_CA"
            .formatted(address));
  }

  static MillraceException unencrypted(String address) {
    return Failure.fatal(
        CODE,
        "the instance at %s does not use HTTPS, so this command does not send it the token: set http.tls for that instance too, and restart it"
            .formatted(address));
  }
}
