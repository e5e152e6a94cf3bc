package dev.millrace.targets.mongodb;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A proxy for MongoDB that holds one command until the test releases it. The server's fail point
 * can only hold it for a fixed time. It also records the commands.
 */
final class HeldCommand implements AutoCloseable {
  /** In an OP_MSG, after its length: header, flags, section kind, document length, field type. */
  private static final int NAME_AT = 12 + 4 + 1 + 4 + 1;

  private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final AtomicInteger toPass = new AtomicInteger(Integer.MAX_VALUE);
  private final Queue<String> passed = new ConcurrentLinkedQueue<>();
  private final String command;

  HeldCommand(int serverPort, String command) throws IOException {
    this.command = command;
    untilClosed(
        listener,
        () -> {
          while (true) {
            Socket client = listener.accept();
            Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
            untilClosed(server, () -> forward(client.getInputStream(), server));
            untilClosed(client, () -> server.getInputStream().transferTo(client.getOutputStream()));
          }
        });
  }

  String uri() {
    return "mongodb://127.0.0.1:%d/?directConnection=true".formatted(listener.getLocalPort());
  }

  /** Lets this many commands of its name pass, and holds the next one. */
  void holdAfter(int passing) {
    toPass.set(passing);
  }

  boolean hasArrived() {
    return toPass.get() < 0;
  }

  /** Returns the names of the commands since the last call, without those of the monitors. */
  List<String> takeNames() {
    List<String> names = new ArrayList<>();
    for (String name = passed.poll(); name != null; name = passed.poll()) {
      names.add(name);
    }
    return names;
  }

  void release() {
    released.complete(null);
  }

  private void forward(InputStream client, Socket server) throws IOException {
    server.setTcpNoDelay(true);
    for (byte[] length = client.readNBytes(4); length.length == 4; length = client.readNBytes(4)) {
      byte[] rest =
          client.readNBytes(ByteBuffer.wrap(length).order(ByteOrder.LITTLE_ENDIAN).getInt() - 4);
      String message = new String(rest, StandardCharsets.ISO_8859_1);
      String name = message.substring(NAME_AT, message.indexOf('\0', NAME_AT));
      // A handshake is no OP_MSG, and its database's name begins earlier.
      if (!message.startsWith("admin.$cmd", 16)
          && !name.equalsIgnoreCase("isMaster")
          && !name.equals("hello")) {
        passed.add(name);
      }
      if (name.equals(command) && toPass.getAndDecrement() == 0) {
        released.join();
      }
      server.getOutputStream().write(length);
      server.getOutputStream().write(rest);
    }
  }

  private interface Transfer {
    void run() throws IOException;
  }

  private static void untilClosed(Closeable socket, Transfer transfer) {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try (socket) {
            transfer.run();
          } catch (IOException e) {
            // Either side has closed its connection.
          }
        });
  }

  @Override
  public void close() throws IOException {
    release();
    listener.close();
  }
}
