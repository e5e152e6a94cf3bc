package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.millrace.lab.Lab;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sql.EndlessDelivery;
import dev.millrace.sql.Reading;
import dev.millrace.sql.database.Queries;
import dev.millrace.targets.postgres.connection.PostgresSession;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repetition;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.jdbc.PgConnection;

/** Rows, position and the copy's progress are one, whatever happens to the process. */
@NeedsServers
@GuardsData
class PostgresSinkCrashTest {
  private final PostgresSchema schema = new PostgresSchema();

  private Process child(int term, String columns) throws IOException {
    return EndlessDelivery.start(
        Child.class,
        "exec \"$@\"",
        Lab.postgres().uri(),
        schema.name(),
        Integer.toString(term),
        columns);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TYPED", "NONE"})
  @Repetition(except = "TYPED")
  void isConsistentAfterBeingKilled(String columns) throws Exception {
    long known = 0;
    for (int term = 1; term <= 2; term++) {
      Process child = child(term, columns);
      try (BufferedReader lines = child.inputReader()) {
        for (int i = 0; i < 2; i++) {
          known = EndlessDelivery.number(lines);
        }
        // Somewhere in the next parcels, another place each time.
        TimeUnit.MILLISECONDS.sleep(30L * term);
        child.destroyForcibly().waitFor();
      }
      assertThat(assertWhole(term, columns)).isGreaterThanOrEqualTo(known);
    }
  }

  @Test
  void isConsistentAfterBeingKilledDuringATransaction() throws Exception {
    Process child = child(1, "TYPED");
    try (BufferedReader lines = child.inputReader();
        Connection other = schema.connect()) {
      long known = EndlessDelivery.number(lines);
      lockOrders(other);
      awaitWaiting();
      child.destroyForcibly().waitFor();
      other.rollback();
      assertThat(assertWhole(2, "TYPED")).isGreaterThanOrEqualTo(known);
    }
  }

  @Test
  void takesOverFromAProcessThatHangsInATransaction() throws Exception {
    Process child = child(1, "TYPED");
    try (BufferedReader lines = child.inputReader();
        Connection other = schema.connect()) {
      long known = EndlessDelivery.number(lines);
      lockOrders(other);
      String session = awaitWaiting();
      signal("STOP", child);
      other.rollback();
      // It has the lock of its pipeline's row, and nobody there to go on.
      await()
          .until(
              () -> lines("SELECT state FROM pg_stat_activity WHERE pid = " + session),
              states -> states.stream().anyMatch(it -> it.startsWith("idle in transaction")));

      assertThat(assertWhole(2, "TYPED")).isGreaterThanOrEqualTo(known);
      assertThat(Files.readString(Lab.postgres().logFile()))
          .contains("[%s] FATAL:  terminating connection due to administrator".formatted(session));

      signal("CONT", child);
      String last = "";
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        last = line;
      }
      assertThat(last).isEqualTo("MR-POSTGRES-AWAY");
      assertWhole(2, "TYPED");
    } finally {
      child.destroyForcibly().waitFor();
    }
  }

  @Test
  void takesOverFromAProcessThatHangsAfterAnErrorUnderASavepoint() throws Exception {
    try (Sink sink = schema.config(EndlessDelivery.tables("NONE")).open(EndlessDelivery.PIPELINE)) {
      sink.fence(new Term(1), Optional.empty());
    }
    try (Connection frozen = schema.connect();
        Statement statement = frozen.createStatement();
        Sink next = schema.config(EndlessDelivery.tables("NONE")).open(EndlessDelivery.PIPELINE)) {
      statement.execute("SET application_name = 'millrace %s'".formatted(EndlessDelivery.PIPELINE));
      frozen.setAutoCommit(false);
      assertThatThrownBy(() ->
              statement.execute("UPDATE millrace_state SET term = term; SAVEPOINT s; SELECT 1 / 0"))
          .hasMessageContaining("division by zero");

      await().ignoreExceptions().untilAsserted(() -> next.fence(new Term(2), Optional.empty()));

      assertThat(lines("SELECT term FROM millrace_state")).containsExactly("2");
    }
  }

