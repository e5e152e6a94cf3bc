package dev.millrace.targets.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Queries;
import dev.millrace.testing.Patience;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedFileTest {
  @TempDir Path folder;

  private Path file;
  private SqliteFile sink;
  private SharedFile store;

  @BeforeEach
  void open() {
    file = folder.resolve("shop.db");
    sink = SharedFile.openForSink(file, "shop");
    sink.prepare();
    execute(sink, "CREATE TABLE t (n)");
    execute(sink, "CREATE TEMP TABLE of_this_connection (n)");
    store = new SharedFile(file, "shop");
  }

  @AfterEach
  void close() {
    sink.close();
    store.close();
  }

  private static void execute(Database database, String sql) {
    database.write(
        "writing to",
        connection -> {
          Queries.execute(connection, sql);
          return true;
        });
  }

  private static boolean hasRows(Database database) {
    return database.read("reading", connection -> Queries.any(connection, "SELECT 1 FROM t"));
  }

  private static boolean usesConnectionOfSink(Database database) {
    return database.read(
        "reading", connection -> Queries.any(connection, "SELECT 1 FROM sqlite_temp_schema"));
  }

  @Test
  void usesTheConnectionOfItsOwnPipelineAlone() {
    assertThat(usesConnectionOfSink(store)).isTrue();
    try (SharedFile other = new SharedFile(file, "other")) {
      assertThat(usesConnectionOfSink(other)).isFalse();
    }
  }

  @Test
  void readsWhatIsCommittedWhileTheSinkIsInALongTransaction() {
    boolean sawUncommitted =
        sink.write(
            "writing to",
            connection -> {
              Queries.execute(connection, "INSERT INTO t VALUES (1)");
              return CompletableFuture.supplyAsync(() -> hasRows(store))
                  .orTimeout(Patience.SECONDS, TimeUnit.SECONDS)
                  .join();
            });
    assertThat(sawUncommitted).isFalse();
    assertThat(hasRows(store)).isTrue();
    assertThat(usesConnectionOfSink(store)).isTrue();
  }

  @Test
  void outlivesTheSink() {
    execute(store, "INSERT INTO t VALUES (1)");
    sink.close();
    assertThat(hasRows(store)).isTrue();
    execute(store, "DELETE FROM t");
    assertThat(hasRows(store)).isFalse();
  }

  @Test
  void readsAgainIfTheSinkIsClosedMeanwhile() {
    execute(sink, "INSERT INTO t VALUES (1)");
    boolean found =
        store.read(
            "reading",
            connection -> {
              sink.close();
              return Queries.any(connection, "SELECT 1 FROM t");
            });
    assertThat(found).isTrue();
  }

  @Test
  void findsNoTransactionOpenAfterTheSinkRanOutOfMemory() {
    assertThatThrownBy(() ->
            sink.write(
                "writing to",
                connection -> {
                  Queries.execute(connection, "INSERT INTO t VALUES (1)");
                  throw new OutOfMemoryError("as a test");
                }))
        .isInstanceOf(OutOfMemoryError.class);
    assertThat(hasRows(store)).isFalse();
  }

  @Test
  void leavesTheSinkOpenWhenItIsClosed() {
    execute(store, "INSERT INTO t VALUES (1)");
    store.close();
    assertThat(hasRows(sink)).isTrue();
    assertThatThrownBy(() -> hasRows(store))
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.Transient.class));
  }
}
