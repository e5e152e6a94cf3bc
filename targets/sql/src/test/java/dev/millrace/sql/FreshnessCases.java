package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.Changes;
import dev.millrace.testing.CopyStates;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What readers find in {@code millrace_freshness}. */
public abstract class FreshnessCases {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Namespace ODD = new Namespace("shop", "it's 100%");
  private static final CopyState BOTH = CopyStates.copied(ORDERS, ODD);
  private static final Term TERM = new Term(1);

  /** Times in the future are no backlog, however slowly the test runs. */
  private final long origin = Instant.now().getEpochSecond() + 86_400;

  private Sink sink;

  protected abstract FreshDatabase place();

  /** Statements after which the table {@code orders} rejects all writes, but loses nothing. */
  protected abstract String rejectWritesSql();

  @BeforeEach
  void start() {
    sink = place().open(TableOptions.USUAL, "shop");
    sink.fence(TERM, Optional.empty());
  }

  @AfterEach
  void close() {
    sink.close();
  }

  @Test
  void followsThePositionAndTheCollections() {
    deliver(1, BOTH.again(Set.of(ODD)));
    assertThat(completeUpTo(1)).containsExactly("orders");
    assertThat(where("complete_up_to IS NULL AND NOT streaming")).containsExactly(ODD.collection());

    deliver(2, BOTH);
    deliver(3, BOTH);
    assertThat(completeUpTo(3)).hasSize(2);

    deliver(4, CopyStates.copied(ORDERS));
    assertThat(where("TRUE")).containsExactly("orders");
  }

  @Test
  void stopsInTheBatchThatSuspendsATable() {
    sink.parts().suspending().orElseThrow().continuesFrom(deliver(1, BOTH), Set.of());
    reading().execute(rejectWritesSql());

    deliver(2, BOTH);

    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    assertThat(completeUpTo(2)).containsExactly(ODD.collection());
    assertThat(completeUpTo(1)).containsExactly("orders");
    restart();
    assertThat(completeUpTo(1)).containsExactly("orders");
  }

  @Test
  void advancesManyRowsRarely() {
    CopyState many =
        CopyStates.copied(
            IntStream.range(0, 2_000)
                .mapToObj(i -> new Namespace("shop", "c" + i))
                .toArray(Namespace[]::new));
    deliver(-900_000, many);
    deliver(-890_000, many);
    assertThat(completeUpTo(-900_000)).as("in a backlog").hasSize(2_000);

    deliver(0, many);
    deliver(39, many);
    assertThat(completeUpTo(0)).hasSize(2_000);

    deliver(40, many);
    assertThat(completeUpTo(40)).hasSize(2_000);
  }

  @Test
  void continuesWithoutTheTableAndCreatesItAtTheNextStart() {
    deliver(1, BOTH);
    reading().execute("DROP TABLE millrace_freshness");

    deliver(2, BOTH);
    assertThat(reading().count(ORDERS)).isEqualTo(2);

    restart();
    assertThat(completeUpTo(2)).hasSize(2);
  }

  @Test
  void startsAlthoughTheDatabaseRefusesTheRows() {
    deliver(1, BOTH);
    reading().execute("ALTER TABLE millrace_freshness RENAME COLUMN streaming TO hidden");

    restart();
    deliver(2, BOTH);

    assertThat(reading().count(ORDERS)).isEqualTo(2);
    assertThat(completeUpTo(1)).hasSize(2);
  }

  @Test
  void aStartWithdrawsTheTimeOfADroppedTable() {
    deliver(1, BOTH);
    reading().execute("DROP TABLE orders");

    restart();

    assertThat(where("complete_up_to IS NULL")).containsExactly("orders");
  }

  private void restart() {
    close();
    start();
  }

  private Checkpoint deliver(int second, CopyState progress) {
    Changes source = new Changes((origin + second) << 32 | 1);
    Change order = source.insert(ORDERS, BsonDocument.parse("{_id: %d}".formatted(second)));
    Parcel batch = sink.newParcel();
    batch.add(order);
    return batch.send(source.checkpoint(TERM).with(progress)).await();
  }

  private List<String> completeUpTo(int second) {
    return where("complete_up_to = '%s'".formatted(Instant.ofEpochSecond(origin + second)));
  }

  private List<String> where(String condition) {
    return reading().lines("SELECT collection_name FROM millrace_freshness WHERE " + condition);
  }

  private Reading reading() {
    return new Reading(place());
  }
}
