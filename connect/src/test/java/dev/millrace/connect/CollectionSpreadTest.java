package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.connect.offsets.CollectionRange;
import dev.millrace.connect.offsets.DividedCollections;
import dev.millrace.connect.task.TaskCollections;
import dev.millrace.model.Namespace;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;

class CollectionSpreadTest {
  private static final long GIGABYTE = 1L << 30;

  private static Namespace name(int number) {
    return new Namespace("shop", "c" + number);
  }

  private static List<Set<Namespace>> named(List<TaskCollections> tasks) {
    return tasks.stream().filter(each -> !each.isCatchAll()).map(TaskCollections::names).toList();
  }

  @Test
  void givesEachCollectionToOneTaskAndTheRestToTheLast() {
    Random random = new Random(1);
    for (int round = 0; round < 1_000; round++) {
      Map<Namespace, Long> sizes = new HashMap<>();
      for (int i = random.nextInt(30); i > 0; i--) {
        sizes.put(name(i), random.nextLong(-1, 10 * GIGABYTE));
      }
      int most = 1 + random.nextInt(8);
      List<TaskCollections> tasks =
          new CollectionSpread(sizes, DividedCollections.NONE).assign(most, List.of());
      assertThat(tasks).hasSizeBetween(1, most);
      Set<Namespace> all = new HashSet<>();
      named(tasks)
          .forEach(names -> {
            assertThat(names).isNotEmpty();
            assertThat(Collections.disjoint(names, all)).isTrue();
            all.addAll(names);
          });
      assertThat(tasks.getLast()).isEqualTo(new TaskCollections(true, all));
    }
  }

  private static DividedCollections divided(Map<Namespace, Integer> parts) {
    Map<Namespace, List<BsonValue>> cuts = new HashMap<>();
    parts.forEach((name, count) -> {
      if (count > 1) {
        cuts.put(name, IntStream.range(1, count).<BsonValue>mapToObj(BsonInt32::new).toList());
      }
    });
    return new DividedCollections(cuts);
  }

  @Test
  void spreadsTheRangesOfLargeCollectionsOverAllTasks() {
    Random random = new Random(2);
    for (int round = 0; round < 1_000; round++) {
      Map<Namespace, Long> sizes = new HashMap<>();
      for (int i = 1 + random.nextInt(10); i > 0; i--) {
        sizes.put(name(i), random.nextLong(GIGABYTE, (i == 1 ? 100 : 10) * GIGABYTE));
      }
      int most = 2 + random.nextInt(7);
      DividedCollections divided = divided(CollectionSpread.rangeCounts(sizes, most));
      List<TaskCollections> tasks = new CollectionSpread(sizes, divided).assign(most, List.of());

      assertThat(tasks).hasSizeBetween(1, most);
      double[] loads = new double[tasks.size()];
      List<CollectionRange> ranges = divided.ranges();
      for (int i = 0; i < ranges.size(); i++) {
        Namespace name = ranges.get(i).namespace();
        loads[i % tasks.size()] +=
            (double) sizes.get(name) / (divided.boundaries().get(name).size() + 1);
      }
      Set<Namespace> others = new HashSet<>(sizes.keySet());
      others.removeAll(divided.names());
      for (int i = 0; i < tasks.size() - 1; i++) {
        for (Namespace name : tasks.get(i).names()) {
          loads[i] += sizes.get(name);
          assertThat(others.remove(name)).isTrue();
        }
      }
      assertThat(tasks.getLast()).matches(TaskCollections::isCatchAll);
      loads[tasks.size() - 1] += others.stream().mapToLong(sizes::get).sum();
      double share = sizes.values().stream().mapToLong(each -> each).sum() / (double) most;
      assertThat(Arrays.stream(loads).max().orElseThrow())
          .as("%s of %s over %d", divided.ranges(), sizes, most)
          .isLessThan(2.6 * share);
      // More or fewer tasks: the same ranges in other tasks.
      assertThat(new CollectionSpread(sizes, divided).assign(1, List.of()))
          .containsExactly(TaskCollections.ALL);
    }
  }

  @Test
  void dividesACollectionThatIsAlone() {
    Map<Namespace, Long> sizes = Map.of(name(0), 10 * GIGABYTE);
    assertThat(CollectionSpread.rangeCounts(sizes, 3)).isEqualTo(Map.of(name(0), 3));
    assertThat(new CollectionSpread(sizes, divided(Map.of(name(0), 3))).assign(3, List.of()))
        .containsExactly(TaskCollections.NONE, TaskCollections.NONE, TaskCollections.ALL);
  }

  @Test
  void givesTheLargestCollectionATaskOfItsOwn() {
    Map<Namespace, Long> sizes = new HashMap<>(Map.of(name(0), 10 * GIGABYTE));
    for (int i = 1; i < 10; i++) {
      sizes.put(name(i), GIGABYTE);
    }
    assertThat(named(new CollectionSpread(sizes, DividedCollections.NONE).assign(2, List.of())))
        .containsExactly(Set.of(name(0)));
  }

  @Test
  void keepsTheTasksOfBeforeUntilTheLoadIsUneven() {
    Map<Namespace, Long> sizes = new HashMap<>();
    for (int i = 0; i < 8; i++) {
      sizes.put(name(i), GIGABYTE);
    }
    List<TaskCollections> before =
        new CollectionSpread(sizes, DividedCollections.NONE).assign(3, List.of());
    sizes.put(name(8), GIGABYTE / 10);
    assertThat(new CollectionSpread(sizes, DividedCollections.NONE).assign(3, named(before)))
        .isEqualTo(before);
    for (int i = 9; i < 12; i++) {
      sizes.put(name(i), 4 * GIGABYTE);
    }
    assertThat(new CollectionSpread(sizes, DividedCollections.NONE).assign(3, named(before)))
        .isNotEqualTo(before);
  }

  @Test
  void collectionsThatMustStayTogetherLeaveTheirTasksForTheLast() {
    Map<Namespace, Long> sizes = Map.of(name(0), 9L << 20, name(1), 8L << 20, name(2), 0L);
    assertThat(
            named(
                new CollectionSpread(sizes, DividedCollections.NONE, Set.of(name(0), name(1)))
                    .assign(3, List.of(Set.of(name(1))))))
        .containsExactly(Set.of(name(2)));
  }
}
