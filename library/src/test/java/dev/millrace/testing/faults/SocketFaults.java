package dev.millrace.testing.faults;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.IntFunction;

/** A loopback proxy in front of a server with a binary protocol, which fails chosen requests. */
public final class SocketFaults implements AutoCloseable {
  private final int serverPort;
  private final Function<String, Optional<Fault>> faults;
  private final IntFunction<Protocol> protocols;
  private final ServerSocket listener;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  /**
   * One frame of the protocol.
   *
   * @param id the same in a request and its answer; empty if the frame is neither
   */
  public record Frame(String id, ByteBuffer bytes) {}

  /** What is particular to one kind of server. One thread reads requests, and another answers. */
  public interface Protocol {
    Frame readRequest(DataInputStream client) throws IOException;

    Frame readAnswer(DataInputStream server) throws IOException;

    /** The words for {@link FaultTrigger#next}; empty for a frame that always passes. */
    Optional<String> describe(Frame request);

    ByteBuffer refuse(Frame request, String error);

    /** Whether the server answers each request of a connection before it reads the next. */
    boolean takesTurns();
  }

  /**
   * @param faults as {@link FaultTrigger#next}
   * @param protocols creates the protocol of each connection, given the port of the proxy
   */
  public SocketFaults(
      int serverPort, Function<String, Optional<Fault>> faults, IntFunction<Protocol> protocols)
      throws IOException {
    this.serverPort = serverPort;
    this.faults = faults;
    this.protocols = protocols;
    this.listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    threads.execute(this::accept);
  }

  /** As {@code host:port}. */
  public String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  private void accept() {
    try (listener) {
      while (true) {
        Link link =
            new Link(listener.accept(), new Socket(InetAddress.getLoopbackAddress(), serverPort));
        threads.execute(link::passRequests);
        threads.execute(link::passAnswers);
      }
    } catch (IOException | RejectedExecutionException e) {
      // The proxy was closed.
    }
  }

  private final class Link {
    private final Socket client;
    private final Socket server;
    private final Protocol protocol = protocols.apply(listener.getLocalPort());
    private final Semaphore answered = new Semaphore(0);

    /** What the client gets instead of an answer, by id. Empty ends the connection. */
    private final Map<String, Optional<ByteBuffer>> substitutes = new ConcurrentHashMap<>();

    Link(Socket client, Socket server) throws IOException {
      this.client = client;
      this.server = server;
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
    }

    void passRequests() {
      try (client;
          server) {
        DataInputStream in = input(client);
        while (true) {
          Frame request = protocol.readRequest(in);
          switch (protocol.describe(request).flatMap(faults).orElse(null)) {
            case null -> forward(request);
            case Fault.Refused(String error) -> answer(protocol.refuse(request, error));
            case Fault.AnswerReplaced(String error) -> {
              substitutes.put(request.id(), Optional.of(protocol.refuse(request, error)));
              forward(request);
            }
            case Fault.AnswerLost() -> {
              substitutes.put(request.id(), Optional.empty());
              forward(request);
            }
            case Fault.Hangs() -> in.transferTo(OutputStream.nullOutputStream());
          }
        }
      } catch (IOException | InterruptedException e) {
        // One side has ended the connection, or the proxy was closed.
      }
    }

    private void forward(Frame request) throws IOException, InterruptedException {
      write(server, request.bytes());
      if (protocol.takesTurns() && !request.id().isEmpty()) {
        answered.acquire();
      }
    }

    void passAnswers() {
      try (client;
          server) {
        DataInputStream in = input(server);
        while (true) {
          Frame frame = protocol.readAnswer(in);
          answer(
              substitutes
                  .getOrDefault(frame.id(), Optional.of(frame.bytes()))
                  .orElseThrow(EOFException::new));
          answered.release();
        }
      } catch (IOException e) {
        answered.release();
      }
    }

    private synchronized void answer(ByteBuffer bytes) throws IOException {
      write(client, bytes);
    }
  }

  private static DataInputStream input(Socket socket) throws IOException {
    return new DataInputStream(new BufferedInputStream(socket.getInputStream()));
  }

  private static void write(Socket socket, ByteBuffer frame) throws IOException {
    byte[] bytes = new byte[frame.limit()];
    frame.get(0, bytes);
    socket.getOutputStream().write(bytes);
  }

  /** An interrupt closes the socket that a virtual thread waits for. */
  @Override
  public void close() {
    threads.shutdownNow();
  }
}
