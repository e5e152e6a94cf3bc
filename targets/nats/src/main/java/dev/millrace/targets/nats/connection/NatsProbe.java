package dev.millrace.targets.nats.connection;

import dev.millrace.internal.net.TlsHello;
import dev.millrace.model.Probe;
import dev.millrace.settings.Secret;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Checks whether any server of the cluster sends its {@code INFO} greeting or, on a WebSocket port,
 * answers an HTTP request or the start of a TLS handshake. Connecting is not enough, because the
 * operating system still accepts connections for a frozen server.
 */
public final class NatsProbe implements Probe {
  private static final int DEFAULT_PORT = 4222;

  private final List<Secret> servers;

  public NatsProbe(List<Secret> servers) {
    this.servers = List.copyOf(servers);
  }

  @Override
  public boolean answers() {
    return servers.stream().anyMatch(server -> responds(server.reveal()));
  }

  private static boolean responds(String server) {
    URI uri = URI.create(server.contains("://") ? server : "nats://" + server);
    int port = uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort();
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(uri.getHost(), port), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      return switch (uri.getScheme()) {
        case "wss" -> {
          TlsHello.exchange(socket, uri.getHost());
          yield true;
        }
        case "ws" -> {
          socket.getOutputStream().write(ascii("OPTIONS * HTTP/1.0\r\n\r\n"));
          yield receives(socket, "HTTP");
        }
        default -> receives(socket, "INFO");
      };
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean receives(Socket socket, String prefix) throws IOException {
    return Arrays.equals(socket.getInputStream().readNBytes(prefix.length()), ascii(prefix));
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
