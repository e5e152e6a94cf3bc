package dev.millrace.source.mongo.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LookupPartsTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final int IDS = 4_000;

  private final LookupParts parts = new LookupParts();

  private List<List<Integer>> divide(int ids) {
    return parts.divide(ORDERS, IntStream.range(0, ids).boxed().toList());
  }

  /** Returns the number of parts after a lookup in which each document has waited this long. */
  private int afterLookup(long waitMicros, long cpuMicros) {
    int count = divide(IDS).size();
    parts.measured(ORDERS, IDS, 0, count, 1_000 * IDS * (waitMicros / count + cpuMicros));
    return divide(IDS).size();
  }

  /** Returns the number of parts after a lookup in which each request has taken a second. */
  private int afterDelayedLookup() {
    parts.measured(ORDERS, IDS, 0, divide(IDS).size(), 1_000_000_000);
    return divide(IDS).size();
  }

  @Test
  void rarelyDividesIfAPartTakesAsLongAsTheWhole() {
    assertThat(IntStream.range(0, 200).filter(any -> afterDelayedLookup() > 1).count())
        .isBetween(2L, 10L);
  }

  @Test
  void aFastLookupDoesNotEndThePause() {
    IntStream.range(0, 100).forEach(any -> afterDelayedLookup());
    afterLookup(0, 15);

    assertThat(afterDelayedLookup()).isEqualTo(1);
  }

  @Test
  void dividesAgainOnceThatHelps() {
    IntStream.range(0, 1_000).forEach(any -> afterDelayedLookup());
    IntStream.range(0, 70).forEach(any -> afterLookup(600, 15));

    assertThat(List.of(afterLookup(600, 15), afterLookup(600, 15))).containsOnly(8);
  }

  @Test
  void soonDividesFurtherIfTheStorageBecomesSlower() {
    assertThat(afterLookup(130, 15)).isEqualTo(2);
    afterLookup(2_000, 15);

    assertThat(List.of(afterLookup(2_000, 15), afterLookup(2_000, 15))).containsOnly(8);
  }

  @Test
  void leavesALookupFromTheCacheWhole() {
    assertThat(afterLookup(0, 40)).isEqualTo(1);
  }

  @Test
  void dividesWhileTheServerWaitsEvenIfItHasOnlyOneCore() {
    assertThat(List.of(afterLookup(600, 15), afterLookup(600, 15))).containsOnly(8);
    assertThat(List.of(afterLookup(0, 15), afterLookup(0, 15))).containsExactly(2, 1);
  }

  @Test
  void leavesALookupOfLargeDocumentsFromTheCacheWhole() {
    parts.measured(ORDERS, 200, 200 * 20_000, 1, 200 * 250_000);

    assertThat(divide(IDS)).hasSize(1);
  }

  @Test
  void ignoresTheTimeOfASmallLookup() {
    parts.measured(ORDERS, 10, 0, 1, 1_000_000_000);

    assertThat(divide(IDS)).hasSize(1);
  }

  @Test
  void givesEachIdToOnePartAndKeepsSmallLookupsWhole() {
    afterLookup(600, 15);

    assertThat(divide(0)).containsExactly(List.of());
    assertThat(divide(99)).hasSize(1);
    assertThat(divide(1_003).stream().flatMap(List::stream))
        .containsExactlyElementsOf(IntStream.range(0, 1_003).boxed().toList());
    assertThat(parts.divide(new Namespace("shop", "users"), divide(IDS).getFirst())).hasSize(1);
  }
}
