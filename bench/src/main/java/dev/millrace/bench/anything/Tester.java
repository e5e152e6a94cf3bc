package dev.millrace.bench.anything;

import com.mongodb.MongoCommandException;
import dev.millrace.lab.Binaries;
import dev.millrace.lab.MongoDeployment;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.ShardedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** Runs seeds, each on a new MongoDB, and reports the shortest failure that it can find. */
public final class Tester {
  private final Choices choices;
  private final String classPath;
  private final Duration shrinking;
  private final Consumer<String> say;

  /** How often MongoDB accepted each kind of step. */
  private final Map<String, Integer> accepted = new TreeMap<>();

  /** The last error of each kind. */
  private final Map<String, String> refused = new TreeMap<>();

  private long parallelSnapshots;

  /**
   * @param classPath of the Millrace to test, such as the jar of a release
   * @param shrinking how long to look for a shorter list after a failure
   */
  public Tester(Choices choices, String classPath, Duration shrinking, Consumer<String> say) {
    this.choices = choices;
    this.classPath = classPath;
    this.shrinking = shrinking;
    this.say = say;
  }

  /** Returns the report of a failure; empty if the walk passed. */
  public Optional<String> run(long seed, int stepCount) {
    RandomGenerator random = new SplittableRandom(seed);
    Setup setup = Setup.draw(random, choices);
    String title = "--seed %d --steps %d %s".formatted(seed, stepCount, setup);
    say.accept(title);
    try (MongoDeployment mongo = start(setup)) {
      List<Walk.Failure> failures = new ArrayList<>();
      Function<List<Step>, Optional<List<Step>>> attempt =
          steps -> {
            Optional<Walk.Failure> failure = walk(mongo, setup, seed, steps);
            failure.ifPresent(failures::add);
            return failure.map(Walk.Failure::steps);
          };
      return attempt
          .apply(Step.draw(random, setup, stepCount))
          .map(failing -> {
            long began = System.nanoTime();
            List<Step> shortest =
                Shrinker.shrink(
                    failing, attempt, () -> System.nanoTime() - began < shrinking.toNanos());
            return report(title, shortest, failures.getLast());
          });
    }
  }

  private static MongoDeployment start(Setup setup) {
    Path mongod = Binaries.system().mongod(setup.mongodb());
    return setup.isSharded()
        ? ShardedCluster.builder()
            .binary(mongod)
            .members(setup.readsSecondaries() ? 3 : 1)
            .quickElections()
            .start()
        : MongoServers.builder()
            .binary(mongod)
            .nodes(setup.readsSecondaries() ? 3 : 2)
            .quickElections()
            .start();
  }

  private Optional<Walk.Failure> walk(
      MongoDeployment mongo, Setup setup, long seed, List<Step> steps) {
    try (Walk walk = new Walk(mongo, setup, classPath)) {
      Optional<Walk.Failure> failure = walk.run(seed, steps, this::count);
      parallelSnapshots +=
          walk.millrace().log().stream()
              .filter(it -> it.contains(LargeSnapshotSteps.SEVERAL_CONNECTIONS))
              .count();
      walk.excuses().forEach(line -> say.accept("a difference that Millrace has named: " + line));
      failure.ifPresent(
          it -> say.accept("wrong after %d steps: %s".formatted(it.steps().size(), it.what())));
      return failure;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void count(Step step, Optional<RuntimeException> error) {
    String kind = step.kind().name().formatted("a", "b");
    error.ifPresentOrElse(
        e ->
            refused.put(
                kind, e instanceof MongoCommandException it ? it.getErrorMessage() : e.toString()),
        () -> accepted.merge(kind, 1, Integer::sum));
  }

  private static String report(String title, List<Step> steps, Walk.Failure failure) {
    return "WRONG: %s%n%s%nafter these steps:%n%sThe end of the log:%n%s"
        .formatted(
            title,
            failure.what(),
            steps.stream().map(Step::toString).collect(Collectors.joining("\n")).indent(2),
            String.join("\n", failure.log()).indent(2));
  }

  /** How many starts of a pipeline have written a snapshot over several connections. */
  public long parallelSnapshots() {
    return parallelSnapshots;
  }

  /** How many steps MongoDB has accepted. */
  public int stepsDone() {
    return accepted.values().stream().mapToInt(Integer::intValue).sum();
  }

  /**
   * Kinds of steps that were drawn, but have tested nothing, because a server always refused them.
   */
  public List<String> alwaysRefused() {
    return refused.entrySet().stream()
        .filter(it -> !accepted.containsKey(it.getKey()))
        .map(it -> "%s: %.150s".formatted(it.getKey(), it.getValue()))
        .toList();
  }
}
