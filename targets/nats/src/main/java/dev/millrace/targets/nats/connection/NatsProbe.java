package dev.millrace.targets.nats.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.net.TlsHello;
import dev.millrace.model.Probe;
import dev.millrace.settings.Secret;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Checks whether any server of the cluster sends its {@code INFO} greeting or, on a WebSocket port,
 * answers an HTTP request or the start of a TLS handshake. Connecting is not enough, because the
 * operating system still accepts connections for a frozen server.
 */
public final class NatsProbe implements Probe {
  private final List<Secret> servers;

  public NatsProbe(List<Secret> servers) {
    this.servers = List.copyOf(servers);
  }

  @Override
  public boolean answers() {
    return !answering(new ServerOrder(servers).servers()).isEmpty();
  }

  /** Asks all servers at once, so that unreachable ones cost only one timeout together. */
  static List<ServerAddress> answering(List<ServerAddress> servers) {
    List<CompletableFuture<Optional<ServerAddress>>> answers =
        servers.stream()
            .map(it ->
                CompletableFuture.supplyAsync(
                    () -> Optional.of(it).filter(NatsProbe::responds),
                    work -> Thread.startVirtualThread(LogContext.inherited(work))))
            .toList();
    return answers.stream().flatMap(it -> it.join().stream()).toList();
  }

  private static boolean responds(ServerAddress server) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(server.host(), server.port()), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      return switch (server.scheme()) {
        case "wss" -> {
          TlsHello.exchange(socket, server.host());
          yield true;
        }
        case "ws" -> {
          socket.getOutputStream().write("OPTIONS * HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
          yield receives(socket, "HTTP");
        }
        default -> receives(socket, "INFO");
      };
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean receives(Socket socket, String prefix) throws IOException {
    return Arrays.equals(
        socket.getInputStream().readNBytes(prefix.length()), prefix.getBytes(US_ASCII));
  }
}
