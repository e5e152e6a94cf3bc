package dev.millrace.source.mongo.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.mongodb.connection.SslSettings;
import dev.millrace.model.Nearest;
import dev.millrace.settings.Secret;
import dev.millrace.source.mongo.connection.ConnectionStrings.Problem;
import dev.millrace.source.mongo.connection.UriOptions.Option;
import dev.millrace.tls.Identity;
import dev.millrace.tls.TlsContexts;
import dev.millrace.tls.TlsFileException;
import dev.millrace.tls.Trust;
import java.net.URLDecoder;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * The TLS options of a connection string, as mongosh understands them. The driver ignores those
 * with files, ignores a misspelt {@code true}, and checks certificates in spite of {@code
 * tlsInsecure}. So Millrace passes it a ready TLS context instead of these options.
 */
final class TlsOptions {
  static final String AUTHORITIES = "tlsCAFile";
  static final String IDENTITY = "tlsCertificateKeyFile";
  private static final String PASSWORD = "tlsCertificateKeyFilePassword";
  private static final String REVOCATIONS = "tlsCRLFile";
  private static final String INSECURE = "tlsInsecure";
  private static final String ANY_CERTIFICATE = "tlsAllowInvalidCertificates";
  private static final String ANY_NAME = "tlsAllowInvalidHostnames";
  private static final String OLD_ANY_NAME = "sslInvalidHostNameAllowed";
  private static final List<String> NO_ONLINE_CHECK =
      List.of("tlsDisableOCSPEndpointCheck", "tlsDisableCertificateRevocationCheck");

  /** The supported options, by their names in lower case. */
  private static final Map<String, String> KNOWN =
      List.of(
              "tls",
              "ssl",
              AUTHORITIES,
              IDENTITY,
              PASSWORD,
              REVOCATIONS,
              INSECURE,
              ANY_CERTIFICATE,
              ANY_NAME,
              OLD_ANY_NAME,
              NO_ONLINE_CHECK.getFirst(),
              NO_ONLINE_CHECK.getLast())
          .stream()
          .collect(Collectors.toMap(name -> name.toLowerCase(Locale.ROOT), name -> name));

  /** Maps option names of other drivers to the names that Millrace supports. */
  private static final Map<String, String> NAMES_IN_OTHER_DRIVERS =
      Map.of(
          "ssl_ca_certs", AUTHORITIES,
          "sslca", AUTHORITIES,
          "sslcafile", AUTHORITIES,
          "sslcertificateauthorityfile", AUTHORITIES,
          "ssl_certfile", IDENTITY,
          "sslpemkeyfile", IDENTITY,
          "sslclientcertificatekeyfile", IDENTITY,
          "tlscertificatefile", IDENTITY,
          "ssl_cert_reqs", ANY_CERTIFICATE + "=true");

  private static final Set<String> TRUE = Set.of("true", "yes", "1", "t", "y");
  private static final Set<String> FALSE = Set.of("false", "no", "0", "f", "n", "-1");

  private final UriOptions options;
  private final List<Problem> problems = new ArrayList<>();
  private final Optional<Boolean> enabled;
  private final Trust trust;
  private final Optional<Identity> identity;
  private final boolean anyName;

  TlsOptions(UriOptions options) {
    this.options = options;
    options.all().stream()
        .filter(option -> covers(option.name()) && !KNOWN.containsKey(option.key()))
        .forEach(this::unknown);
    boolean anyCertificate = flag(ANY_CERTIFICATE).orElse(false);
    boolean insecure = flag(INSECURE).orElse(false) || anyCertificate;
    this.anyName = flag(ANY_NAME).or(() -> flag(OLD_ANY_NAME)).orElse(false) || insecure;
    Trust authorities = authorities();
    this.trust = insecure ? new Trust.Anyone() : authorities;
    this.identity = identity();
    boolean hasFiles = identity.isPresent() || authorities instanceof Trust.Authorities;
    this.enabled = enabled(hasFiles).or(() -> Optional.of(true).filter(on -> anyCertificate));
    for (String name : NO_ONLINE_CHECK) {
      if (!flag(name).orElse(true)) {
        problem(
            "`%s=false`, but Millrace asks no authority whether a certificate is revoked"
                .formatted(name),
            "`%s` with a revocation list, or no such option".formatted(REVOCATIONS));
      }
    }
  }

