package dev.millrace.refusals;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.supervisor.PipelineMetrics;
import dev.millrace.harness.Pipe;
import dev.millrace.harness.Scenario;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Hooks.Point;
import dev.millrace.testing.Moment;
import dev.millrace.testing.Origin;
import dev.millrace.testing.Patience;
import dev.millrace.testing.Repetition;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A person's change makes one table reject writes, and another one mends it. */
@GuardsData
class SuspendedCollectionTest extends Scenario {
  private void execute(Pipe pipe, String sql) throws Exception {
    boolean isFile = pipe.target == Pipe.Target.SQLITE;
    try (Connection connection =
            DriverManager.getConnection(
                isFile
                    ? "jdbc:sqlite:" + pipe.file() + "?busy_timeout=" + Patience.LIMIT.toMillis()
                    : Lab.postgres().url());
        Statement statement = connection.createStatement()) {
      if (!isFile) {
        statement.execute("SET search_path = \"%s\"".formatted(database));
      }
      statement.execute(sql);
    }
  }

  private void breakTable(Pipe pipe) throws Exception {
    execute(pipe, "ALTER TABLE a RENAME COLUMN document TO hidden");
  }

  private void mendTable(Pipe pipe) throws Exception {
    execute(pipe, "ALTER TABLE a RENAME COLUMN hidden TO document");
  }

  private static boolean isSuspended(CopyView view) {
    return view.suspended().stream().anyMatch(name -> name.collection().equals("a"));
  }

  @ParameterizedTest
  @EnumSource(names = {"SQLITE", "POSTGRES"})
  @DisplayName("one collection is suspended, the others continue, and it recovers by itself")
  @Repetition(except = "POSTGRES")
  void takesANewSnapshotWhenTheTableAcceptsWritesAgain(Pipe.Target target) throws Exception {
    Origin origin = origin().fill("a", 0, 30).fill("b", 0, 30);
    Pipe pipe = pipe(target);
    pipe.start().awaitCommit(origin.time());
    breakTable(pipe);
    origin.update("a", 1, "left out").delete("a", 2).update("b", 1, "written");
    pipe.await("the suspended collection", SuspendedCollectionTest::isSuspended);
    pipe.awaitDelivered(Change.Upsert.class, "b", 1);
    origin.insert("b", 100, "too").insert("a", 100, "left out");
    pipe.awaitDelivered(Change.Upsert.class, "b", 2);
    assertThat(pipe.supervisor().copy().commit().consistent()).isFalse();
    // During an attempt to repair the table, the status has another text.
    pipe.await(
        "the suspension as the reason",
        view -> view.waitingFor().contains("suspended collections: " + pipe.named("a")));
    PipelineMetrics metrics = pipe.supervisor().metrics();
    pipe.until(
        "the lag of the suspended table", () -> metrics.lagSeconds() > metrics.streamLagSeconds());

    mendTable(pipe);
    pipe.awaitCommit(origin.time());
    pipe.until("no lag", () -> metrics.lagSeconds() == 0);
    assertThat(pipe.supervisor().copy().suspended()).isEmpty();
    assertThat(pipe.supervisor().metrics().restarts()).isZero();
    assertThat(pipe.judge().documents()).isEqualTo(61);
  }

  @ParameterizedTest
  @EnumSource(names = {"SQLITE", "POSTGRES"})
  @DisplayName("a crash before the pipeline knows of the suspension loses nothing")
  void recoversAfterACrashInTheMomentOfSuspension(Pipe.Target target) throws Exception {
    Origin origin = origin().fill("a", 0, 30).fill("b", 0, 30);
    Pipe pipe = pipe(target);
    pipe.start().awaitCommit(origin.time());
    breakTable(pipe);
    pipe.hooks.crashAt(Point.AFTER_ACK, Moment.with(Change.Upsert.class));
    origin.update("a", 1, "left out");
    pipe.awaitKilled();
    mendTable(pipe);
    pipe.start().awaitCommit(origin.time());
    assertThat(pipe.judge().documents()).isEqualTo(60);
  }

  @ParameterizedTest
  @EnumSource(names = {"SQLITE", "POSTGRES"})
  @DisplayName("a crash during the new snapshot of a suspended collection loses nothing")
  void recoversAfterACrashDuringItsNewSnapshot(Pipe.Target target) throws Exception {
    Origin origin = origin().fill("a", 0, 30).fill("b", 0, 30);
    Pipe pipe = pipe(target);
    pipe.start().awaitCommit(origin.time());
    breakTable(pipe);
    origin.update("a", 1, "left out").delete("a", 2);
    pipe.await("the suspended collection", SuspendedCollectionTest::isSuspended);
    mendTable(pipe);
    pipe.hooks.rowsPerChunk(10);
    pipe.hooks.crashAt(Point.AFTER_ACK, Moment.with(Change.Read.class));
    pipe.supervisor().request(new CopyRequest.Again(List.of("a"), true));
    pipe.awaitKilled();
    origin.delete("a", 3);
    pipe.start().awaitCommit(origin.time());
    assertThat(pipe.judge().documents()).isEqualTo(58);
  }

  @Test
  void readsMissedChangesFromTheOplogDespiteCrashes() throws Exception {
    Origin origin = origin().fill("a", 0, 30).fill("b", 0, 30);
    Pipe pipe = pipe(Pipe.Target.SQLITE);
    pipe.start().awaitCommit(origin.time());
    execute(
        pipe, "CREATE TRIGGER note AFTER INSERT ON a BEGIN INSERT INTO seen VALUES (new.id); END");
    origin.insert("a", 100, "comes and goes");
    pipe.await("the suspended collection", SuspendedCollectionTest::isSuspended);
    pipe.hooks.crashAt(Point.AFTER_ACK, Moment.with(Change.Delete.class));
    origin.fill("a", 200, 230).update("a", 1, "left out").delete("a", 100).delete("b", 1);
    pipe.awaitKilled();

    execute(pipe, "CREATE TABLE seen (id TEXT)");
    pipe.hooks.crashAt(Point.AFTER_ACK, Moment.with(Change.Upsert.class));
    pipe.start().awaitKilled();
    pipe.start().awaitCommit(origin.time());
    assertThat(pipe.judge().documents()).isEqualTo(89);
    assertThat(first(pipe, Change.Reset.class, "a")).isNegative();
  }
}
