package dev.millrace.targets.nats.connection;

import dev.millrace.model.Failure;
import dev.millrace.settings.AddressParts;
import dev.millrace.settings.Passwords;
import dev.millrace.settings.Secret;
import io.nats.client.ErrorListener;
import io.nats.client.Options;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Builds the options of the NATS client: servers, timeouts, and no automatic reconnect. */
final class NatsOptions {
  /** For TCP, TLS and the login together. The first handshake of a busy JVM takes seconds. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration PING_INTERVAL = Duration.ofSeconds(10);

  private NatsOptions() {}

  static Options of(
      Options.Builder builder,
      String url,
      String name,
      ErrorListener listener,
      LinkTraffic traffic) {
    builder
        // ServerOrder chooses the server.
        .ignoreDiscoveredServers()
        .connectionName(name)
        .connectionTimeout(CONNECT_TIMEOUT)
        // A reconnect could reorder messages in flight. The pipeline restarts instead.
        .noReconnect()
        .reconnectBufferSize(0)
        .pingInterval(PING_INTERVAL)
        // Millrace encodes each token of a subject, so validation is unnecessary.
        .subjectValidationType(Options.SubjectValidationType.None)
        .statisticsCollector(traffic)
        .errorListener(listener);
    try {
      return builder.servers(new String[] {url}).build();
    } catch (IllegalArgumentException | IllegalStateException e) {
      // Omit the cause, which may quote the URL with its password.
      throw Failure.fatal(
          "MR-NATS-URL",
          "invalid NATS URL %s: expected nats://host:4222 or tls://host:4222"
              .formatted(Passwords.hidden(url)));
    }
  }

  /** Returns the server URLs without logins and options, for messages. */
  static String where(List<Secret> servers) {
    return servers.stream()
        .map(server -> new AddressParts(server.reveal()).place())
        .collect(Collectors.joining(", "));
  }
}