  /** Whether an option is about TLS, known or not. */
  static boolean covers(String name) {
    return name.matches("(?i)(tls|ssl).*");
  }

  List<Problem> problems() {
    return List.copyOf(problems);
  }

  /** Whether TLS is on; empty if the URI leaves that to the default of its scheme. */
  Optional<Boolean> enabled() {
    return enabled;
  }

  void applyTo(SslSettings.Builder settings) {
    settings.invalidHostNameAllowed(anyName).context(TlsContexts.reportingRejections(context()));
  }

  private SSLContext context() {
    try {
      // Without custom trust or a client certificate, use Java's default context, so that the key
      // store and trust store in the system properties javax.net.ssl.* apply.
      return trust instanceof Trust.OfJava && identity.isEmpty()
          ? SSLContext.getDefault()
          : TlsContexts.client(trust, identity);
    } catch (TlsFileException e) {
      throw e.failure("MongoDB (%s in the URI)".formatted(optionsWithFiles()));
    } catch (NoSuchAlgorithmException e) {
      throw TlsFileException.ofJavasStores(e).failure("MongoDB");
    }
  }

  private String optionsWithFiles() {
    return Stream.of(AUTHORITIES, REVOCATIONS, IDENTITY)
        .filter(name -> options.find(name).isPresent())
        .map("`%s`"::formatted)
        .collect(Collectors.joining(", "));
  }

  private Optional<Boolean> enabled(boolean hasFiles) {
    Optional<Boolean> tls = flag("tls");
    Optional<Boolean> ssl = flag("ssl");
    if (tls.isPresent() && ssl.isPresent() && !tls.equals(ssl)) {
      problem("`tls` and `ssl` with different values", "`tls` alone");
    }
    Optional<Boolean> stated = tls.or(() -> ssl);
    if (hasFiles && !stated.orElse(true)) {
      problem("files for TLS, although TLS is turned off", "`tls=true`, or no such files");
    }
    return hasFiles ? Optional.of(true) : stated;
  }

  private Trust authorities() {
    Optional<Path> file = file(AUTHORITIES);
    Optional<Path> revocations = file(REVOCATIONS);
    if (file.isEmpty() && revocations.isPresent()) {
      problem("`%s` without `%s`".formatted(REVOCATIONS, AUTHORITIES), "both");
    }
    return file.isEmpty() ? new Trust.OfJava() : new Trust.Authorities(file.get(), revocations);
  }

  private Optional<Identity> identity() {
    Optional<Path> file = file(IDENTITY);
    Optional<Secret> password = text(PASSWORD).filter(it -> !it.isEmpty()).map(Secret::new);
    if (file.isEmpty() && password.isPresent()) {
      problem("`%s` without `%s`".formatted(PASSWORD, IDENTITY), "both");
    }
    return file.map(both -> new Identity(both, both, password));
  }

  private void unknown(Option option) {
    problem(
        "the option `%s`, which Millrace does not know".formatted(option.name()),
        Optional.ofNullable(NAMES_IN_OTHER_DRIVERS.get(option.key()))
            .or(() -> Nearest.to(option.key(), KNOWN.keySet()).map(KNOWN::get))
            .map("`%s`"::formatted)
            .orElse("no such option: remove it"));
  }

  private Optional<Boolean> flag(String name) {
    Optional<String> value = text(name).map(it -> it.strip().toLowerCase(Locale.ROOT));
    if (value.isPresent() && !TRUE.contains(value.get()) && !FALSE.contains(value.get())) {
      problem("`%s` with a value that is neither true nor false".formatted(name), "true or false");
      return Optional.empty();
    }
    return value.map(TRUE::contains);
  }

  private Optional<Path> file(String name) {
    Optional<String> value = text(name);
    try {
      if (value.filter(String::isBlank).isEmpty()) {
        return value.map(Path::of);
      }
    } catch (InvalidPathException e) {
      // The code below reports an invalid path in the same way as an empty value.
    }
    problem("`%s` without the name of a file".formatted(name), "the path of a PEM file");
    return Optional.empty();
  }

  private Optional<String> text(String name) {
    try {
      return options.find(name).map(option -> URLDecoder.decode(option.encodedValue(), UTF_8));
    } catch (IllegalArgumentException e) {
      problem("`%s` with a %% that is not percent-encoded".formatted(name), "%25 in its place");
      return Optional.empty();
    }
  }

  private void problem(String found, String expected) {
    problems.add(new Problem(found, expected));
  }
}