  @Test
  void endsOnlyTheStalledSessionThatBlocksIt() throws Exception {
    try (Sink sink = schema.config(EndlessDelivery.tables("NONE")).open(EndlessDelivery.PIPELINE)) {
      sink.fence(new Term(1), Optional.empty());
    }
    String elsewhere = Lab.freshName("elsewhere");
    Lab.postgres().createDatabase(elsewhere);
    try (Connection ofOtherDatabase = DriverManager.getConnection(Lab.postgres().url(elsewhere));
        Connection verify = schema.connect();
        Connection ofOtherPipeline = schema.connect();
        Connection frozen = schema.connect();
        Sink next = schema.config(EndlessDelivery.tables("NONE")).open(EndlessDelivery.PIPELINE)) {
      stall(ofOtherDatabase, "billing", "SELECT pg_advisory_xact_lock(hashtext('millrace'))");
      stall(verify, EndlessDelivery.PIPELINE, "SELECT 1 FROM millrace_state");
      stall(ofOtherPipeline, "billing", "UPDATE millrace_state SET term = term WHERE false");
      stall(frozen, EndlessDelivery.PIPELINE, "UPDATE millrace_state SET term = term");

      await().ignoreExceptions().untilAsserted(() -> next.fence(new Term(2), Optional.empty()));

      assertThat(List.of(ofOtherDatabase, verify, ofOtherPipeline))
          .allSatisfy(it -> Queries.execute(it, "SELECT 1"));
      assertThatThrownBy(() -> Queries.execute(frozen, "SELECT 1"))
          .isInstanceOf(SQLException.class);
    }
  }

  @Test
  void endsAnotherPipelineThatHangsInItsStart() throws Exception {
    // The lock would block the starts of all other tests in a shared database.
    String database = Lab.freshName("starting");
    Lab.postgres().createDatabase(database);
    try (Connection frozen = DriverManager.getConnection(Lab.postgres().url(database));
        Sink next =
            target("postgres", Lab.postgres().port(), database).open(EndlessDelivery.PIPELINE)) {
      stall(frozen, "billing", "SELECT pg_advisory_xact_lock(hashtext('millrace'))");

      await().ignoreExceptions().untilAsserted(() -> next.fence(new Term(1), Optional.empty()));
    }
  }

  @Test
  void waitsForTheStartOfAnotherPipelineThatIsSlowButWorks() throws Exception {
    String database = Lab.freshName("waiting");
    Lab.postgres().createDatabase(database);
    String hasWaitedLong =
        "SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND xact_start < now() - interval '2 s'";
    try (Connection slow = DriverManager.getConnection(Lab.postgres().url(database));
        Sink next =
            target("postgres", Lab.postgres().port(), database).open(EndlessDelivery.PIPELINE)) {
      Queries.execute(slow, "SELECT pg_advisory_lock(hashtext('millrace'))");

      CompletableFuture<?> start =
          CompletableFuture.runAsync(() -> next.fence(new Term(1), Optional.empty()));
      await().until(() -> start.isDone() || Queries.any(slow, hasWaitedLong));
      Queries.execute(slow, "SELECT pg_advisory_unlock_all()");

      await().until(start::isDone);
      assertThat(start).isCompleted();
    }
  }

  @Test
  void takesOverWithTheLastConnectionOfItsUser() throws Exception {
    String user = Lab.freshName("limited");
    schema.with(it -> {
      Queries.execute(
          it,
          "CREATE ROLE %1$s LOGIN CONNECTION LIMIT 2; GRANT ALL ON SCHEMA %2$s TO %1$s"
              .formatted(user, schema.name()));
      return true;
    });
    PostgresTarget target = target(user, Lab.postgres().port(), "postgres");
    try (Connection frozen = connect(target);
        Sink next = target.open(EndlessDelivery.PIPELINE)) {
      takeOver(next, frozen);
    }
  }

  /** A pool of three has no session to spare. */
  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void takesOverBehindAPoolerAndLeavesNoPreparedStatements(int poolSize) throws Exception {
    try (PgBouncer pooler = PgBouncer.start("transaction", poolSize)) {
      PostgresTarget target = target("postgres", pooler.port(), "postgres");
      try (Connection verify = connect(target);
          Connection frozen = connect(target);
          Sink next = target.open(EndlessDelivery.PIPELINE)) {
        stall(verify, EndlessDelivery.PIPELINE, "SELECT 1");
        takeOver(next, frozen);
        assertThat(Queries.any(verify, "SELECT 1")).isTrue();
        verify.rollback();
      }
      assertThat(preparedStatements(target, poolSize)).isEmpty();
    }
  }

