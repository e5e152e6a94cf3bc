package dev.millrace.targets.postgres.connection;

import dev.millrace.settings.Secret;
import dev.millrace.tls.Identity;
import dev.millrace.tls.TlsContexts;
import dev.millrace.tls.TlsFileException;
import dev.millrace.tls.Trust;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.postgresql.jdbc.SslMode;
import org.postgresql.ssl.WrappedFactory;
import org.postgresql.util.PSQLException;

/**
 * TLS by the rules of libpq's manual, "SSL Support". The driver's own factory reads fewer kinds of
 * keys, and never checks a certificate with {@code sslmode=require}. The driver makes a factory for
 * each connection, by this class's name, and checks the server's name itself.
 */
public final class PostgresSslFactory extends WrappedFactory {
  static final String SYSTEM = "system";
  static final String REVOCATIONS = "sslcrl";
  static final String CERTIFICATE_MODE = "sslcertmode";
  static final String OLDEST_PROTOCOL = "ssl_min_protocol_version";
  static final String NEWEST_PROTOCOL = "ssl_max_protocol_version";
  static final List<String> OWN_OPTIONS =
      List.of(REVOCATIONS, CERTIFICATE_MODE, OLDEST_PROTOCOL, NEWEST_PROTOCOL);
  static final List<String> PROTOCOLS = List.of("TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3");

  /** Where Debian, Red Hat, SUSE, and Alpine or macOS keep OpenSSL's authorities. */
  private static final List<String> BUNDLES =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem",
          "/etc/ssl/cert.pem");

  public PostgresSslFactory(Properties options) throws PSQLException, TlsFileException {
    SSLContext context = TlsContexts.client(trust(options), identity(options));
    factory =
        TlsContexts.reportingRejections(
                TlsContexts.withSockets(context, socket -> withProtocols(socket, options)))
            .getSocketFactory();
  }

  private static Trust trust(Properties options) throws PSQLException {
    Optional<Path> named = file(options, "sslrootcert");
    if (SYSTEM.equals(options.getProperty("sslrootcert"))) {
      return Trust.of(
          Optional.ofNullable(System.getenv("SSL_CERT_FILE"))
              .filter(file -> !file.isEmpty())
              .map(Path::of)
              .or(() -> BUNDLES.stream().map(Path::of).filter(Files::exists).findFirst()));
    }
    SslMode mode = SslMode.of(options);
    Optional<Path> revocations = file(options, REVOCATIONS);
    boolean hasFiles = named.or(() -> revocations).or(() -> existingAtHome("root.crt")).isPresent();
    return mode.verifyCertificate() || (mode == SslMode.REQUIRE && hasFiles)
        ? new Trust.Authorities(
            named.orElseGet(() -> atHome("root.crt")),
            revocations.or(() -> existingAtHome("root.crl")))
        : new Trust.Anyone();
  }

  private static Optional<Identity> identity(Properties options) {
    // The driver takes an empty name for "no certificate".
    if ("disable".equals(options.getProperty(CERTIFICATE_MODE))
        || "".equals(options.getProperty("sslcert"))) {
      return Optional.empty();
    }
    Optional<Path> key = file(options, "sslkey");
    return file(options, "sslcert")
        .or(() -> key.isPresent() ? Optional.of(atHome("postgresql.crt")) : Optional.empty())
        .or(() -> existingAtHome("postgresql.crt"))
        .map(certificate ->
            new Identity(
                certificate,
                // Try the JDBC driver's default key file first, then libpq's.
                key.or(() -> existingAtHome("postgresql.pk8"))
                    .orElseGet(() -> atHome("postgresql.key")),
                Optional.ofNullable(options.getProperty("sslpassword")).map(Secret::new)));
  }

  private static SSLSocket withProtocols(SSLSocket socket, Properties options) {
    int oldest = PROTOCOLS.indexOf(options.getProperty(OLDEST_PROTOCOL, PROTOCOLS.getFirst()));
    int newest = PROTOCOLS.indexOf(options.getProperty(NEWEST_PROTOCOL, PROTOCOLS.getLast()));
    socket.setEnabledProtocols(
        Stream.of(socket.getEnabledProtocols())
            .filter(it -> PROTOCOLS.indexOf(it) >= oldest && PROTOCOLS.indexOf(it) <= newest)
            .toArray(String[]::new));
    return socket;
  }

  private static Optional<Path> file(Properties options, String name) {
    return Optional.ofNullable(options.getProperty(name)).filter(it -> !it.isEmpty()).map(Path::of);
  }

  private static Path atHome(String name) {
    return Path.of(System.getProperty("user.home"), ".postgresql", name);
  }

  private static Optional<Path> existingAtHome(String name) {
    return Optional.of(atHome(name)).filter(Files::exists);
  }
}
