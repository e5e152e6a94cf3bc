package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.millrace.lab.Lab;
import dev.millrace.lab.Poll;
import dev.millrace.lab.Ports;
import dev.millrace.lab.ServerProcess;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Parcel;
import dev.millrace.sink.Sink;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.Changes;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;

/** Through PgBouncer, which gives each transaction any session; where Debian's package is. */
@NeedsServers
@SystemTest
class PostgresPoolerTest {
  private static final Path PROGRAM = Path.of("/usr/sbin/pgbouncer");
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Namespace ITEMS = new Namespace("shop", "items");
  private static final Term TERM = new Term(1);

  private final Changes source = new Changes();

  @Test
  void writesThroughAPoolerThatSharesSessions() throws IOException {
    assumeTrue(Files.isExecutable(PROGRAM), "no PgBouncer here");
    Path folder = ServerProcess.scratchFolder("pgbouncer");
    int port = Ports.free();
    Path file = folder.resolve("pgbouncer.ini");
    Files.writeString(
        file,
        """
        [databases]
        postgres = host=127.0.0.1 port=%d dbname=postgres user=postgres
        [pgbouncer]
        listen_addr = 127.0.0.1
        listen_port = %d
        auth_type = any
        pool_mode = transaction
        unix_socket_dir =
        """
            .formatted(Lab.postgres().port(), port));
    List<String> command =
        Stream.concat(asUser().stream(), Stream.of(PROGRAM.toString(), file.toString())).toList();
    ServerProcess pooler = ServerProcess.start(command, Map.of(), folder.resolve("output"), folder);
    try {
      Poll.until(Patience.LIMIT, () -> answers(port), IllegalStateException::new);
      PostgresTarget config =
          new PostgresTarget(
              new Secret("postgresql://postgres@127.0.0.1:%d/postgres".formatted(port)),
              Optional.empty(),
              Lab.freshName("pooled"),
              TableOptions.USUAL);
      writeWithTwo(config);
      try (PostgresPing ping = new PostgresPing(config, 5)) {
        for (int i = 0; i < 10; i++) {
          await().until(ping::answers);
        }
      }
    } finally {
      pooler.kill();
    }
  }

  /** Their sessions are mixed up, and each statement runs often enough to be prepared. */
  private void writeWithTwo(PostgresTarget config) {
    try (Sink one = config.open("one");
        Sink two = config.open("two")) {
      one.fence(TERM, Optional.empty());
      two.fence(TERM, Optional.empty());
      for (int i = 0; i < 20; i++) {
        for (Sink sink : List.of(one, two)) {
          Parcel parcel = sink.newParcel();
          parcel.add(source.insert(ORDERS, new BsonDocument("_id", new BsonInt32(i))));
          parcel.add(source.insert(ITEMS, new BsonDocument("_id", new BsonInt32(i))));
          Checkpoint through = source.checkpoint(TERM).with(CopyState.NEW);
          parcel.send(through).await();
        }
      }
      assertThat(one.collections()).containsExactlyInAnyOrder(ORDERS, ITEMS);
    }
  }

  private static List<String> asUser() {
    return System.getProperty("user.name").equals("root")
        ? List.of("unshare", "-U", "-i")
        : List.of();
  }

  private static boolean answers(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }
}
