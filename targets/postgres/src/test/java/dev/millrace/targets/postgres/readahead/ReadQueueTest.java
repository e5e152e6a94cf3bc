package dev.millrace.targets.postgres.readahead;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.targets.postgres.readahead.BatchKeys.Keys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReadQueueTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final KeyedTable PARENT = new KeyedTable("orders", "id", false);
  private static final KeyedTable CHILD = new KeyedTable("items", "parent_id", false);

  private final ReadQueue queue = new ReadQueue();

  @BeforeEach
  void findTables() {
    queue.limitRows(10, 40);
    queue.addTables(Map.of(ORDERS, List.of(PARENT, CHILD)));
  }

  private static BatchKeys keys(int from, int to) {
    List<String> ids = IntStream.range(from, to).mapToObj(Integer::toString).toList();
    return new BatchKeys(List.of(new Keys(ORDERS, ids)), true, true);
  }

  private List<String> takeAll() throws InterruptedException {
    List<String> reads = new ArrayList<>();
    for (ReadQueue.Read it = queue.take(Duration.ZERO);
        it != null;
        it = queue.take(Duration.ZERO)) {
      reads.add("%s %s-%s".formatted(it.table.quotedName(), it.ids.getFirst(), it.ids.getLast()));
      queue.finish(it);
    }
    return reads;
  }

  @Test
  void givesOutTheEndOfThisBatchAndThenTheBeginningOfTheNext() throws InterruptedException {
    ReadQueue.Batch written = queue.add(keys(0, 15), false);
    queue.add(keys(20, 45), false);

    assertThat(takeAll())
        .containsExactly(
            "orders 5-14",
            "items 5-14",
            "orders 0-4",
            "items 0-4",
            "orders 20-29",
            "items 20-29",
            "orders 30-39",
            "items 30-39");
    queue.remove(written);
    assertThat(takeAll()).containsExactly("orders 40-44", "items 40-44");
  }

  @Test
  void readsNothingBesideTheBatchOfAComparison() throws InterruptedException {
    ReadQueue.Batch alone = queue.add(keys(0, 5), true);
    queue.add(keys(20, 25), false);
    assertThat(takeAll()).isEmpty();

    queue.remove(alone);
    assertThat(takeAll()).containsExactly("orders 20-24", "items 20-24");
  }

  @Test
  void waitsUntilForgottenTablesAreFoundAgain() throws InterruptedException {
    queue.add(keys(0, 15), false);
    ReadQueue.Read running = queue.take(Duration.ZERO);
    queue.forgetTables();
    assertThat(takeAll()).isEmpty();
    assertThat(queue.awaitFinished(Duration.ZERO)).isFalse();
    assertThat(queue.collectionsWithoutTables()).containsExactly(ORDERS);

    queue.finish(running);
    assertThat(queue.awaitFinished(Duration.ZERO)).isTrue();
    findTables();
    queue.skip(CHILD);
    assertThat(takeAll()).containsExactly("orders 0-4");
  }

  @Test
  void samplesCollectionsInProportionAndNoKeyTwice() {
    Keys many = keys(0, 900).collections().getFirst();
    Keys few =
        new Keys(new Namespace("shop", "users"), keys(1_000, 1_100).collections().getFirst().ids());
    BatchKeys batch = new BatchKeys(List.of(few, many), true, true);

    assertThat(batch.sample(0, 10))
        .containsExactly(
            new Keys(ORDERS, many.ids().subList(0, 9)),
            new Keys(few.collection(), List.of("1000")));
    assertThat(batch.sample(1, 10))
        .containsExactly(
            new Keys(ORDERS, many.ids().subList(450, 459)),
            new Keys(few.collection(), List.of("1050")));
  }
}
