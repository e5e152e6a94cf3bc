package dev.millrace.bench.soak;

import dev.millrace.bench.contenders.PlainRelay;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.UsageException;
import dev.millrace.lab.MongoServers;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonString;

/**
 * `bench/soak NAME`: long tests of the whole program, each with its own servers. Each prints one
 * line of JSON at the end, and exits with a code other than 0 if it found a problem.
 */
public final class Soak {
  private record Entry(String name, String what, Trial trial) {}

  /** The options of a trial. The trial has defaults for those that are missing. */
  record TrialRequest(long rounds, long minutes, long seed, String sink, Options options) {
    long roundsOr(long usual) {
      return rounds > 0 ? rounds : usual;
    }

    long seedOr(long usual) {
      return seed > 0 ? seed : usual;
    }

    long minutesOr(long usual) {
      return minutes > 0 ? minutes : usual;
    }
  }

  /** A trial's figures, and whether it passed. */
  record Outcome(BsonDocument figures, boolean good) {}

  @FunctionalInterface
  interface Trial {
    Outcome run(TrialRequest request) throws Exception;
  }

  private static final List<Entry> TRIALS =
      List.of(
          new Entry(
              "anything",
              "does random things to MongoDB and Millrace, and compares the target with the source: --seed"
                  + " (default 1) and the following ones, for --rounds (default 1) or --minutes, each"
                  + " with --steps (default 100). A seed draws --mongodb (6.0, 7.0, 8.0, 8.3), --topology"
                  + " (replica-set, shards, secondaries, shard-secondaries) and --sink (postgres, sqlite, nats, mongodb, kafka, iceberg) unless"
                  + " you set them. --instances 3 runs a cluster. After a failure it looks for fewer steps, for --shrink-seconds"
                  + " (default 300). --jar tests another millrace.jar; add --no-audit if that has no audit",
              AnythingTrial::run),
          new Entry(
              "kill",
              "`anything`, with JetStream as the target",
              request -> AnythingTrial.run(request, "nats")),
          new Entry(
              "copy-kill",
              "kills Millrace with SIGKILL, --rounds times (default 10), during snapshots of changing"
                  + " collections; --sink: sqlite, postgres or jetstream (default: all, one after"
                  + " the other)",
              CopyKillTrial::run),
          new Entry(
              "cluster",
              "kills, suspends or disconnects some of three instances, MongoDB's primary and the"
                  + " target at random times, for --minutes (default 2), with --seed (default 1);"
                  + " --sink: nats or postgres (default nats)",
              ClusterTrial::run),
          new Entry(
              "stall",
              "the reader of stdout stops for longer than MongoDB's session timeout, --rounds times"
                  + " (default 1)",
              StallTrial::run),
          new Entry(
              "leaks",
              "runs a mirror, a scan, the audit and views for --rounds (default 3,000); live objects,"
                  + " threads, open files and temporary space must level off",
              LeakTrial::run),
          new Entry(
              "idle",
              "counts the writes of the resume position without any changes, for --minutes (default 1)",
              IdleTrial::run));

  private Soak() {}

  public static String usage() {
    return "bench/soak NAME [--rounds N] [--minutes N] [--seed N] [--sink NAME]\n\n"
        + TRIALS.stream()
            .map(entry -> "  %-10s %s\n".formatted(entry.name(), entry.what()))
            .collect(Collectors.joining())
        + "\nbench/soak faults [TARGET] fails each request to a target in turn, in every way\n";
  }

  /** Returns whether the trial passed. */
  public static boolean main(List<String> args) throws Exception {
    Options options =
        new Options(
            args,
            Set.of(
                "--rounds",
                "--minutes",
                "--seed",
                "--sink",
                "--steps",
                "--mongodb",
                "--topology",
                "--instances",
                "--shrink-seconds",
                "--jar"),
            Set.of("--no-audit"));
    String name = options.words().isEmpty() ? "" : options.words().getFirst();
    Entry entry =
        TRIALS.stream()
            .filter(each -> each.name().equals(name))
            .findFirst()
            .orElseThrow(() -> new UsageException("unknown test '" + name + "'\n" + usage()));
    String sink = options.text("--sink");
    if (sink != null && !entry.what().contains("--sink")) {
      throw new UsageException("do not use --sink with `%s`%n%s".formatted(name, usage()));
    }
    TrialRequest request =
        new TrialRequest(
            request(options, "--rounds"),
            request(options, "--minutes"),
            request(options, "--seed"),
            sink == null ? "" : sink,
            options);
    Outcome outcome = entry.trial().run(request);
    BsonDocument line =
        new BsonDocument("trial", new BsonString(name))
            .append("good", BsonBoolean.valueOf(outcome.good()));
    line.putAll(outcome.figures());
    System.out.println(line.toJson(PlainRelay.RELAXED));
    return outcome.good();
  }

  private static long request(Options options, String name) {
    return options.has(name) ? options.number(name, 0) : 0;
  }

  static void say(String line) {
    System.err.println("soak: " + line);
  }

  /**
   * Starts a mongod with the shortest session timeout, one minute, which it checks every second.
   */
  static MongoServers shortSessions() {
    return MongoServers.builder()
        .parameter("localLogicalSessionTimeoutMinutes", "1")
        .parameter("logicalSessionRefreshMillis", "1000")
        .parameter("ttlMonitorSleepSecs", "1")
        .start();
  }
}
