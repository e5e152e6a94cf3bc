package dev.millrace.targets.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.testing.faults.Fault;
import dev.millrace.testing.faults.FaultTrigger;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/**
 * A loopback proxy in front of PostgreSQL, which fails requests as a trigger decides. A request is
 * all that the client sends before it waits for an answer. The proxy knows neither TLS nor COPY.
 */
final class WireFaults implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final int serverPort;
  private final FaultTrigger trigger;
  private final ServerSocket listener = new ServerSocket(0, 0, LOOPBACK);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  WireFaults(int serverPort, FaultTrigger trigger) throws IOException {
    this.serverPort = serverPort;
    this.trigger = trigger;
    threads.execute(this::accept);
  }

  String url() {
    return "postgresql://postgres@127.0.0.1:%d/postgres?sslmode=disable&gssEncMode=disable"
        .formatted(listener.getLocalPort());
  }

  private void accept() {
    try (Socket client = listener.accept();
        Socket server = new Socket(LOOPBACK, serverPort)) {
      threads.execute(this::accept);
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
      new Session(client, server).relay();
    } catch (IOException | InterruptedException | RejectedExecutionException e) {
      // One side or the proxy was closed, and so is the session.
    }
  }

  private final class Session {
    private final Socket client;
    private final Socket server;
    private final DataInputStream requests;
    private final DataInputStream answers;

    /** The texts of prepared statements, by their names. */
    private final Map<String, String> prepared = new HashMap<>();

    private String lastStatement = "";

    Session(Socket client, Socket server) throws IOException {
      this.client = client;
      this.server = server;
      this.requests = new DataInputStream(new BufferedInputStream(client.getInputStream()));
      this.answers = new DataInputStream(new BufferedInputStream(server.getInputStream()));
    }

    void relay() throws IOException, InterruptedException {
      // The first message has no type.
      int length = requests.readInt();
      reply(
          ask(
              ByteBuffer.allocate(length)
                  .putInt(length)
                  .put(requests.readNBytes(length - 4))
                  .array()));
      while (true) {
        byte[] request = readUntil("QS", requests);
        switch (trigger.next(lastStatement.strip().split("\\s", 2)[0]).orElse(null)) {
          case null -> reply(ask(request));
          case Fault.Refused(String state) -> reply(ask(raising(state)));
          case Fault.AnswerReplaced(String state) -> {
            ask(request);
            reply(ask(raising(state)));
          }
          case Fault.AnswerLost() -> {
            ask(request);
            return;
          }
          // The server's session keeps its locks, also after the client has left.
          case Fault.Hangs() -> new CountDownLatch(1).await();
        }
      }
    }

    private byte[] ask(byte[] request) throws IOException {
      server.getOutputStream().write(request);
      return readUntil("Z", answers);
    }

    private void reply(byte[] answer) throws IOException {
      client.getOutputStream().write(answer);
    }

    private byte[] readUntil(String lastTypes, DataInputStream in) throws IOException {
      ByteArrayOutputStream messages = new ByteArrayOutputStream();
      int type;
      do {
        type = in.readUnsignedByte();
        byte[] body = in.readNBytes(in.readInt() - 4);
        noteStatement(type, new String(body, UTF_8).split("\0", 3));
        messages.writeBytes(message(type, body));
      } while (lastTypes.indexOf(type) < 0);
      return messages.toByteArray();
    }

    /** Only clients send Parse, Bind and Query. */
    private void noteStatement(int type, String[] fields) {
      switch (type) {
        case 'P' -> prepared.put(fields[0], fields[1]);
        case 'B' -> lastStatement = prepared.get(fields[1]);
        case 'Q' -> lastStatement = fields[0];
        default -> {}
      }
    }
  }

  /** The server raises the error itself, so that its transaction fails too. */
  private static byte[] raising(String state) {
    return message(
        'Q', "DO $$ BEGIN RAISE SQLSTATE '%s'; END $$\0".formatted(state).getBytes(UTF_8));
  }

  private static byte[] message(int type, byte[] body) {
    return ByteBuffer.allocate(body.length + 5)
        .put((byte) type)
        .putInt(body.length + 4)
        .put(body)
        .array();
  }

  /** An interrupt closes the socket on which a virtual thread waits. */
  @Override
  public void close() {
    threads.shutdownNow();
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
