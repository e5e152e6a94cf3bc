package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.millrace.lab.Lab;
import dev.millrace.lab.PostgresServer;
import dev.millrace.lab.TcpProxy;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sql.ColumnSetup;
import dev.millrace.sql.Reading;
import dev.millrace.sql.database.Queries;
import dev.millrace.targets.postgres.connection.PostgresSession;
import dev.millrace.testing.Changes;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A batch has 16 large rows. Each row notes its session, and waits while a gate is closed. */
@NeedsServers
@GuardsData
class SideConnectionsTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Term TERM = new Term(1);
  private static final String IS_MAIN =
      "pid IN (SELECT pid FROM pg_locks WHERE relation = 'millrace_state'::regclass AND mode = 'RowExclusiveLock')";

  private final PostgresSchema schema = new PostgresSchema();
  private final Reading reading = new Reading(schema);
  private final Changes source = new Changes(1L << 32);
  private final List<Sink> sinks = new ArrayList<>();
  private CollectionCopy snapshot = newSnapshot();
  private final List<Change> batch = rows(10, 26);
  private String url = url("postgres", Lab.postgres().port());
  private String settings = "{}";
  private int connections = 4;

  private static String url(String user, int port) {
    return "postgresql://%s@127.0.0.1:%d/postgres".formatted(user, port);
  }

  private CollectionCopy newSnapshot() {
    return CollectionCopy.pending(new UUID(1, 1), source.generation(), false);
  }

  private static BsonDocument order(int id) {
    return new BsonDocument("_id", new BsonInt32(id))
        .append("n", new BsonInt32(id))
        .append("note", new BsonString("x".repeat(80_000)));
  }

  private List<Change> rows(int from, int to) {
    return new ArrayList<>(
        IntStream.range(from, to)
            .mapToObj(id -> source.read(ORDERS, order(id), snapshot.generation()))
            .toList());
  }

  private Sink open() {
    sinks.add(
        new PostgresTarget(
                new Secret(url),
                Optional.empty(),
                schema.name(),
                ColumnSetup.settings(settings),
                connections)
            .open(schema.name()));
    return sinks.getLast();
  }

  private Checkpoint createTable() {
    open().fence(TERM, Optional.empty());
    return send(rows(0, 1)).await();
  }

  /** The pause of each row lets side connections take a share, also if they must not. */
  private Checkpoint start() {
    Checkpoint stored = createTable();
    reading.execute(
        """
        CREATE TABLE gate (of_main boolean);
        CREATE FUNCTION writer() RETURNS integer LANGUAGE plpgsql SECURITY DEFINER SET search_path FROM CURRENT AS $$
        BEGIN
          LOOP
            PERFORM pg_sleep(0.02);
            EXIT WHEN NOT EXISTS (SELECT FROM gate, pg_backend_pid() pid WHERE of_main = (%s));
          END LOOP;
          RETURN pg_backend_pid();
        END $$;
        ALTER TABLE orders ADD writer integer, ADD statement text;
        ALTER TABLE orders ALTER writer SET DEFAULT writer(), ALTER statement SET DEFAULT left(current_query(), 4)
        """
            .formatted(IS_MAIN));
    return stored;
  }

  @AfterEach
  void close() {
    sinks.forEach(Sink::close);
  }

  private Delivery send(List<Change> changes) {
    Parcel parcel = sinks.getLast().newParcel();
    changes.forEach(parcel::add);
    source.highWater();
    CopyState listed =
        new CopyState(true, 0, true, Map.of(ORDERS, snapshot), 0, 0, false, CopyState.Edits.NONE);
    return parcel.send(source.checkpoint(TERM).with(listed));
  }

  /** Returns when each of so many connections has begun its share. */
  private Delivery sendToGates(int writers) {
    reading.execute("INSERT INTO gate VALUES (true), (false)");
    Delivery delivery = send(batch);
    await().until(() -> sessions("wait_event = 'PgSleep'").size() == writers);
    return delivery;
  }

  private void finish(Delivery delivery) {
    reading.execute("DELETE FROM gate");
    delivery.await();
  }

  private List<String> sessions(String condition) {
    return reading.lines(
        "SELECT pid FROM pg_stat_activity WHERE application_name = 'millrace %s' AND %s"
            .formatted(schema.name(), condition));
  }

  private void terminate(String pid) {
    reading.execute("SELECT pg_terminate_backend(%s)".formatted(pid));
    await().until(() -> sessions("pid = " + pid).isEmpty());
  }

  private List<String> rowsByWriter() {
    return reading.lines("SELECT count(*) FROM orders WHERE n > 0 GROUP BY writer ORDER BY 1");
  }

  private void assertOneConnectionWrites(List<Change> changes) {
    send(changes).await();
    assertThat(rowsByWriter()).containsExactly("16");
  }

  @Test
  void dividesABatchAndClosesTheConnectionsAfterTheSnapshot() {
    start();
    assertThat(sessions("true")).hasSize(1);
    snapshot = snapshot.done();

    finish(sendToGates(4));

    assertThat(rowsByWriter()).containsExactly("4", "4", "4", "4");
    await().until(() -> sessions("true").size() == 1);
  }

  @Test
  void commitsInTheOrderOfChangedAt() {
    start();
    // The share with the lowest time waits longer, so the other two are ready to commit before it.
    reading.execute(
        """
        CREATE FUNCTION passes(at timestamptz) RETURNS boolean LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
        BEGIN
          WHILE extract(microseconds FROM at)::bigint % 100 = 1 AND EXISTS (SELECT FROM gate) LOOP
            PERFORM pg_sleep(0.02);
          END LOOP;
          RETURN true;
        END $$;
        ALTER TABLE orders ADD CHECK (passes(changed_at))
        """);
    Delivery delivery = sendToGates(4);
    reading.execute("DELETE FROM gate WHERE NOT of_main");
    await().until(() -> sessions("query = 'SELECT 1'").size() == 2);
    assertThat(reading.count(ORDERS)).isEqualTo(1);

    finish(delivery);

    assertThat(reading.lines("SELECT count(*) FROM orders GROUP BY changed_at ORDER BY changed_at"))
        .containsExactly("1", "4", "4", "4", "4");
  }

  @Test
  void dividesRowsThatTheTableAlreadyHas() {
    start();
    finish(sendToGates(4));
    reading.execute("UPDATE orders SET note = 'old', document = '{}', version = '' WHERE n > 0");

    finish(sendToGates(4));

    assertThat(
            reading.lines(
                "SELECT count(*) FROM orders WHERE note <> 'old' AND n > 0 GROUP BY xmin::text"))
        .containsExactly("4", "4", "4", "4");
  }

  @Test
  void killLeavesOnlySnapshotRowsAndCopyResumes() {
    Checkpoint stored = start();
    batch.addFirst(source.insert(ORDERS, order(99)));
    sendToGates(4);
    reading.execute("DELETE FROM gate WHERE NOT of_main");
    await().until(() -> reading.count(ORDERS) == 13);

    terminate(sessions(IS_MAIN).getFirst());
    close();

    assertThat(reading.lines("SELECT id FROM orders WHERE n = 99")).isEmpty();
    assertThat(open().fence(TERM, Optional.empty()))
        .map(Checkpoint::position)
        .contains(stored.position());
    finish(send(batch));
    assertThat(reading.count(ORDERS)).isEqualTo(18);
    assertThat(reading.lines("SELECT id FROM orders WHERE statement = 'COPY'")).hasSize(16);
  }

  @Test
  void fenceOfTheSameTermWaitsForSideTransactions() {
    start();
    sendToGates(4);
    terminate(sessions(IS_MAIN).getFirst());

    assertThatThrownBy(() -> open().fence(TERM, Optional.empty()))
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> assertThat(e.failure().code()).isEqualTo("MR-POSTGRES-LOCKED"));
  }

  @Test
  void batchWritesTheShareOfALostConnection() {
    start();
    Delivery delivery = sendToGates(4);

    terminate(sessions("NOT " + IS_MAIN).getFirst());
    finish(delivery);

    assertThat(rowsByWriter()).containsExactly("4", "4", "8");
  }

  @Test
  void sessionThatALostConnectionLeavesBehindIsEnded() throws SQLException {
    start();
    Delivery delivery = sendToGates(4);
    terminate(sessions("NOT " + IS_MAIN).getFirst());
    PostgresTarget config = schema.config(ColumnSetup.settings(settings));
    try (Connection stalled = PostgresSession.connect(config.driverUrl(schema.name()));
        Connection verify = PostgresSession.connect(config.driverUrl(schema.name()))) {
      verify.setAutoCommit(false);
      Queries.execute(verify, "SELECT 1 FROM %s.millrace_state".formatted(schema.name()));
      stalled.setAutoCommit(false);
      Queries.execute(
          stalled, "SELECT 1 FROM %s.millrace_state FOR KEY SHARE".formatted(schema.name()));
      String itself = "pid = " + Queries.texts(stalled, "SELECT pg_backend_pid()").getFirst();
      await()
          .until(
              () -> sessions(itself + " AND state_change > now() - interval '1 second'").isEmpty());

      finish(delivery);

      await().until(() -> sessions(itself).isEmpty());
      assertThat(Queries.any(verify, "SELECT 1")).isTrue();
    }
  }

  @Test
  void batchWritesAShareThatWaitsForALock() throws SQLException {
    start();
    try (Connection other = schema.connect()) {
      other.setAutoCommit(false);
      Queries.execute(
          other,
          "INSERT INTO orders (id, document, version, writer) SELECT n, '{}', '', 0 FROM generate_series(10, 25) n");
      Delivery delivery = sendToGates(4);

      reading.execute("DELETE FROM gate WHERE NOT of_main");
      await().until(() -> sessions("true").size() == 1);
      other.rollback();
      finish(delivery);
    }

    assertThat(rowsByWriter()).containsExactly("16");
  }

  @Test
  void rejectedRowsAloneBecomeDeadLettersAndMismatchesCountOnce() {
    batch.add(
        source.read(ORDERS, order(26).append("n", new BsonString("?")), snapshot.generation()));
    start();
    reading.execute("ALTER TABLE orders ADD CHECK (n NOT IN (11, 24))");

    finish(sendToGates(4));

    assertThat(reading.count(ORDERS)).isEqualTo(16);
    assertThat(sinks.getLast().parts().deadLetters()).isEqualTo(2);
    assertThat(sinks.getLast().parts().columnCounts().orElseThrow().mismatches()).isEqualTo(1);
  }

  @Test
  void laterStepOfTheBatchFindsTheRows() {
    start();
    batch.add(source.created(new Namespace("shop", "items")));
    IntStream.range(10, 26).forEach(id -> batch.add(source.delete(ORDERS, new BsonInt32(id))));

    finish(sendToGates(4));

    assertThat(reading.count(ORDERS)).isEqualTo(1);
  }

  @Test
  void rowsThatAreNewerThanTheStoredPositionStayInTheBatch() {
    start();
    assertOneConnectionWrites(rows(10, 26));
  }

  @Test
  void rowsOfASnapshotThatIsNotStoredStayInTheBatch() {
    start();
    snapshot = newSnapshot();
    assertOneConnectionWrites(batch);
  }

  @Test
  void rowsThatNeedANewColumnAreWritten() {
    batch.set(
        0, source.read(ORDERS, order(10).append("added", new BsonInt32(1)), snapshot.generation()));
    start();
    assertOneConnectionWrites(batch);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ALTER TABLE orders ADD UNIQUE (n)",
        "ALTER TABLE orders ADD EXCLUDE (n WITH =)",
        "CREATE TABLE notes (of_order text REFERENCES orders)"
      })
  void constraintBetweenRowsNeedsOneConnection(String constraint) {
    start();
    reading.execute(constraint);
    assertOneConnectionWrites(batch);
  }

  @ParameterizedTest
  @CsvSource({"{history: true},4", "{child_tables: ['items']},4", "{},1"})
  void settingsCanNeedOneConnection(String ofTables, int most) {
    settings = ofTables;
    connections = most;
    start();
    assertOneConnectionWrites(batch);
  }

  @Test
  void repeatableReadNeedsOneConnection() {
    logInAsRole("SET default_transaction_isolation = 'repeatable read'");
    start();
    assertOneConnectionWrites(batch);
  }

  @ParameterizedTest
  @CsvSource({"2,1", "4,1", "5,2"})
  void leavesTheLastConnectionsOfTheRole(int limit, int writers) {
    logInAsRole("CONNECTION LIMIT " + limit);
    start();

    finish(sendToGates(writers));

    assertThat(rowsByWriter()).hasSize(writers);
    assertThat(sessions("true")).hasSize(writers);
  }

  private void logInAsRole(String option) {
    reading.execute(
        "CREATE ROLE %1$s LOGIN; ALTER ROLE %1$s %2$s; GRANT ALL ON SCHEMA %1$s TO %1$s"
            .formatted(schema.name(), option));
    url = url(schema.name(), Lab.postgres().port());
  }

  @ParameterizedTest
  @CsvSource({"transaction,20,4", "transaction,1,1", "session,2,1"})
  void usesWhatAPoolCanSpare(String mode, int size, int writers) throws IOException {
    try (PgBouncer pooler = PgBouncer.start(mode, size)) {
      url = url("postgres", pooler.port());
      start();

      finish(sendToGates(writers));

      assertThat(rowsByWriter()).hasSize(writers);
      assertThat(reading.count(ORDERS)).isEqualTo(17);
    }
  }

  @Test
  void writesNothingToAnotherServerWithTheSameTerm() throws Exception {
    try (PostgresServer other = PostgresServer.builder().start();
        TcpProxy both =
            TcpProxy.balancing("127.0.0.1", List.of(Lab.postgres().port(), other.port()));
        Connection there = DriverManager.getConnection(other.url())) {
      url = url("postgres", other.port());
      createTable();
      close();
      url = url("postgres", both.port()) + "?sslmode=disable";
      connections = 2;
      start();

      Delivery delivery = sendToGates(1);
      // A lock on a row leaves its transaction in xmax.
      await()
          .until(() ->
              Queries.any(
                  there,
                  "SELECT 1 FROM %s.millrace_state WHERE xmax::text <> '0' AND NOT EXISTS (SELECT FROM pg_stat_activity WHERE backend_xid = xmax)"
                      .formatted(schema.name())));
      finish(delivery);

      assertThat(rowsByWriter()).containsExactly("16");
    }
  }
}
