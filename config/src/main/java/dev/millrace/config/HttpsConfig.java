package dev.millrace.config;

import dev.millrace.settings.Secret;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The PEM files of HTTPS. They are not opened here: a command that only calls the instance needs no
 * access to the key.
 *
 * @param key the same file as the certificate, unless it is set
 * @param ca the authorities of other instances' certificates; empty for those of Java
 * @param serverName the name by which commands on other machines call this instance; empty for its
 *     IP address
 */
public record HttpsConfig(
    Path certificate,
    Path key,
    Optional<Secret> keyPassword,
    Optional<Path> ca,
    Optional<String> serverName) {
  private static final String FILE = "the path of a PEM file";
  private static final String NAME = "a host name without a port, such as millrace-1.example.com";
  private static final Pattern HOST = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?");

  /** Reads {@code http.tls}; empty if it is absent. */
  static Optional<HttpsConfig> read(Section http) {
    Section tls = http.section("tls");
    if (!tls.isPresent()) {
      return Optional.empty();
    }
    // Treat the paths as secrets: a user may paste the private key itself instead of its path.
    Optional<Path> certificate = tls.secret("certificate", HttpsConfig::path, FILE);
    if (!tls.has("certificate")) {
      tls.fault("certificate", "nothing", FILE);
    }
    Optional<Path> key = tls.secret("key", HttpsConfig::path, FILE);
    Optional<Secret> password =
        tls.secret("key_password", text -> Optional.of(new Secret(text)), "the key's password");
    Optional<Path> ca = tls.secret("ca", HttpsConfig::path, FILE);
    Optional<String> name = tls.value("server_name", HttpsConfig::host, NAME);
    tls.finish();
    return certificate.map(it -> new HttpsConfig(it, key.orElse(it), password, ca, name));
  }

  /** Reads the variables {@code HTTP_TLS_…}; empty if none is set. */
  static Optional<HttpsConfig> read(Variables variables) {
    Optional<Path> certificate = path(variables, "HTTP_TLS_CERTIFICATE");
    Optional<Path> key = path(variables, "HTTP_TLS_KEY");
    Optional<Secret> password = variables.secret("HTTP_TLS_KEY_PASSWORD").map(Secret::new);
    Optional<Path> ca = path(variables, "HTTP_TLS_CA");
    Optional<String> name = variables.value("HTTP_TLS_SERVER_NAME", HttpsConfig::host, NAME);
    if (variables.text("HTTP_TLS_CERTIFICATE").isEmpty()
        && List.of(key, password, ca, name).stream().anyMatch(Optional::isPresent)) {
      variables.fault("HTTP_TLS_CERTIFICATE", "nothing", FILE);
    }
    return certificate.map(it -> new HttpsConfig(it, key.orElse(it), password, ca, name));
  }

  private static Optional<Path> path(Variables variables, String variable) {
    Optional<String> text = variables.text(variable);
    Optional<Path> path = text.flatMap(HttpsConfig::path);
    if (text.isPresent() && path.isEmpty()) {
      variables.fault(variable, Problems.NOT_SHOWN, FILE);
    }
    return path;
  }

  private static Optional<Path> path(String text) {
    try {
      return text.isBlank() || text.contains("-----BEGIN")
          ? Optional.empty()
          : Optional.of(Path.of(text));
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  private static Optional<String> host(String text) {
    return Optional.of(text).filter(HOST.asMatchPredicate());
  }
}
