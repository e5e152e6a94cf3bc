package dev.millrace.refusals;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.CopyRequest;
import dev.millrace.harness.Pipe;
import dev.millrace.harness.Scenario;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.testing.Origin;
import dev.millrace.testing.SystemTest;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What people do to their PostgreSQL tables while a pipeline writes them. */
@SystemTest
class TroubleAroundTablesTest extends Scenario {
  private void execute(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(Lab.postgres().url());
        Statement statement = connection.createStatement()) {
      statement.execute("SET search_path = \"%s\"".formatted(database));
      statement.execute(sql);
    }
  }

  private void closeTable() throws SQLException {
    execute(
        "CREATE FUNCTION closed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE EXCEPTION 'the quarter is closed'; END $$");
    execute(
        "CREATE TRIGGER closed BEFORE INSERT OR UPDATE ON a FOR EACH ROW EXECUTE FUNCTION closed()");
  }

  @Test
  void aTriggerThatRaisesAnExceptionStopsNoOtherTable() throws Exception {
    Origin origin = origin().fill("a", 0, 10).fill("b", 0, 10);
    Pipe pipe = pipe(Pipe.Target.POSTGRES);
    pipe.start().awaitCommit(origin.time());
    closeTable();
    origin.insert("a", 100, "rejected").insert("b", 100, "written");
    pipe.awaitDelivered(Change.Upsert.class, "b", 1);

    execute("DROP TRIGGER closed ON a");
    origin.update("a", 100, "accepted");
    pipe.awaitCommit(origin.time());
    assertThat(pipe.judge().documents()).isEqualTo(22);
    assertThat(pipe.supervisor().metrics().restarts()).isZero();
  }

  @Test
  void snapshotsReadParentsFirstAndSweepThemLast() throws Exception {
    Origin origin = origin().fill("a", 90, 100).fill("b", 0, 100).fill("c", 0, 100);
    Pipe pipe = pipe(Pipe.Target.POSTGRES);
    pipe.hooks.rowsPerChunk(20);
    pipe.start().awaitCommit(origin.time());
    execute(
        """
        DELETE FROM a; DELETE FROM b;
        UPDATE c SET id = 'gone' WHERE id = '0'; DELETE FROM c WHERE id <> 'gone';
        INSERT INTO b (id, document, version) SELECT id, document, version FROM c;
        ALTER TABLE a ADD FOREIGN KEY (id) REFERENCES b;
        ALTER TABLE b ADD FOREIGN KEY (id) REFERENCES c;
        ALTER TABLE millrace_dead_letters ADD CONSTRAINT nothing_is_rejected CHECK (false)
        """);

    pipe.request(new CopyRequest.Again(List.of(), true));

    pipe.awaitDelivered(Change.Swept.class, "c", 1);
    pipe.awaitCommit(origin.insert("c", 100, "later").time());
    assertThat(pipe.judge().documents()).isEqualTo(211);
    assertThat(pipe.delivered(Change.Reset.class, "c")).isEqualTo(1);
  }

  @Test
  void aTableWithoutItsVersionColumnIsWrittenAgain() throws Exception {
    Origin origin = origin().fill("a", 0, 10).fill("b", 0, 10);
    Pipe pipe = pipe(Pipe.Target.POSTGRES);
    pipe.start().awaitCommit(origin.time());
    execute("ALTER TABLE a DROP COLUMN version");
    origin.insert("a", 100, "too").delete("a", 1).insert("b", 100, "too");
    pipe.awaitCommit(origin.time());
    assertThat(pipe.judge().documents()).isEqualTo(21);
  }

  @Test
  void aDroppedTableComesBackWhileAnotherOneRejectsDocuments() throws Exception {
    Origin origin = origin().fill("a", 0, 10).fill("b", 0, 10).fill("quiet", 0, 10);
    Pipe pipe = pipe(Pipe.Target.POSTGRES);
    pipe.start().awaitCommit(origin.time());
    execute("DROP TABLE quiet");
    closeTable();
    origin.insert("a", 100, "rejected").insert("b", 100, "written").insert("quiet", 100, "too");
    pipe.awaitDelivered(Change.Upsert.class, "b", 1);

    execute("DROP TRIGGER closed ON a");
    origin.update("a", 100, "accepted");
    pipe.awaitCommit(origin.time());
    assertThat(pipe.judge().documents()).isEqualTo(33);
  }
}
