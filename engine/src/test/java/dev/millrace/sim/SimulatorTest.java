package dev.millrace.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Operation;
import dev.millrace.testing.Repeats;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Many simulated runs in which nothing may go wrong, and for each fault that was put in on purpose
 * as many as it takes to find it.
 */
class SimulatorTest {
  private static final int SEEDS = Repeats.of(300, 1_000, 3_000);

  private static final int SEEDS_FOR_MUTANTS = 3_000;

  @BeforeAll
  static void quietly() {
    Simulator.quietly();
  }

  @Test
  void holdsEveryInvariantAndFindsEveryMutant() throws IOException {
    List<Simulator.Found> failing = Simulator.failing(1, SEEDS, 1);
    failing.forEach(found -> {
      throw new AssertionError(found.text(), found.fault());
    });
    Map<Mutant, Integer> mutants = Simulator.mutants(MutantSeeds.read(), SEEDS_FOR_MUTANTS);
    System.out.println(
        "simulator: "
            + SEEDS
            + " seeds, nothing found; mutants found by these seeds: "
            + mutants.entrySet().stream()
                .map(entry -> entry.getKey().words() + " " + entry.getValue())
                .collect(Collectors.joining(", ")));
    assertThat(mutants).doesNotContainValue(0);
    if (Boolean.getBoolean("write.seeds")) {
      MutantSeeds.write(mutants);
    } else if (!mutants.equals(MutantSeeds.read())) {
      System.out.println("simulator: stale seeds slow this test; run " + MutantSeeds.HOW_TO_WRITE);
    }
  }

  @Test
  void holdsEveryInvariantIfTheSinkCommitsSeveralBatchesTogether() {
    assertThat(Simulator.failing(-SEEDS / 2, SEEDS / 2, 1))
        .extracting(Simulator.Found::text)
        .isEmpty();
  }

  @Test
  void holdsEveryInvariantIfSideConnectionsWriteSnapshots() {
    runSeeds(
        List.of(SinkKind.VERSIONED_TABLE_WITH_STATE), world -> world.hasSideConnections = true);
  }

  @Test
  void holdsEveryInvariantIfSnapshotsLeaveAppendedDocumentsToTheStream() {
    runSeeds(List.of(SinkKind.values()), world -> world.knowsEnds = true);
  }

  @Test
  void holdsEveryInvariantIfUpdatesArePatches() {
    runSeeds(List.of(SinkKind.values()), world -> world.variations.add(Variation.DELTA));
  }

  /** As for Kafka Connect, whose topics cannot be renamed. */
  @Test
  void holdsEveryInvariantIfTheStreamWaitsForOrderedSnapshots() {
    runSeeds(
        Stream.of(SinkKind.values()).filter(SinkKind::isLog).toList(),
        world ->
            world.variations.addAll(Set.of(Variation.ORDERED_SNAPSHOTS, Variation.COPIES_RENAMED)));
  }

  @Test
  void holdsEveryInvariantIfTheStreamWaitsOnlyForFirstSnapshots() {
    runSeeds(
        Stream.of(SinkKind.values()).filter(SinkKind::isLog).toList(),
        world ->
            world.variations.addAll(
                Set.of(
                    Variation.ORDERED_SNAPSHOTS,
                    Variation.COPIES_RENAMED,
                    Variation.STREAMS_DURING_LATER_SNAPSHOTS)));
  }

  @Test
  void removesNoRowOfAnArchive() {
    runSeeds(
        List.of(SinkKind.values()),
        world ->
            world.operations.retainAll(
                Set.of(Operation.INSERT, Operation.UPDATE, Operation.REPLACE, Operation.CREATE)));
  }

  @Test
  void holdsEveryInvariantIfTablesOftenRejectWrites() {
    runSeeds(
        Stream.of(SinkKind.values()).filter(SinkKind::suspends).toList(),
        world -> world.rejectsOften = true);
  }

  @Test
  void holdsEveryInvariantIfArchivesOftenRejectWrites() {
    runSeeds(
        Stream.of(SinkKind.values()).filter(SinkKind::suspends).toList(),
        world -> {
          world.rejectsOften = true;
          world.operations.retainAll(
              Set.of(Operation.INSERT, Operation.UPDATE, Operation.REPLACE, Operation.CREATE));
        });
  }

  @Test
  void fillsTablesAgainThatWereEmptiedBetweenTwoRuns() {
    runSeeds(
        Stream.of(SinkKind.values()).filter(SinkKind::suspends).toList(),
        world -> world.emptiesTables = true);
  }

  private static void runSeeds(List<SinkKind> kinds, Consumer<World> setUp) {
    for (int seed = 1; seed <= Integer.getInteger("sim.seeds", SEEDS / 4); seed++) {
      Trace trace = new Trace(true);
      try {
        Simulation.run(seed, kinds.get(seed % kinds.size()), Mutant.NONE, trace, setUp);
      } catch (AssertionError fault) {
        throw new AssertionError(
            "seed %d: %s\n%s".formatted(seed, fault.getMessage(), trace.text()), fault);
      }
    }
  }

  /** One seed again, with its trace. */
  @Test
  @EnabledIfSystemProperty(named = "sim.seed", matches = "-?\\d+")
  void replays() {
    long seed = Long.getLong("sim.seed", 1);
    Mutant mutant = Mutant.valueOf(System.getProperty("sim.mutant", "NONE"));
    System.out.println(Simulator.traced(seed, mutant));
    Simulator.run(seed, mutant)
        .ifPresent(found -> {
          throw new AssertionError(found.fault());
        });
  }

  /** {@code bench/soak simulate}. */
  @Test
  @EnabledIfSystemProperty(named = "sim.minutes", matches = "\\d+")
  void runsForMinutes() {
    Simulator.soak(Long.getLong("sim.minutes", 1));
  }
}
