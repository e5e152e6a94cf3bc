package dev.millrace.engine.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The schedule of scans, on a clock that counts steps. */
class RescansTest {
  private static final int PAUSE = 20;
  private static final int STEPS = 10_000;

  private final Map<String, List<Integer>> ends = new HashMap<>();
  private final List<Integer> idle = new ArrayList<>();
  private final List<Integer> listings = new ArrayList<>();

  @Test
  void shortScansStayTogether() {
    run(Map.of("a", 2, "b", 15));

    assertThat(longestGap(endsOf("a"))).isEqualTo(longestGap(endsOf("b")));
  }

  @Test
  void smallCollectionIsScannedBesideOneThatNeverEnds() {
    run(Map.of("small", 2, "endless", STEPS));

    assertThat(longestGap(endsOf("small"))).isBetween(PAUSE, 2 * PAUSE);
  }

  @Test
  void looksForNewCollectionsDuringALongScan() {
    run(Map.of("endless", STEPS));

    assertThat(longestGap(listings)).isBetween(PAUSE, 2 * PAUSE);
  }

  @Test
  void longScansNeitherDelayASmallOneNorOverlapForEver() {
    run(Map.of("small", 2, "medium", 170, "large", 830, "huge", 1_000));

    assertThat(longestGap(endsOf("small"))).isLessThan(3 * PAUSE);
    assertThat(longestGap(idle)).isBetween(1_000, 2_000);
  }

  private void run(Map<String, Integer> durations) {
    CatalogFixture fixture = CatalogFixture.startingFrom(CopyState.NEW, name -> true);
    SnapshotProgress progress = fixture.context().progress();
    Rescans rescans = new Rescans(fixture.context(), fixture.catalog(), Duration.ofNanos(PAUSE));
    CollectionCopy begun = CollectionCopy.pending(new UUID(0, 1), Generation.NONE, true);
    durations.keySet().forEach(name -> progress.become(new Namespace("shop", name), begun));
    progress.listed();
    Map<String, Integer> worked = new HashMap<>();
    for (int now = 1; now < STEPS; now++) {
      rescans.advance(now);
      for (CollectionSnapshot each : List.copyOf(progress.pending())) {
        each.markPresent(new Entry.Copyable(new UUID(0, 1), false, 1, 1));
        String name = each.namespace.collection();
        if (worked.merge(name, 1, Integer::sum) % durations.getOrDefault(name, 1) == 0) {
          progress.become(each.namespace, begun.done());
          ends.computeIfAbsent(name, any -> new ArrayList<>()).add(now);
        }
      }
      if (fixture.catalog().takeListingWanted()) {
        listings.add(now);
      }
      if (!progress.isAnyPending()) {
        progress.commit(now);
        idle.add(now);
      }
    }
  }

  private List<Integer> endsOf(String name) {
    return ends.getOrDefault(name, List.of());
  }

  private static int longestGap(List<Integer> times) {
    int longest = STEPS - times.getLast();
    for (int i = 1; i < times.size(); i++) {
      longest = Math.max(longest, times.get(i) - times.get(i - 1));
    }
    return longest;
  }
}
