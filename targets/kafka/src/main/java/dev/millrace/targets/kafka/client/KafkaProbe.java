package dev.millrace.targets.kafka.client;

import dev.millrace.internal.net.ConnectionProblem;
import dev.millrace.internal.net.TlsHello;
import dev.millrace.model.Probe;
import dev.millrace.settings.Secret;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Checks whether any broker answers {@code ApiVersions}, or the start of a TLS handshake. Neither
 * needs a login. Connecting is not enough, because the operating system accepts connections even
 * for a frozen broker.
 */
public final class KafkaProbe implements Probe {
  private static final short API_VERSIONS = 18;
  private static final int CORRELATION_ID = 1;
  private static final int TLS_ALERT = 0x1503;

  static final ConnectionProblem.Server BROKER =
      new ConnectionProblem.Server("a Kafka broker", 9092, "`security.protocol` in `sink.kafka`");

  private final KafkaSettings config;

  public KafkaProbe(KafkaSettings config) {
    this.config = config;
  }

  @Override
  public boolean answers() {
    return problem().isEmpty();
  }

  /**
   * Returns why no broker answers, or empty if one does. A timeout takes precedence over other
   * problems, because that broker may only be slow.
   */
  Optional<ConnectionProblem> problem() {
    List<ConnectionProblem> problems = new ArrayList<>();
    for (String server : config.servers()) {
      try {
        requireAnswer(server);
        return Optional.empty();
      } catch (SocketTimeoutException e) {
        problems.addFirst(ConnectionProblem.SILENT);
      } catch (IOException e) {
        problems.add(ConnectionProblem.of(e).orElse(ConnectionProblem.CLOSED));
      }
    }
    return problems.stream().findFirst();
  }

  private void requireAnswer(String server) throws IOException {
    int colon = server.lastIndexOf(':');
    String host = server.substring(0, colon);
    int port = Integer.parseInt(server.substring(colon + 1));
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      if (usesTls()) {
        TlsHello.exchange(socket, host);
        return;
      }
      DataOutputStream out =
          new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
      // Length, API key, API version, correlation id, and a null client id.
      out.writeInt(10);
      out.writeShort(API_VERSIONS);
      out.writeShort(0);
      out.writeInt(CORRELATION_ID);
      out.writeShort(-1);
      out.flush();
      DataInputStream in = new DataInputStream(socket.getInputStream());
      if (in.readInt() >>> 16 == TLS_ALERT) {
        throw new EOFException("the server expects TLS");
      }
      if (in.readInt() != CORRELATION_ID) {
        throw new ProtocolException("not an answer of Kafka");
      }
    }
  }

  private boolean usesTls() {
    Secret protocol = config.properties().get("security.protocol");
    return protocol != null && protocol.reveal().toUpperCase(Locale.ROOT).endsWith("SSL");
  }
}
