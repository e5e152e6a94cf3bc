package dev.millrace.testing.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.millrace.lab.Lab;
import dev.millrace.testing.Repeats;
import dev.millrace.testing.faults.FaultScenario.Purpose;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the {@link FaultScenario} once for each request that the target gets, and each way in which
 * that request can fail. Afterwards the rows must be right, without a dead letter, a suspension or
 * a new snapshot.
 *
 * <p>The build runs a sample, and {@code bench/soak} all of it. {@code -Dfaults.runs} and {@code
 * -Dfaults.seed} choose another sample; {@code -Dfaults.only} is a pattern for the names of runs.
 * {@code -Dfaults.cover} keeps a small part of them that still reaches every request. Most of a run
 * is waiting, so {@code -Dfaults.parallel} of them run at the same time.
 */
public abstract class FaultContractTest extends HeldBatchContractTest {
  private static final int RUNS =
      Integer.getInteger("faults.runs", Repeats.of(4, 6, Integer.MAX_VALUE));

  private record Run(Purpose purpose, int index, String request, Fault fault) {
    String name() {
      return "%s, %s at request %d, %s".formatted(purpose, fault, index, request);
    }
  }

  /** The errors that the server's documentation describes as passing, and one that is unknown. */
  protected abstract List<String> passingErrors();

  /** The ways in which a request can fail, besides a refusal. */
  protected List<Fault> otherFaults() {
    return List.of(new Fault.AnswerLost(), new Fault.Hangs());
  }

  /** The names of runs that have found a bug. Every sample begins with them. */
  protected List<String> regressions() {
    return List.of();
  }

  @TestFactory
  Stream<DynamicTest> survivesAFaultOfAnyRequest() throws Exception {
    List<Fault> faults = new ArrayList<>(otherFaults());
    passingErrors().forEach(error -> faults.add(new Fault.Refused(error)));
    List<Run> runs = new ArrayList<>();
    for (Purpose purpose : Purpose.values()) {
      FaultTrigger counting = FaultTrigger.never();
      run(purpose, counting);
      List<String> requests = counting.requests();
      for (int i = 0; i < requests.size(); i++) {
        int index = Collections.frequency(requests.subList(0, i), requests.get(i));
        for (Fault fault : faults) {
          runs.add(new Run(purpose, index, requests.get(i), fault));
        }
      }
    }
    regressions().forEach(name -> assertThat(runs).map(Run::name).contains(name));
    runs.removeIf(run -> !ONLY.matcher(run.name()).find());
    assertThat(runs).as("runs with a fault").isNotEmpty();
    // Timing can add a request. A shuffle would then choose a wholly different sample.
    runs.sort(
        Comparator.comparingLong(
            it -> new SplittableRandom(SEED + it.name().hashCode()).nextLong()));
    ExecutorService pool = Executors.newFixedThreadPool(PARALLEL);
    List<DynamicTest> started =
        variedFirst(Boolean.getBoolean("faults.cover") ? cover(runs) : runs)
            .sorted(Comparator.comparing(it -> !regressions().contains(it.name())))
            .limit(RUNS)
            .map(it -> start(it, pool))
            .toList();
    System.out.printf(
        "%s: %d of %d runs%n", getClass().getSimpleName(), started.size(), runs.size());
    return started.stream().onClose(pool::shutdownNow);
  }

  private DynamicTest start(Run run, ExecutorService pool) {
    Future<?> done =
        pool.submit(() -> {
          FaultTrigger trigger = new FaultTrigger(run.request(), run.index(), run.fault());
          run(run.purpose(), trigger);
          if (!trigger.hasFired()) {
            // Timing decides how changes form batches. A skip would fail the build at random.
            System.out.println("the request never came: " + run.name());
          }
          return null;
        });
    return dynamicTest(run.name(), done::get);
  }

  /** Few runs in which each request fails once, and each kind of request gets each fault once. */
  private List<Run> cover(List<Run> runs) {
    Set<List<?>> covered = new HashSet<>();
    List<Run> chosen = new ArrayList<>();
    for (int gain = 2; gain > 0; gain--) {
      for (Run run : runs) {
        List<List<?>> aspects =
            List.of(
                List.of(run.purpose(), run.request(), run.index()),
                List.of(run.request(), run.fault()));
        if (aspects.stream().filter(it -> !covered.contains(it)).count() == gain) {
          covered.addAll(aspects);
          chosen.add(run);
        }
      }
    }
    return Stream.concat(
            chosen.stream(), runs.stream().filter(it -> regressions().contains(it.name())))
        .distinct()
        .toList();
  }

  /** Each kind of request gets each kind of fault once, before any such pair comes again. */
  private static Stream<Run> variedFirst(List<Run> runs) {
    Map<List<Object>, Integer> seen = new HashMap<>();
    Map<Run, Integer> rounds = new HashMap<>();
    for (Run run : runs) {
      rounds.put(run, seen.merge(List.of(run.request(), run.fault().getClass()), 1, Integer::sum));
    }
    return runs.stream().sorted(Comparator.comparing(rounds::get));
  }

  private void run(Purpose purpose, FaultTrigger trigger) throws Exception {
    String name = Lab.freshName("faults");
    try (FaultyTarget target = newTarget(name, trigger);
        FaultScenario scenario = new FaultScenario(name, purpose, target, trigger)) {
      try {
        scenario.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(scenario.toString(), e);
      }
    }
  }
}
