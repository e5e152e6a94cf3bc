package dev.millrace.config;

import dev.millrace.settings.Secret;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The settings of the HTTP server.
 *
 * @param host the address to listen on; {@code 0.0.0.0} for all interfaces
 * @param port 0 takes a free one
 * @param token the bearer token for requests that change something or read from documents; without
 *     one, the instance generates its own
 * @param tls empty for HTTP without encryption
 * @param tokenFile the file that the token was read from
 */
public record HttpConfig(
    String host,
    int port,
    Optional<Secret> token,
    Optional<HttpsConfig> tls,
    Optional<Path> tokenFile) {
  public static final String LOOPBACK = "127.0.0.1";
  public static final String ALL_INTERFACES = "0.0.0.0";
  public static final int DEFAULT_PORT = 3000;

  static final String TOKEN_VARIABLE = "HTTP_TOKEN";

  public HttpConfig(String host, int port, Optional<Secret> token, Optional<HttpsConfig> tls) {
    this(host, port, token, tls, Optional.empty());
  }

  /** Creates the settings of a server without TLS. */
  public HttpConfig(String host, int port, Optional<Secret> token) {
    this(host, port, token, Optional.empty());
  }

  /** Creates the settings of a read-only server. */
  public HttpConfig(String host, int port) {
    this(host, port, Optional.empty(), Optional.empty());
  }

  /** Supplies the token for each request, so that a rotated file takes effect at once. */
  public Supplier<Optional<Secret>> currentToken() {
    return tokenFile.isPresent() ? new TokenFile(tokenFile.get(), token) : () -> token;
  }

  /** The settings that only a restart can change. */
  public HttpConfig fixedAtStart() {
    return tokenFile.isEmpty()
        ? this
        : new HttpConfig(host, port, Optional.empty(), tls, tokenFile);
  }
}