  private void takeOver(Sink next, Connection frozen) throws SQLException {
    next.fence(new Term(1), Optional.empty());
    stall(
        frozen,
        EndlessDelivery.PIPELINE,
        "UPDATE %s.millrace_state SET term = term".formatted(schema.name()));

    await().ignoreExceptions().untilAsserted(() -> next.fence(new Term(2), Optional.empty()));

    assertThat(lines("SELECT term FROM millrace_state")).containsExactly("2");
  }

  /** Keeps a transaction open in each session that it has read, so that the pool gives another. */
  private static List<String> preparedStatements(PostgresTarget target, int sessions)
      throws SQLException {
    if (sessions == 0) {
      return List.of();
    }
    try (Connection session = connect(target)) {
      session.setAutoCommit(false);
      List<String> found =
          new ArrayList<>(Queries.texts(session, "SELECT statement FROM pg_prepared_statements"));
      found.addAll(preparedStatements(target, sessions - 1));
      return found;
    }
  }

  private PostgresTarget target(String user, int port, String database) {
    return new PostgresTarget(
        new Secret("postgresql://%s@127.0.0.1:%d/%s".formatted(user, port, database)),
        Optional.empty(),
        schema.name(),
        EndlessDelivery.tables("NONE"));
  }

  /** The test's own connections must prepare no statements either. */
  private static Connection connect(PostgresTarget target) throws SQLException {
    Connection connection = PostgresSession.connect(target.driverUrl(EndlessDelivery.PIPELINE));
    connection.unwrap(PgConnection.class).setPrepareThreshold(0);
    return connection;
  }

  /** Leaves the session idle in a transaction, under the application name of a pipeline. */
  private static void stall(Connection session, String pipeline, String sql) throws SQLException {
    Queries.execute(session, "SET application_name = 'millrace %s'".formatted(pipeline));
    session.setAutoCommit(false);
    Queries.execute(session, sql);
  }

  /** Whoever writes there from now on waits, having written its checkpoint before. */
  private static void lockOrders(Connection other) throws Exception {
    other.setAutoCommit(false);
    try (Statement statement = other.createStatement()) {
      statement.execute("LOCK TABLE orders IN SHARE MODE");
    }
  }

  /** Returns the session that waits to write rows. A new column gives up its wait at once. */
  private String awaitWaiting() {
    return await()
        .until(
            () ->
                lines(
                    """
                    SELECT pid FROM pg_locks
                    WHERE relation = 'orders'::regclass AND mode = 'RowExclusiveLock' AND NOT granted
                    """),
            found -> found.size() == 1)
        .getFirst();
  }

  private List<String> lines(String sql) {
    return new Reading(schema).lines(sql);
  }

  private static void signal(String name, Process child) throws Exception {
    Process kill =
        new ProcessBuilder("sh", "-c", "kill -%s %d".formatted(name, child.pid())).start();
    assertThat(kill.waitFor()).isZero();
  }

  /** What whoever takes over finds; how many documents that are. */
  private long assertWhole(long term, String columns) {
    try (Sink sink =
        schema.config(EndlessDelivery.tables(columns)).open(EndlessDelivery.PIPELINE)) {
      Reading reading = new Reading(schema);
      long documents = EndlessDelivery.assertWhole(reading, fenced(sink, new Term(term)));
      if (columns.equals("TYPED")) {
        EndlessDelivery.assertColumns(reading, documents);
      }
      return documents;
    }
  }

  /** As a pipeline does it: what may pass by itself is tried again. */
  private static Checkpoint fenced(Sink sink, Term term) {
    return await()
        .ignoreExceptionsMatching(
            e -> e instanceof MillraceException it && it.failure() instanceof Failure.Transient)
        .until(() -> sink.fence(term, Optional.empty()), Optional::isPresent)
        .orElseThrow();
  }
}
