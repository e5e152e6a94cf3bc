package dev.millrace.testing.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.millrace.lab.Lab;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repeats;
import dev.millrace.testing.faults.HeldBatchScenario.Work;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Shows that only a batch itself can commit that batch. Each run holds a batch at one of its steps,
 * ends the pipeline in one way, and starts it again. The target must then equal the source.
 *
 * <p>The build runs a sample, and {@code bench/soak} all of it. The properties {@code faults.runs},
 * {@code faults.seed}, {@code faults.only} and {@code faults.parallel} work as for {@link
 * FaultContractTest}.
 */
@NeedsServers
public abstract class HeldBatchContractTest {
  static final long SEED = Long.getLong("faults.seed", 1);
  static final Pattern ONLY = Pattern.compile(System.getProperty("faults.only", ""));
  static final int PARALLEL =
      Integer.getInteger(
          "faults.parallel", Repeats.of(1, 4 * Runtime.getRuntime().availableProcessors()));

  /** What ends a run of the pipeline. */
  public enum Ending {
    STOP,
    EXIT,
    LOST_LEADERSHIP,
    RELOAD,
    NEW_LOGIN,
    WATCHDOG
  }

  private record Run(Work work, int index, String request, Ending ending) {
    String name() {
      return "%s, %s while held at request %d, %s".formatted(work, ending, index, request);
    }
  }

  /**
   * Prepares an empty target. Each call of {@link FaultTrigger#next} is a step of a batch.
   *
   * @param name of the pipeline and of the source's database; no other run in this JVM has it
   */
  protected abstract FaultyTarget newTarget(String name, FaultTrigger trigger) throws Exception;

  protected Set<Ending> endings() {
    return EnumSet.allOf(Ending.class);
  }

  /** The number of runs in the usual build. */
  protected int heldBatchesInBuild() {
    return 3;
  }

  @TestFactory
  Stream<DynamicTest> losesNothingIfThePipelineEndsInsideABatch() throws Exception {
    List<Run> runs = new ArrayList<>();
    for (Work work : works()) {
      FaultTrigger counting = FaultTrigger.never();
      run(work, Ending.STOP, counting);
      List<String> requests = counting.requests();
      assertThat(requests).as("the steps of %s", work).isNotEmpty();
      for (int i = 0; i < requests.size(); i++) {
        int index = Collections.frequency(requests.subList(0, i), requests.get(i));
        for (Ending ending : endings()) {
          runs.add(new Run(work, index, requests.get(i), ending));
        }
      }
    }
    runs.removeIf(run -> !ONLY.matcher(run.name()).find());
    int wanted =
        Integer.getInteger(
            "faults.runs",
            Repeats.of(heldBatchesInBuild(), 4 * heldBatchesInBuild(), Integer.MAX_VALUE));
    ExecutorService pool = Executors.newFixedThreadPool(PARALLEL);
    List<DynamicTest> started =
        endingsInTurns(runs).limit(wanted).map(it -> start(it, pool)).toList();
    System.out.printf(
        "%s: %d of %d runs with a held batch%n",
        getClass().getSimpleName(), started.size(), runs.size());
    return started.stream().onClose(pool::shutdownNow);
  }

  /** Each kind of work costs a run that counts its steps, so the usual build has only one. */
  private static List<Work> works() {
    return Repeats.of(1, 2, 2) == 1 ? List.of(Work.TRANSACTION) : List.of(Work.values());
  }

  /** Timing can add a request, so the order of the steps depends on their names, not a shuffle. */
  private static Stream<Run> endingsInTurns(List<Run> runs) {
    Map<Ending, Integer> seen = new HashMap<>();
    Map<Run, Integer> rounds = new HashMap<>();
    runs.stream()
        .sorted(
            Comparator.comparingLong(
                it -> new SplittableRandom(SEED + it.name().hashCode()).nextLong()))
        .forEachOrdered(it -> rounds.put(it, seen.merge(it.ending(), 1, Integer::sum)));
    return runs.stream()
        .sorted(Comparator.<Run, Integer>comparing(rounds::get).thenComparing(Run::ending));
  }

  private DynamicTest start(Run run, ExecutorService pool) {
    Future<?> done =
        pool.submit(() -> {
          FaultTrigger trigger = new FaultTrigger(run.request(), run.index(), null);
          run(run.work(), run.ending(), trigger);
          if (!trigger.hasFired()) {
            // Timing decides how changes form batches. A skip would fail the build at random.
            System.out.println("the request never came: " + run.name());
          }
          return null;
        });
    return dynamicTest(run.name(), done::get);
  }

  private void run(Work work, Ending ending, FaultTrigger trigger) throws Exception {
    String name = Lab.freshName("held");
    try (FaultyTarget target = newTarget(name, trigger);
        HeldBatchScenario scenario = new HeldBatchScenario(name, work, ending, target, trigger)) {
      try {
        scenario.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(scenario.toString(), e);
      }
    }
  }
}
