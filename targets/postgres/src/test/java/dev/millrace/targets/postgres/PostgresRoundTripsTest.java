package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sql.ColumnSetup;
import dev.millrace.sql.Reading;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.Changes;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SnapshotMarkers;
import dev.millrace.testing.SystemTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The round trips of a batch do not grow with its collections. */
@NeedsServers
@SystemTest
class PostgresRoundTripsTest {
  private static final Term TERM = new Term(1);
  private static final int MANY = 60;
  private static final List<Namespace> COLLECTIONS =
      IntStream.range(0, MANY).mapToObj(i -> new Namespace("shop", "c" + i)).toList();

  private final PostgresSchema schema = new PostgresSchema();
  private final Reading reading = new Reading(schema);
  private final Changes source = new Changes();
  private final AtomicLong roundTrips = CountingSockets.counter(schema.name());
  private final List<Sink> sinks = new ArrayList<>();

  @AfterEach
  void close() {
    sinks.forEach(Sink::close);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{soft_deletes: true}"})
  void writesAndDeletesInOneRoundTripAndCommitsInAnother(String settings) {
    Sink sink = start(settings);
    deliver(sink, updates(1, 0));
    List<Change> changes = updates(2, 7);
    COLLECTIONS.forEach(it -> changes.add(source.delete(it, new BsonInt32(1))));
    changes.add(new Change.Committed(new CommitPoint(source.time(), true, "", List.of())));

    assertThat(deliver(sink, changes)).isEqualTo(2);

    String alive = settings.equals("{}") ? "" : " WHERE deleted_at IS NULL";
    assertEachTableHas("SELECT id || ':' || n FROM %s" + alive, "2:7");
    assertThat(reading.committed("orders")).isPresent();
  }

  @Test
  void writesChildTablesAndHistoriesTogether() {
    Sink sink = start("{child_tables: ['items'], history: true}");
    deliver(sink, updates(1, 0));

    assertThat(deliver(sink, updates(1, 7))).isLessThanOrEqualTo(5);

    assertEachTableHas("SELECT n FROM %s__items ORDER BY position", "7", "0");
    assertEachTableHas("SELECT n FROM %s_history ORDER BY n", "0", "7");
  }

  @Test
  void opensTheTablesTogetherAfterAStart() {
    deliver(start("{}"), updates(1, 0));

    assertThat(deliver(start("{}"), updates(1, 7))).isLessThan(20);

    assertEachTableHas("SELECT n FROM %s", "7");
  }

  @Test
  void createsAndSweepsTheTablesOfASnapshotTogether() {
    Generation snapshot = source.generation();
    List<Change> changes = updates(1, 7);
    COLLECTIONS.forEach(it -> changes.add(SnapshotMarkers.swept(it, snapshot)));

    assertThat(deliver(start("{}"), changes)).isLessThan(MANY);

    assertEachTableHas("SELECT n FROM %s", "7");
  }

  @Test
  void givesCollectionsThatAskForOneNameTablesOfTheirOwn() {
    Namespace one = new Namespace("north", "orders");
    Namespace other = new Namespace("south", "orders");

    deliver(start("{}"), List.of(update(one, 1, 0), update(other, 2, 0)));

    assertThat(reading.tableOf(one)).contains("orders");
    assertThat(reading.documents(one)).containsOnlyKeys("1");
    assertThat(reading.documents(other)).containsOnlyKeys("2");
  }

  @Test
  void paysOnlyForTheTableThatKeepsRejectingDocuments() {
    Sink sink = start("{}");
    deliver(sink, updates(1, 0));
    reading.execute("ALTER TABLE c17 ADD CHECK (n < 5)");

    assertThat(deliver(sink, updates(2, 7))).isLessThan(3 * MANY);
    assertThat(deliver(sink, updates(3, 7))).isLessThan(12);

    assertThat(reading.lines("SELECT collection_name || id FROM millrace_dead_letters ORDER BY 1"))
        .containsExactly("c172", "c173");
    assertThat(reading.documents(COLLECTIONS.getFirst())).containsOnlyKeys("1", "2", "3");
    assertThat(reading.documents(COLLECTIONS.getLast())).containsOnlyKeys("1", "2", "3");
  }

  @Test
  void suspendsOnlyTheTableThatRejectsWritesAndIsFastAgain() {
    Sink sink = start("{}");
    deliver(sink, updates(1, 0));
    reading.execute(
        """
        CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql
          AS 'BEGIN RAISE insufficient_privilege; END';
        CREATE TRIGGER refuse BEFORE INSERT ON c17 EXECUTE FUNCTION refuse()
        """);
    deliver(sink, updates(2, 7));

    assertThat(deliver(sink, updates(3, 7))).isLessThan(20);

    assertThat(sink.parts().suspended()).containsOnlyKeys(COLLECTIONS.get(17));
    assertThat(reading.documents(COLLECTIONS.get(16))).containsOnlyKeys("1", "2", "3");
    assertThat(reading.documents(COLLECTIONS.get(18))).containsOnlyKeys("1", "2", "3");
  }

  @Test
  void asksForTheSnapshotOfATableWhoseLaterRowsFailTogetherWithAnother() {
    Sink sink = start("{child_tables: ['items']}");
    deliver(sink, updates(1, 0).subList(0, 3));
    reading.execute("DROP TABLE c0__items; ALTER TABLE c1 ADD CHECK (n < 5)");
    Namespace lacking = COLLECTIONS.get(0);

    deliver(
        sink,
        List.of(
            update(lacking, 2, 0),
            SnapshotMarkers.reset(COLLECTIONS.get(2), source.generation()),
            update(lacking, 3, 0),
            update(COLLECTIONS.get(1), 2, 7)));

    assertThat(sink.parts().suspended()).containsOnlyKeys(lacking);
  }

  @Test
  void commitsNothingOfAnOldLeader() {
    Sink old = start("{}");
    deliver(old, updates(1, 0).subList(0, 2));
    try (Sink next = schema.open(ColumnSetup.settings("{}"), "orders")) {
      next.fence(new Term(2), Optional.empty());
    }

    assertThatThrownBy(() -> deliver(old, updates(2, 7).subList(0, 2)))
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.Fenced.class));

