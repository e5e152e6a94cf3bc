package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sql.Reading;
import dev.millrace.testing.Changes;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A row policy imitates slow storage: it delays the first read ahead of each row in a session. It
 * also notes what readers read, and holds them or the writer while a gate is closed.
 */
@NeedsServers
@GuardsData
class ReadAheadTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Term TERM = new Term(1);
  private static final int ROWS = 1_000;
  private static final String IS_MAIN =
      "pid IN (SELECT pid FROM pg_locks WHERE locktype = 'advisory')";

  private static final String STORAGE =
      """
      CREATE TABLE gate (holds text);
      CREATE TABLE reads (of_table text, id text);
      CREATE FUNCTION load(of_table text, id text) RETURNS boolean
      LANGUAGE plpgsql SECURITY DEFINER SET search_path FROM CURRENT AS $$
      DECLARE
        page text := 'cache.' || of_table || id;
        who text := CASE WHEN current_query() NOT LIKE '%/* read ahead */%' THEN 'writer'
          WHEN current_setting('transaction_read_only')::boolean THEN 'probe' ELSE 'reader' END;
      BEGIN
        WHILE EXISTS (SELECT FROM gate WHERE holds = who) LOOP
          PERFORM pg_sleep(0.02);
        END LOOP;
        IF who = 'reader' THEN
          INSERT INTO reads VALUES (of_table, id);
        ELSIF who = 'probe' AND coalesce(current_setting(page, true), '') = '' THEN
          PERFORM pg_sleep(0.015), set_config(page, 'loaded', false);
        END IF;
        RETURN true;
      END $$
      """;

  private final PostgresSchema schema = new PostgresSchema();
  private final Reading reading = new Reading(schema);
  private final Changes source = new Changes();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private Sink sink;
  private int port = Lab.postgres().port();
  private String tables = "{}";
  private OptionalInt readers = OptionalInt.empty();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
  }

  /** Fills the tables as a user who is subject to row policies. */
  private void start(int connectionLimit) {
    reading.execute(
        "CREATE ROLE %1$s LOGIN CONNECTION LIMIT %2$d; GRANT ALL ON SCHEMA %1$s TO %1$s"
            .formatted(schema.name(), connectionLimit));
    reading.execute(STORAGE);
    String url = "postgresql://%s@127.0.0.1:%d/postgres".formatted(schema.name(), port);
    sink =
        new PostgresTarget(
                new Secret(url),
                Optional.empty(),
                schema.name(),
                settings(tables),
                OptionalInt.empty(),
                schema.name(),
                readers)
            .open(schema.name());
    opened.add(sink);
    sink.fence(TERM, Optional.empty());
    // A large batch would be probed, and delay the probe that the test needs.
    for (int from = 0; from < 2 * ROWS; from += ROWS / 2) {
      send(batch(from, from + ROWS / 2, id -> update(id, 0))).await();
    }
    slowDown("orders", "id");
  }

  private void slowDown(String table, String key) {
    reading.execute(
        """
        ALTER TABLE %1$s ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
        CREATE POLICY storage ON %1$s USING (load('%1$s', %2$s))
        """
            .formatted(table, key));
  }

  private Change update(int id, int round) {
    return source.update(
        ORDERS, BsonDocument.parse("{_id: %d, round: %d, items: [{n: 1}]}".formatted(id, round)));
  }

  private Parcel batch(int from, int to, IntFunction<Change> change) {
    Parcel batch = sink.newParcel();
    IntStream.range(from, to).mapToObj(change).forEach(batch::add);
    return batch;
  }

  private Delivery send(Parcel batch) {
    return batch.send(source.checkpoint(TERM));
  }

  private Delivery sendRound(int round) {
    return send(batch(0, ROWS, id -> update(id, round)));
  }

  private void hold(String who) {
    reading.execute("INSERT INTO gate VALUES ('%s')".formatted(who));
  }

  private void release(String who) {
    reading.execute("DELETE FROM gate WHERE holds = '%s'".formatted(who));
  }

  private List<String> sessions(String condition) {
    return reading.lines(
        "SELECT pid FROM pg_stat_activity WHERE application_name = 'millrace %s' AND %s"
            .formatted(schema.name(), condition));
  }

  private List<String> heldReaders() {
    return sessions("state = 'active' AND query LIKE '%/* read ahead */%' AND NOT " + IS_MAIN);
  }

  /** Returns when this many readers are inside their statements. */
  private Delivery sendWithHeldReaders(int count) {
    hold("reader");
    hold("writer");
    Delivery delivery = sendRound(1);
    await().until(() -> heldReaders().size() == count);
    return delivery;
  }

  private List<String> readRows() {
    return reading.lines("SELECT of_table, count(DISTINCT id) FROM reads GROUP BY 1 ORDER BY 1");
  }

  private void assertRound(int round) {
    assertThat(reading.lines("SELECT round, count(*) FROM orders GROUP BY 1 ORDER BY 1"))
        .containsExactly("0|" + ROWS, round + "|" + ROWS);
  }

  @Test
  void readsTheRowsOfThisBatchAndTheNextInAllTheirTables() {
    tables = "{history: true, child_tables: ['items']}";
    start(-1);
    slowDown("orders__items", "parent_id");
    slowDown("orders_history", "id");
    hold("writer");
    sendRound(1);
    Parcel deletes = batch(ROWS, ROWS + 100, id -> source.delete(ORDERS, new BsonInt32(id)));
    deletes.sendAhead();

    await()
        .untilAsserted(() ->
            assertThat(readRows())
                .containsExactly("orders|1100", "orders__items|1100", "orders_history|1100"));
  }

  @Test
  void beginsWithThreeReadersAndClosesThemWithTheSink() {
    start(-1);
    sendWithHeldReaders(3);
    assertThat(sessions("true")).hasSize(4);

    sink.close();
    await().until(() -> sessions("true").isEmpty());
  }

  @Test
  void leavesItsConnectionsToASnapshot() {
    start(-1);
    Delivery delivery = sendWithHeldReaders(3);
    release("writer");
    delivery.await();
    release("reader");
    Namespace items = new Namespace("shop", "items");
    CollectionCopy snapshot = CollectionCopy.pending(new UUID(1, 1), source.generation(), false);
    CopyState listed =
        new CopyState(true, 0, true, Map.of(items, snapshot), 0, 0, false, CopyState.Edits.NONE);
    IntFunction<Change> row =
        id ->
            source.read(
                items,
                BsonDocument.parse("{_id: %d, note: '%s'}".formatted(id, "x".repeat(80_000))),
                snapshot.generation());
    // Only rows that were read before the stored position may use further connections.
    List<Change> rows = IntStream.range(0, 17).mapToObj(row).toList();
    source.highWater();
    batch(0, 1, rows::get).send(source.checkpoint(TERM).with(listed)).await();
    batch(1, 17, rows::get).send(source.checkpoint(TERM).with(listed)).await();

    String isReader = "query LIKE '%/* read ahead */%'";
    await().until(() -> sessions("NOT " + isReader).size() == 4);
    hold("reader");
    batch(0, ROWS, id -> update(id, 2)).send(source.checkpoint(TERM).with(listed)).await();
    assertThat(heldReaders()).isEmpty();
    assertRound(2);
  }

  @Test
  void aSettingRaisesTheNumberOfReaders() {
    readers = OptionalInt.of(5);
    start(-1);
    sendWithHeldReaders(5);
  }

  @ParameterizedTest
  @CsvSource({"0,-1", "3,2", "3,4"})
  void writesAloneIfTurnedOffOrFewConnectionsAreLeft(int setting, int connectionLimit) {
    readers = OptionalInt.of(setting);
    start(connectionLimit);
    sendRound(1).await();

    assertThat(sessions("true")).hasSize(1);
    assertRound(1);
  }

  @Test
  void leavesOutATableWhosePartitionsNeedManyLocks() {
    start(-1);
    reading.execute(
        """
        DO $$ BEGIN FOR i IN 1..200 LOOP
          EXECUTE format('CREATE TABLE part%s () INHERITS (orders)', i);
        END LOOP; END $$
        """);
    sendRound(1).await();

    assertThat(sessions("true")).hasSize(1);
    assertThat(readRows()).isEmpty();
  }

  @Test
  void leavesOutATableWhoseIndexCannotFindAKeyByText() {
    start(-1);
    // A probe cannot write, so it leaves a lock in its session as its trace.
    reading.execute(
        """
        DROP POLICY storage ON orders;
        ALTER TABLE orders ALTER id TYPE char(24);
        CREATE POLICY trace ON orders USING (
          CASE WHEN current_query() LIKE '%/* read ahead */%' THEN pg_try_advisory_lock_shared(24) ELSE true END)
        """);
    sendRound(1).await();

    assertThat(sessions("pid IN (SELECT pid FROM pg_locks WHERE objid = 24)")).isEmpty();
  }

  @Test
  void readsAheadForAFullBatchOfFewRows() {
    start(-1);
    hold("writer");
    Parcel full = batch(0, 20, id -> update(id, 1));
    full.sendAhead();
    send(full);

    await().untilAsserted(() -> assertThat(readRows()).containsExactly("orders|20"));
  }

  @Test
  void opensNoConnectionForSmallBatches() {
    start(-1);
    for (int from = 0; from < ROWS; from += ROWS / 4) {
      send(batch(from, from + ROWS / 4, id -> update(id, 1))).await();
    }

    assertThat(sessions("true")).hasSize(1);
    assertRound(1);
  }

  @Test
  void continuesWithoutKilledReaders() {
    start(-1);
    Delivery delivery = sendWithHeldReaders(3);
    heldReaders().forEach(pid -> reading.execute("SELECT pg_terminate_backend(%s)".formatted(pid)));
    release("writer");
    delivery.await();
    sendRound(2).await();

    assertRound(2);
  }

  @Test
  void continuesBesideFrozenReaders() {
    start(-1);
    Delivery delivery = sendWithHeldReaders(3);
    release("writer");
    delivery.await();
    sendRound(2).await();

    assertRound(2);
    assertThat(readRows()).isEmpty();
  }

  @Test
  void cancelsItsReadersToAddAColumn() {
    start(-1);
    Delivery delivery = sendWithHeldReaders(3);
    release("writer");
    delivery.await();
    send(batch(0, 1, id -> source.update(ORDERS, BsonDocument.parse("{_id: 0, added: 7}"))))
        .await();

    assertThat(reading.lines("SELECT added FROM orders WHERE id = '0'")).containsExactly("7");
    assertThat(sink.parts().postponing().orElseThrow().postponedChanges()).isEmpty();
    assertThat(heldReaders()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"transaction,2", "transaction,1", "session,2"})
  void endsExactWithMoreReadersThanAPoolHasSessions(String mode, int size) throws IOException {
    usePooler(mode, size);
    readers = OptionalInt.of(8);
    start(-1);
    for (int round = 1; round <= 3; round++) {
      sendRound(round).await();
    }

    assertRound(3);
  }

  @Test
  void readsAheadBehindAPoolerIfTheSettingAsksForIt() throws IOException {
    usePooler("transaction", 10);
    readers = OptionalInt.of(2);
    start(-1);
    hold("writer");
    sendRound(1);

    await().untilAsserted(() -> assertThat(readRows()).containsExactly("orders|" + ROWS));
  }

  @Test
  void hasNoReadersBehindAPoolerByDefault() throws IOException {
    usePooler("transaction", 10);
    start(-1);
    sendRound(1).await();
    sendRound(2).await();

    assertThat(readRows()).isEmpty();
    assertRound(2);
  }

  private void usePooler(String mode, int size) throws IOException {
    PgBouncer pooler = PgBouncer.start(mode, size, schema.name());
    opened.add(pooler);
    port = pooler.port();
  }
}
