package dev.millrace.bench.soak;

import dev.millrace.bench.anything.Choices;
import dev.millrace.bench.anything.Tester;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.UsageException;
import dev.millrace.bench.soak.Soak.Outcome;
import dev.millrace.bench.soak.Soak.TrialRequest;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;

/** The command line of the {@link Tester}. */
final class AnythingTrial {
  private static final int STEPS = 100;
  private static final int SHRINKING_SECONDS = 300;

  private AnythingTrial() {}

  static Outcome run(TrialRequest request) {
    return run(request, request.options().text("--sink"));
  }

  /** Runs seeds for {@code --rounds} and {@code --minutes}, up to the first failure. */
  static Outcome run(TrialRequest request, @Nullable String sink) {
    Options options = request.options();
    Tester tester =
        new Tester(
            choices(options, sink),
            Objects.requireNonNullElse(
                options.text("--jar"), System.getProperty("java.class.path")),
            Duration.ofSeconds(options.number("--shrink-seconds", SHRINKING_SECONDS)),
            Soak::say);
    long began = System.nanoTime();
    long seeds = 0;
    Optional<String> failure = Optional.empty();
    while (failure.isEmpty()
        && (seeds < request.roundsOr(1)
            || System.nanoTime() - began < TimeUnit.MINUTES.toNanos(request.minutes()))) {
      failure = tester.run(request.seedOr(1) + seeds++, (int) options.number("--steps", STEPS));
    }
    failure.ifPresent(Soak::say);
    return new Outcome(
        new BsonDocument("seeds", new BsonInt64(seeds))
            .append("steps", new BsonInt64(tester.stepsDone()))
            .append("parallel_snapshots", new BsonInt64(tester.parallelSnapshots()))
            .append(
                "always_refused",
                new BsonArray(tester.alwaysRefused().stream().map(BsonString::new).toList())),
        failure.isEmpty());
  }

  private static Choices choices(Options options, @Nullable String sink) {
    try {
      return new Choices(
          options.text("--mongodb"),
          options.text("--topology"),
          sink,
          !options.has("--no-audit"),
          (int) options.number("--instances", 1));
    } catch (IllegalArgumentException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }
}
