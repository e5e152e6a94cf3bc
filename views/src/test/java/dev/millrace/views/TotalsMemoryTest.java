package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.ClientSession;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.Lab;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.query.ViewMemory;
import dev.millrace.views.query.ViewMemory.Claim;
import dev.millrace.views.query.ViewRules;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What totals do with a small {@link ViewMemory}, and with bursts of changes. */
@NeedsServers
@SystemTest
class TotalsMemoryTest extends OrderTotals {
  private final ViewMemory memory = new ViewMemory(1 << 20);
  private final AtomicLong clock = new AtomicLong();
  private final AtomicInteger loadedDocuments = new AtomicInteger();
  private final ViewRules rules =
      new ViewRules.WithoutPauses() {
        @Override
        public ViewMemory memory() {
          return memory;
        }

        @Override
        public long nanoTime() {
          return clock.get();
        }

        @Override
        public BsonDocument loadedTerms(BsonDocument terms) {
          loadedDocuments.incrementAndGet();
          return terms;
        }
      };

  @Test
  void manyGroupsStayRightAndGiveAllMemoryBack() {
    insert(0, 12_000, i -> "v: %d, k: %d".formatted(i, i % 6_000));
    try (ViewTables tables =
        follow("{$group: {_id: '$k', v: {$sum: '$v'}, high: {$max: '$v'}}}", rules)) {
      orders.updateMany(Filters.lt("_id", 900), Updates.inc("v", 1));
      assertThat(tables.difference()).isEmpty();
      assertThat(tables.state().method()).isEqualTo("by differences");
      assertThat(memory.heldBytes()).isLessThan(1 << 19);
    }
    assertThat(memory.heldBytes()).isZero();
  }

  @Test
  void changesThatExceedOnlyTheMemoryKeepTheTotals() {
    insert(0, 4_500, i -> "v: 1");
    try (ViewTables tables = follow(TOTAL, rules)) {
      costOfChange(0, tables);
      long loadedAt = tables.lastWholeRead("v");

      orders.updateMany(new BsonDocument(), Updates.inc("v", 1));

      assertThat(tables.difference()).isEmpty();
      assertThat(tables.lastWholeRead("v")).isEqualTo(loadedAt);
    }
  }

  @Test
  void aBurstIsReadWholeAndTheTotalsReturnInAQuietTime() {
    insert(0, 8_000, i -> "v: 1");
    try (ViewTables tables = follow(TOTAL, rules)) {
      long loadedAt = tables.lastWholeRead("v");
      try (ClientSession session = Lab.mongo().client().startSession()) {
        session.withTransaction(
            () -> orders.updateMany(session, new BsonDocument(), Updates.inc("v", 1)));
      }
      assertThat(tables.difference()).isEmpty();
      assertThat(tables.lastWholeRead("v")).isGreaterThan(loadedAt);
      costOfChange(0, tables);
      assertThat(loadedDocuments)
          .as("neither the burst nor its last change waits for a load")
          .hasValue(8_000);

      clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
      stepUntilDifferences(tables);
      assertThat(costOfChange(0, tables)).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void smallRoundsAddUpToABurstOnlyWhileTheStreamIsBehind(boolean isBehind) {
    ViewRules lagging =
        new ViewRules.WithoutPauses() {
          @Override
          public boolean isBehind(Duration lagOfStream) {
            return isBehind;
          }

          @Override
          public long nanoTime() {
            return 0;
          }
        };
    insert(0, 1, i -> "v: 1");
    try (ViewTables tables = follow(TOTAL, lagging)) {
      long loadedAt = tables.lastWholeRead("v");
      for (int from = 1; from < 6_000; from += 2_000) {
        insert(from, from + 2_000, i -> "v: 1");
        assertThat(tables.difference()).isEmpty();
      }
      assertThat(tables.lastWholeRead("v") > loadedAt).isEqualTo(isBehind);
    }
  }

  @Test
  void aTransactionCountsWholeIfOtherViewsTakeTheMemoryWhileItsKeysWait() {
    ViewMemory large = new ViewMemory(1 << 30);
    AtomicBoolean isPaused = new AtomicBoolean();
    ViewRules pausing =
        new ViewRules.WithoutPauses() {
          @Override
          public ViewMemory memory() {
            return large;
          }

          @Override
          public long nanoTime() {
            return clock.get();
          }

          @Override
          public long pauseNanos(long workNanos) {
            return isPaused.get() ? 1 : 0;
          }
        };
    insert(0, 1, i -> "v: 1");
    try (ViewTables tables = follow(TOTAL, pausing)) {
      isPaused.set(true);
      // The view counts its memory again when it releases the keys of this round.
      insertTogether(500);
      tables.catchUp();
      insertTogether(4_500);
      tables.readStream();
      large.claim(ViewMemory.Use.CHANGES).hold(1 << 30);
      isPaused.set(false);
      clock.incrementAndGet();
      assertThat(tables.difference()).isEmpty();
    }
  }

  @Test
  void aTableStaysCurrentWhileOtherViewsLoad() {
    while (memory.tryBeginLoad()) {
      // The loads of other views take all turns.
    }
    insert(0, 3_000, i -> "v: 1");
    try (ViewTables tables = follow(TOTAL, rules)) {
      clock.addAndGet(TimeUnit.SECONDS.toNanos(1));
      orders.deleteOne(Filters.eq(1));
      assertThat(tables.difference()).isEmpty();
      assertThat(tables.state().description()).contains("other views are loading");

      memory.endLoad();
      clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
      stepUntilDifferences(tables);
      assertThat(costOfChange(0, tables)).isEqualTo(2);
    }
  }

  @Test
  void aSmallRoundWaitsForNoOtherView() {
    insert(0, 100, i -> "v: 1");
    List<Claim> others = Stream.of(ViewMemory.Use.values()).map(memory::claim).toList();
    others.forEach(it -> it.await(1 << 30));
    try (ViewTables tables = follow(TOTAL, rules)) {
      assertThat(costOfChange(0, tables)).isEqualTo(2);
    }
  }

  private void insertTogether(int count) {
    try (ClientSession session = Lab.mongo().client().startSession()) {
      session.withTransaction(() ->
          orders.insertMany(
              session, Stream.generate(() -> Bson.of("v", Bson.ONE)).limit(count).toList()));
    }
  }

  private static void stepUntilDifferences(ViewTables tables) {
    while (!tables.state().method().equals("by differences")) {
      tables.step();
    }
  }
}
