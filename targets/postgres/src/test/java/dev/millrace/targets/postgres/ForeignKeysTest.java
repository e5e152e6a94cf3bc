package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sql.ColumnSetup;
import dev.millrace.testing.Repeats;
import dev.millrace.testing.SnapshotMarkers;
import dev.millrace.testing.SystemTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Constraints that the source never violates reject nothing. */
@SystemTest
class ForeignKeysTest extends ConstraintFixture {
  private static final String DEFERRED = "DEFERRABLE INITIALLY DEFERRED";
  private static final String CASCADE = "ON DELETE CASCADE";
  private static final String RELATED = "{child_tables: ['items'], history: true}";

  private void chain(String settings, String options) {
    start(settings, "a", "b", "c");
    refer("a", "b", options);
    refer("b", "c", options);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "ON DELETE RESTRICT", CASCADE, "ON DELETE SET NULL", DEFERRED})
  void insertsMovesAndDeletesFamilies(String options) {
    chain(RELATED, options);
    execute("ALTER TABLE b__items ADD FOREIGN KEY (parent_id) REFERENCES b " + options);
    deliver(put("c", 1, 0), put("b", 1, 1), put("a", 1, 1));
    deliver(put("c", 2, 0), put("b", 1, 2), delete("c", 1));
    assertThat(rows("b")).containsExactly("1>2");
    assertThat(rows("a")).containsExactly("1>1");

    deliver(delete("a", 1), delete("b", 1), delete("c", 2));
    assertThat(rows("c")).isEmpty();
    assertThat(letters()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {CASCADE, "ON DELETE SET NULL", "ON DELETE SET DEFAULT"})
  void aStartWarnsOfAKeyThatChangesRows(String action) {
    start(RELATED, "a", "b", "c");
    refer("a", "b", action);
    refer("b", "c", "ON DELETE RESTRICT ON UPDATE CASCADE");
    execute("ALTER TABLE b__items ADD FOREIGN KEY (parent_id) REFERENCES b " + CASCADE);
    execute("CREATE TABLE mine (ref text REFERENCES b %s)".formatted(action));
    restart(ColumnSetup.settings(RELATED));
    assertThat(warnings("CASCADE").lines())
        .singleElement()
        .asString()
        .contains("a_ref_fkey", action, "`millrace snapshot shop.a`");
  }

  @Test
  void warnsOfAKeyThatPassesOnTheUpdateOfAField() {
    start("{}", "a", "b");
    execute("ALTER TABLE b ADD UNIQUE (n)");
    execute("ALTER TABLE a ADD FOREIGN KEY (n) REFERENCES b (n) ON UPDATE SET NULL " + CASCADE);
    restart(ColumnSetup.settings("{soft_deletes: true}"));
    assertThat(warnings("CASCADE")).contains("ON UPDATE SET NULL").doesNotContain("ON DELETE");
  }

  @Test
  void aCascadeThatWasJustAddedSparesTheRowsThatMoveAway() {
    start("{}", "a", "b", "c");
    deliver(put("a", 1, 0), put("b", 1, 1), put("c", 1, 1));
    refer("b", "a", CASCADE);
    refer("c", "b", CASCADE);
    deliver(put("b", 1, 0), delete("a", 1));
    assertThat(rows("c")).containsExactly("1>1");
  }

  @Test
  void knownKeysCostNoRoundTrips() {
    AtomicLong roundTrips = CountingSockets.counter(schema.name());
    connect(CountingSockets.url(Lab.postgres().uri(), schema.name()), "{}");
    deliver(put("a", 0, 0), put("b", 0, 0));
    refer("a", "b", "");
    deliver(put("b", 1, 0), put("a", 1, 1), delete("a", 0), delete("b", 0));
    roundTrips.set(0);
    deliver(put("b", 2, 0), put("a", 2, 2), delete("a", 1), delete("b", 1));
    assertThat(roundTrips).hasValue(2);
  }

  @Test
  void aKeyOfAChildTableCountsForItsCollection() {
    start(RELATED, "a", "b");
    refer("a__items", "b", "");
    deliver(put("b", 1, 0), put("a", 1, 1));
    deliver(put("a", 1, 0), delete("b", 1));
    assertThat(letters()).isEmpty();
    assertThat(sink.parts().constraints().orElseThrow().parents(Set.of()))
        .containsEntry(collection("a"), Set.of(collection("b")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", RELATED})
  void writesAndDeletesCyclesBesideARejectedRow(String settings) {
    start(settings, "a", "b");
    refer("a", "b", "");
    refer("b", "a", "");
    deliver(put("a", 1, 1), put("a", 9, 9), put("b", 1, 1), put("a", 2, 2), put("b", 2, 2));
    assertThat(letters()).containsExactly("a9");
    deliver(delete("a", 1), delete("a", 2), delete("b", 1));
    assertThat(letters()).containsExactly("a2", "a9");
    assertThat(rows("b")).containsExactly("2>2");
    assertThat(sink.parts().constraints().orElseThrow().parents(Set.of()).values())
        .allMatch(Set::isEmpty);
  }

  @Test
  void writesAChainInOneTableBesideARejectedRow() {
    start("{}", "a");
    refer("a", "a", "");
    deliver(
        IntStream.rangeClosed(1, 50)
            .mapToObj(i -> put("a", i, i == 1 ? 99 : (i + 1) % 51))
            .toArray(Change[]::new));
    assertThat(letters()).containsExactly("a1");
    assertThat(rows("a")).hasSize(49);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "\"\" | ALTER TABLE c ADD UNIQUE (n)",
        CASCADE + "| ALTER TABLE c ADD UNIQUE (n), ALTER n SET NOT NULL",
        CASCADE + "| CREATE UNIQUE INDEX ON c ((document ->> 'n'))",
        DEFERRED + "| ALTER TABLE c ADD UNIQUE (n) " + DEFERRED
      })
  void referencedRowsPassUniqueValuesOn(String options, String unique) {
    chain(RELATED, options);
    execute(unique);
    deliver(put("c", 1, 0), put("c", 2, 0), put("c", 3, 0), put("b", 1, 1), put("a", 1, 1));
    deliver(put("c", 1, 0, 2), put("c", 3, 0, 0), put("c", 2, 0, 1));
    deliver(put("c", 4, 0, 2), put("b", 1, 4), delete("c", 1));

    assertThat(letters()).containsExactly("c3");
    assertThat(lines("SELECT id, n, document ->> 'n' FROM c ORDER BY 1"))
        .containsExactly("0|0|0", "2|1|1", "3|3|3", "4|2|2");
    assertThat(rows("a")).containsExactly("1>1");
    assertThat(lines("SELECT parent_id FROM c__items ORDER BY 1"))
        .containsExactly("0", "2", "3", "4");
  }

  @Test
  void aHistoryKeepsAStateThatHadToWait() {
    start(RELATED, "a");
    execute("ALTER TABLE a ADD UNIQUE (n)");
    deliver(delete("a", 0), put("a", 1, 5, 0), put("a", 1, 6, 0));
    assertThat(lines("SELECT ref FROM a_history WHERE id = '1' ORDER BY 1"))
        .containsExactly("5", "6");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "?autosave=always", "?preferQueryMode=simple"})
  void aDeferredKeyRejectsOnlyItsDocuments(String options) {
    connect(Lab.postgres().uri() + options, "{}");
    deliver(put("a", 0, 0), put("b", 0, 0));
    refer("a", "b", DEFERRED);
    deliver(put("a", 5, 9), put("a", 6, 9), put("a", 7, 9), put("a", 1, 1), put("b", 1, 0));
    deliver(delete("b", 1), put("a", 2, 0));
    assertThat(letters()).containsExactly("a5", "a6", "a7", "b1");
    assertThat(rows("a")).containsExactly("1>1", "2>0");
  }

  @Test
  void aDeferredKeyProtectsARowFromASweep() {
    chain("{}", DEFERRED);
    deliver(put("c", 1, 0));
    deliver(SnapshotMarkers.swept(collection("c"), source.generation()));
    assertThat(letters()).containsExactly("c0");
    assertThat(rows("c")).isEmpty();
  }

  @Test
  void aConstraintTriggerSeesWholeTransactions() {
    start("{}", "a");
    execute(
        """
        CREATE FUNCTION balanced() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS
          'BEGIN IF (SELECT sum(n) FROM a) <> 0 THEN RAISE check_violation; END IF; RETURN NULL; END';
        CREATE CONSTRAINT TRIGGER balanced AFTER INSERT ON a INITIALLY DEFERRED
          FOR EACH ROW EXECUTE FUNCTION balanced()
        """);
    source.begin();
    Change debit = put("a", 1, 0, -5);
    Change credit = put("a", 2, 0, 5);
    source.commit();
    deliver(debit, credit, put("a", 3, 0, 7));
    assertThat(letters()).containsExactly("a3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", CASCADE})
  void aRefillKeepsTheChildrenOfDocumentsThatStay(String options) {
    chain("{history: true}", options);
    deliver(put("c", 1, 0), put("c", 2, 0), put("b", 1, 1));
    deliver(
        put("next", 0, 0), put("next", 1, 7), source.rename(collection("next"), collection("c")));
    assertThat(rows("c")).containsExactly("1>7");
    assertThat(rows("b")).containsExactly("1>1");
    assertThat(lines("SELECT id, ref FROM c_history WHERE valid_to IS NULL ORDER BY 1"))
        .containsExactly("0|0", "1|7");
    assertThat(letters()).isEmpty();
  }

  /** Delivers with a checkpoint in which the snapshots of the chain have this state. */
  private void deliverDuring(CollectionCopy copy, Change... changes) {
    Parcel parcel = sink.newParcel();
    Stream.of(changes).forEach(parcel::add);
    Map<Namespace, CollectionCopy> all =
        Map.of(collection("a"), copy, collection("b"), copy, collection("c"), copy);
    parcel
        .send(
            source
                .checkpoint(TERM)
                .with(new CopyState(true, 1, true, all, 0, 0, false, CopyState.Edits.NONE)))
        .await();
  }

  @Test
  void aRefillWithoutEventsLeavesTheRowsToTheSweep() {
    chain("{}", CASCADE);
    deliverDuring(
        CollectionCopy.pending(null, source.generation(), true),
        source.rename(collection("unknown"), collection("c")));
    assertThat(lines("SELECT id FROM a")).containsExactly("0");
  }

  @Test
  void asksForSnapshotsAfterADropHasCascaded() {
    chain("{}", CASCADE);
    deliverDuring(CollectionCopy.empty(null, source.generation()), source.drop(collection("c")));
    assertThat(sink.parts().suspended()).containsOnlyKeys(collection("a"), collection("b"));
  }

  @Test
  void asksForASnapshotAfterACascadeThroughTheRowOfARejectedDocument() {
    chain("{}", CASCADE);
    CollectionCopy done = CollectionCopy.empty(null, source.generation());
    deliver(put("c", 1, 0), put("c", 2, 0), put("b", 1, 1), put("a", 1, 1));
    deliverDuring(done, put("b", 1, 9), put("b", 2, 9), delete("c", 2));
    assertThat(sink.parts().suspended()).isEmpty();

    deliverDuring(done, delete("c", 1));
    assertThat(sink.parts().suspended()).containsOnlyKeys(collection("a"));
  }

  @Test
  void dropsTheChildrenOfADatabaseFirst() {
    start("{}", "a", "b", "c");
    refer("a", "b", "");
    refer("c", "b", "");
    deliver(source.dropDatabase("shop"));
    assertThat(lines("SELECT id FROM b")).isEmpty();
    assertThat(letters()).isEmpty();
  }

  /**
   * Three tables refer to each other in a ring. Each change keeps all references and unique values
   * valid.
   */
  @ParameterizedTest
  @ValueSource(strings = {"", CASCADE, DEFERRED})
  void anyValidChangesArrive(String options) {
    record Fields(int ref, int n) {}
    chain("{}", options);
    refer("c", "a", options);
    List<String> names = List.of("a", "b", "c");
    names.forEach(it -> execute("ALTER TABLE %s ADD UNIQUE (n)".formatted(it)));
    List<Map<Integer, Fields>> tables = List.of(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
    Random random = new Random(options.length());
    for (int batch = 0; batch < Repeats.of(8, 150); batch++) {
      List<Change> changes = new ArrayList<>();
      while (changes.size() < 30) {
        int at = random.nextInt(3);
        int id = random.nextInt(1, 7);
        Fields next = new Fields(random.nextInt(7), random.nextInt(1, 9));
        Map<Integer, Fields> table = tables.get(at);
        if (random.nextInt(5) == 0
            && tables.get((at + 2) % 3).values().stream().noneMatch(it -> it.ref() == id)) {
          table.remove(id);
          changes.add(delete(names.get(at), id));
        } else if ((next.ref() == 0 || tables.get((at + 1) % 3).containsKey(next.ref()))
            && table.values().stream().noneMatch(it -> it.n() == next.n())) {
          table.put(id, next);
          changes.add(put(names.get(at), id, next.ref(), next.n()));
        }
      }
      deliver(changes.toArray(Change[]::new));
      assertThat(lines("SELECT id, reason FROM millrace_dead_letters"))
          .as("batch %d", batch)
          .isEmpty();
      for (int at = 0; at < 3; at++) {
        assertThat(
                lines(
                    "SELECT id, ref, n FROM %s WHERE id <> '0' ORDER BY 1"
                        .formatted(names.get(at))))
            .isEqualTo(
                tables.get(at).entrySet().stream()
                    .map(it -> it.getKey() + "|" + it.getValue().ref() + "|" + it.getValue().n())
                    .toList());
      }
    }
  }
}
