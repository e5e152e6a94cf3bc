package dev.millrace.targets.postgres;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.millrace.lab.Lab;
import dev.millrace.lab.OrdinaryUser;
import dev.millrace.lab.Poll;
import dev.millrace.lab.Ports;
import dev.millrace.lab.ServerProcess;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** PgBouncer in front of the shared server. Without Debian's package, the test is skipped. */
record PgBouncer(ServerProcess process, int port) implements AutoCloseable {
  private static final Path PROGRAM = Path.of("/usr/sbin/pgbouncer");

  static PgBouncer start(String mode, int poolSize) throws IOException {
    return start(mode, poolSize, "postgres");
  }

  /** The server sees each client as this user. */
  static PgBouncer start(String mode, int poolSize, String user) throws IOException {
    assumeTrue(Files.isExecutable(PROGRAM), "no PgBouncer here");
    Path folder = ServerProcess.scratchFolder("pgbouncer");
    int port = Ports.free();
    Path file = folder.resolve("pgbouncer.ini");
    Files.writeString(
        file,
        """
        [databases]
        postgres = host=127.0.0.1 port=%d dbname=postgres user=%s
        [pgbouncer]
        listen_addr = 127.0.0.1
        listen_port = %d
        auth_type = any
        pool_mode = %s
        default_pool_size = %d
        unix_socket_dir =
        """
            .formatted(Lab.postgres().port(), user, port, mode, poolSize));
    List<String> command =
        Stream.concat(
                OrdinaryUser.prefix("PgBouncer").stream(),
                Stream.of(PROGRAM.toString(), file.toString()))
            .toList();
    ServerProcess pooler = ServerProcess.start(command, Map.of(), folder.resolve("output"), folder);
    try {
      Poll.until(Patience.LIMIT, () -> answers(port), IllegalStateException::new);
      return new PgBouncer(pooler, port);
    } catch (RuntimeException e) {
      pooler.kill();
      throw e;
    }
  }

  @Override
  public void close() {
    process.kill();
  }

  private static boolean answers(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }
}