    assertThat(reading.documents(COLLECTIONS.getFirst())).containsOnlyKeys("1");
  }

  /** The first table's messages fill the network's buffers while the rest is still being sent. */
  @Test
  void doesNotDeadlockWithATriggerThatSendsManyMessages() {
    Sink sink = start("{}", Lab.postgres().uri());
    deliver(sink, updates(1, 0).subList(0, 2));
    reading.execute(
        """
        CREATE FUNCTION talk() RETURNS trigger LANGUAGE plpgsql
          AS 'BEGIN FOR i IN 1..20 LOOP RAISE INFO ''%'', repeat(''x'', 1000000); END LOOP; RETURN NULL; END';
        CREATE TRIGGER talk BEFORE INSERT ON c0 EXECUTE FUNCTION talk()
        """);
    BsonDocument large =
        BsonDocument.parse("{_id: 2, items: ['%s']}".formatted("x".repeat(6 << 20)));

    deliver(
        sink, List.of(update(COLLECTIONS.get(0), 2, 0), source.update(COLLECTIONS.get(1), large)));

    assertThat(reading.lines("SELECT id FROM c1 ORDER BY id")).containsExactly("1", "2");
  }

  private Sink start(String settings) {
    return start(settings, CountingSockets.url(Lab.postgres().uri(), schema.name()));
  }

  private Sink start(String settings, String url) {
    TableOptions tables = ColumnSetup.settings(settings);
    Sink sink =
        new PostgresTarget(new Secret(url), Optional.empty(), schema.name(), tables).open("orders");
    sinks.add(sink);
    sink.fence(TERM, Optional.empty());
    return sink;
  }

  private List<Change> updates(int id, int value) {
    return new ArrayList<>(COLLECTIONS.stream().map(it -> update(it, id, value)).toList());
  }

  private Change update(Namespace collection, int id, int value) {
    String json = "{_id: %d, n: %2$d, items: [{n: %2$d}, {n: 0}]}".formatted(id, value);
    return source.update(collection, BsonDocument.parse(json));
  }

  /** Returns the round trips. */
  private long deliver(Sink sink, List<Change> changes) {
    Parcel parcel = sink.newParcel();
    changes.forEach(parcel::add);
    long before = roundTrips.get();
    parcel.send(source.checkpoint(TERM).with(CopyState.NEW)).await();
    return roundTrips.get() - before;
  }

  private void assertEachTableHas(String query, String... lines) {
    for (Namespace each : COLLECTIONS) {
      assertThat(reading.lines(query.formatted(each.collection()))).containsExactly(lines);
    }
  }
}
