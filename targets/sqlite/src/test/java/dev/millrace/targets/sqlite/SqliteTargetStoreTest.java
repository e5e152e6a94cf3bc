package dev.millrace.targets.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.ChangingCheckpoints;
import dev.millrace.testing.TargetStoreContractTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store in the file that the sink writes to. */
class SqliteTargetStoreTest extends TargetStoreContractTest {
  /** A changed collection has a row and an index entry, and a page may split. */
  static final long THREE_PAGES = 3 * 8_192;

  @TempDir Path folder;

  private Path file() {
    return folder.resolve("shop.db");
  }

  private static void execute(Path file, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file)) {
      Queries.execute(connection, sql);
    }
  }

  static long walBytes(Path file, Runnable work) throws Exception {
    execute(file, "PRAGMA wal_checkpoint(TRUNCATE)");
    work.run();
    return Files.size(Path.of(file + "-wal"));
  }

  @Override
  protected CheckpointStore openStore(String pipeline) {
    return new SqliteTarget(file(), TableOptions.USUAL)
        .parts()
        .positions()
        .orElseThrow()
        .open(pipeline);
  }

  @Override
  protected void writeNewerFormat(String pipeline) throws SQLException {
    execute(file(), "UPDATE millrace_state SET format = 10");
  }

  @Override
  protected boolean isAnythingThere() {
    return Files.exists(file());
  }

  @Override
  protected Sink openSink(String pipeline) {
    return new SqliteTarget(file(), TableOptions.USUAL).open(pipeline);
  }

  @Override
  protected ThrowingCallable backUp() throws Exception {
    execute(file(), "CREATE TABLE backup AS SELECT * FROM millrace_state");
    return () ->
        execute(file(), "UPDATE millrace_state SET checkpoint = (SELECT checkpoint FROM backup)");
  }

  @Override
  protected long bytesWrittenBy(String pipeline, Runnable work) throws Exception {
    return walBytes(file(), work);
  }

  @Override
  protected long allowedExtraBytes() {
    return THREE_PAGES;
  }

  @Test
  void continuesFromALargeCheckpointThatAnOlderVersionStoredWhole() throws SQLException {
    ChangingCheckpoints checkpoints =
        new ChangingCheckpoints(source, open().begin(OWNER).term(), 50);
    Checkpoint old = checkpoints.next().marked("place 7");
    execute(file(), "DROP TABLE IF EXISTS millrace_state_parts");
    execute(
        file(),
        "UPDATE millrace_state SET checkpoint = '%s'".formatted(old.toJson().replace("'", "''")));
    CheckpointStore store = open();
    assertThat(store.read().orElseThrow().checkpoint()).contains(old);

    Term term = store.begin(OWNER).term();
    store.save(old.in(term));
    assertThat(store.read().orElseThrow().checkpoint()).contains(old.in(term));

    Checkpoint next = writer().open(PIPELINE, store, term).apply(checkpoints.shuffled(49).in(term));
    assertThat(store.read().orElseThrow().checkpoint()).contains(next);
  }

  @Test
  void refusesAHeadWithoutItsParts() throws SQLException {
    CheckpointStore store = open();
    store.save(new ChangingCheckpoints(source, store.begin(OWNER).term(), 50).next());
    execute(file(), "DELETE FROM millrace_state_parts");
    assertThatThrownBy(store::read)
        .hasMessageContainingAll("MR-STATE-UNREADABLE", "millrace_state_parts");
  }
}
