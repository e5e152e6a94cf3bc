package dev.millrace.targets.postgres.connection;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketOption;
import java.sql.Connection;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.SocketFactory;
import jdk.net.ExtendedSocketOptions;

/**
 * Creates sockets with TCP keepalive. They detect a lost peer, as after the failover of a load
 * balancer, within {@code IDLE + COUNT * INTERVAL} seconds. The usual two hours are too long for a
 * batch that waits for an answer. A server that is only slow keeps its connection. The driver
 * instantiates this class by its name.
 */
public final class KeepAliveSockets extends SocketFactory {
  private static final int IDLE_SECONDS = 30;
  private static final int INTERVAL_SECONDS = 10;
  private static final int COUNT = 3;

  /** Inheritable, because the driver connects on a new thread if the URL has a login timeout. */
  private static final ThreadLocal<Consumer<DrainingSocket>> OBSERVER =
      new InheritableThreadLocal<>();

  /**
   * Runs {@code connect}, and passes each socket that the driver creates meanwhile to {@code
   * observer}. The driver's API gives no access to its sockets.
   */
  static Connection observing(Consumer<DrainingSocket> observer, Supplier<Connection> connect) {
    OBSERVER.set(observer);
    try {
      return connect.get();
    } finally {
      OBSERVER.remove();
    }
  }

  @Override
  public Socket createSocket() throws IOException {
    DrainingSocket socket = new DrainingSocket();
    Optional.ofNullable(OBSERVER.get()).ifPresent(it -> it.accept(socket));
    socket.setKeepAlive(true);
    set(socket, ExtendedSocketOptions.TCP_KEEPIDLE, IDLE_SECONDS);
    set(socket, ExtendedSocketOptions.TCP_KEEPINTERVAL, INTERVAL_SECONDS);
    set(socket, ExtendedSocketOptions.TCP_KEEPCOUNT, COUNT);
    return socket;
  }

  /** Sets the option if the operating system supports it. */
  private static void set(Socket socket, SocketOption<Integer> option, int value)
      throws IOException {
    if (socket.supportedOptions().contains(option)) {
      socket.setOption(option, value);
    }
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return connected(new InetSocketAddress(host, port));
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return connected(new InetSocketAddress(host, port));
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress from, int fromPort)
      throws IOException {
    return createSocket(host, port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress from, int fromPort)
      throws IOException {
    return createSocket(host, port);
  }

  private Socket connected(InetSocketAddress address) throws IOException {
    Socket socket = createSocket();
    socket.connect(address);
    return socket;
  }
}
