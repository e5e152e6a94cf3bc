package dev.millrace.targets.nats;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.settings.Secret;
import dev.millrace.targets.nats.connection.ServerAddress;
import dev.millrace.tls.Identity;
import dev.millrace.tls.TlsContexts;
import dev.millrace.tls.TlsFileException;
import dev.millrace.tls.Trust;
import io.nats.client.AuthHandler;
import io.nats.client.NKey;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** Converts a target's login and TLS settings to options of the NATS client. */
final class NatsSecurity {
  /** Matches the names that SNI allows: no IP address, no underscore, and no dot at the end. */
  private static final Pattern HOST_NAME =
      Pattern.compile("(?i)([a-z0-9-]{1,63}\\.)*[a-z][a-z0-9-]{0,62}");

  private NatsSecurity() {}

  /**
   * Reads the credential and PEM files on each call, so that a new connection uses renewed ones.
   */
  static Options.Builder options(NatsTarget config, ServerAddress server, boolean isTlsRequired) {
    Options.Builder builder = new Options.Builder();
    logIn(builder, config.login());
    if (server.isPlainWebSocket()) {
      if (config.tls().isPresent()) {
        throw Failure.fatal(
            "MR-NATS-URL",
            "`sink.tls` is set, but a URL with ws:// has no TLS: write wss://, or remove `sink.tls`");
      }
    } else if (isTlsRequired || config.tls().isPresent() || isTls(config.servers())) {
      builder.sslContext(requestingName(context(config), server.name()));
    }
    return builder;
  }

  /** Returns a TLS context that verifies the host name. */
  private static SSLContext context(NatsTarget config) {
    Optional<Path> certificate = config.tls().flatMap(NatsTls::certificate);
    Optional<Path> key = config.tls().flatMap(NatsTls::key);
    if (certificate.isPresent() != key.isPresent()) {
      throw unusable("the certificate and its key must both be set", null);
    }
    try {
      return TlsContexts.checkingNames(
          TlsContexts.client(
              Trust.of(config.tls().flatMap(NatsTls::ca)),
              certificate.map(file -> new Identity(file, key.orElseThrow()))));
    } catch (TlsFileException e) {
      throw e.isMismatch() ? e.failure("NATS") : unusable(String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Asks for this host name in the handshake (SNI), so that Java accepts a certificate for it too.
   * Java would otherwise know only the IP address, which Millrace has looked up or the cluster has
   * announced.
   */
  private static SSLContext requestingName(SSLContext context, String name) {
    if (!HOST_NAME.matcher(name).matches()) {
      return context;
    }
    return TlsContexts.withSockets(
        context,
        socket -> {
          SSLParameters parameters = socket.getSSLParameters();
          parameters.setServerNames(List.of(new SNIHostName(name)));
          socket.setSSLParameters(parameters);
          return socket;
        });
  }

  private static MillraceException unusable(String reason, @Nullable Throwable cause) {
    return Failure.fatal("MR-NATS-TLS", "cannot use the TLS files for NATS: " + reason, cause);
  }

  private static boolean isTls(List<Secret> servers) {
    return servers.stream().anyMatch(server -> server.reveal().startsWith("tls://"));
  }

  private static void logIn(Options.Builder builder, NatsLogin login) {
    switch (login) {
      case NatsLogin.None none -> {}
      case NatsLogin.UserPassword it ->
          builder.userInfo(it.user().toCharArray(), it.password().reveal().toCharArray());
      case NatsLogin.Token it -> builder.token(it.token().reveal().toCharArray());
      case NatsLogin.Credentials it -> builder.authHandler(Nats.staticCredentials(read(it.file())));
      case NatsLogin.NKey it -> builder.authHandler(nkey(it.seedFile()));
    }
  }

  private static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw Failure.fatal(
          "MR-NATS-CREDENTIALS", "cannot read the NATS credentials file %s".formatted(file), e);
    }
  }

  /** Reads the NKey seed: the line that begins with S. Other lines are comments or delimiters. */
  private static AuthHandler nkey(Path file) {
    Optional<String> seed =
        new String(read(file), StandardCharsets.UTF_8)
            .lines()
            .map(String::strip)
            .filter(line -> line.startsWith("S"))
            .findFirst();
    NKey key;
    try {
      key = NKey.fromSeed(seed.orElse("").toCharArray());
    } catch (RuntimeException e) {
      throw Failure.fatal(
          "MR-NATS-CREDENTIALS",
          "%s contains no NKey seed: expected a line that starts with SU".formatted(file));
    }
    return new SeedLogin(key);
  }

  private record SeedLogin(NKey key) implements AuthHandler {
    @Override
    public byte[] sign(byte[] nonce) {
      try {
        return key.sign(nonce);
      } catch (GeneralSecurityException | IOException e) {
        throw new IllegalStateException("signing failed", e);
      }
    }

    @Override
    public char[] getID() {
      try {
        return key.getPublicKey();
      } catch (GeneralSecurityException | IOException e) {
        throw new IllegalStateException("no public key", e);
      }
    }

    @Override
    @SuppressWarnings("NullAway") // the library expects null if there is no JWT
    public char[] getJWT() {
      return null;
    }

    @Override
    public String toString() {
      return "SeedLogin";
    }
  }
}
