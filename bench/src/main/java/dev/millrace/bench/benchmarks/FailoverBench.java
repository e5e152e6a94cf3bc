package dev.millrace.bench.benchmarks;

import com.mongodb.client.MongoClient;
import dev.millrace.bench.cluster.Instances;
import dev.millrace.bench.cluster.Instances.Instance;
import dev.millrace.bench.cluster.Receiver;
import dev.millrace.bench.cluster.Terms;
import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.report.Table;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.UsageException;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.Workload;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * `bench/run failover`: measures how long delivery pauses when the leader of three instances is
 * killed or suspended under writes, and checks that all changes arrive.
 */
public final class FailoverBench {
  public static final String USAGE =
      """
      bench/run failover [--rounds R] [--fault kill|stop] [--sink nats|postgres] …

        --rounds R      failures of the leader (default 10)
        --fault KIND    kill: SIGKILL, then restart; stop: SIGSTOP for 6 s (default kill)
        --sink NAME     target: nats or postgres (default nats)
        --rate N        writes per second (default 2,000)
      """;

  private static final String LEGEND =
      "gap: time from the signal until the first change from the next leader arrives."
          + " late: batches of an old leader that arrive after the first batch of a newer one.";

  private static final int DOCUMENTS = 5_000;
  private static final int SETTLE_MILLIS = 20_000;
  private static final long SUSPEND_NANOS = TimeUnit.SECONDS.toNanos(6);

  /** What happens to the leader. */
  private enum Fault {
    KILL,
    STOP
  }

  private final Fault fault;
  private final String sink;
  private final long rate;
  private final Rounds rounds;
  private final Random random = new Random(1);
  private final Report report = new Report(new Results(), "change", "sink", LEGEND);
  private final Table gaps = new Table("round", "term", "gap ms");

  private FailoverBench(Options options) {
    String word = options.text("--fault");
    this.fault =
        Arrays.stream(Fault.values())
            .filter(it -> it.name().toLowerCase(Locale.ROOT).equals(word == null ? "kill" : word))
            .findFirst()
            .orElseThrow(
                () -> new UsageException("--fault: found " + word + "; expected kill or stop"));
    String name = options.text("--sink");
    this.sink = name == null ? "" : name;
    this.rate = options.number("--rate", 2_000);
    this.rounds = new Rounds(options, 10, 1);
  }

  public static Report main(List<String> args) throws Exception {
    Set<String> valued = Set.of("--rounds", "--fault", "--sink", "--rate");
    return new FailoverBench(new Options(args, valued, Set.of())).run();
  }

  private Report run() throws Exception {
    try (Receiver receiver = Receiver.start(sink);
        MongoServers mongo = MongoServers.replicaSet();
        Instances instances = Instances.start(mongo, receiver, "never", false)) {
      report.versions(mongo.client(), receiver.versions());
      report.head(
          List.of(
              String.format(
                  Locale.ROOT,
                  "three instances, %,d writes per second; %s",
                  rate,
                  fault == Fault.KILL
                      ? "the leader is killed and restarted"
                      : "the leader is suspended for 6 s")));
      instances.awaitLeader();
      receiver.observe();
      Workload workload =
          Workload.builder(mongo.client(), Receiver.DATABASE)
              .documents(DOCUMENTS)
              .rate((double) rate)
              .endless()
              .build();
      CompletableFuture<Void> writing = workload.start();
      TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
      long began = System.nanoTime();
      long before = workload.operations();
      double[] millis = fail(instances, receiver);
      double writes = (workload.operations() - before) / ((System.nanoTime() - began) / 1e9);
      workload.stop();
      writing.join();
      report.bar(Bar.atLeast("writes per second", writes, rate * 0.95, ""));
      instances.awaitAllDelivered();
      judge(mongo.client(), receiver, millis);
    }
    return report;
  }

  @SuppressWarnings("try") // watched until its end, and asked nothing
  private double[] fail(Instances instances, Receiver receiver) throws Exception {
    double[] millis = new double[rounds.rounds()];
    Terms terms = new Terms();
    try (AutoCloseable watch = receiver.watch(terms)) {
      for (int i = 0; i < millis.length; i++) {
        Instance leader = instances.awaitLeader();
        // Let the restarted JVM finish compiling, and fail at a random time between heartbeats.
        TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS + random.nextInt(1_000));
        millis[i] = fail(leader, terms);
        Rounds.say(
            "round %d of %d: %s, %.0f ms".formatted(i + 1, millis.length, leader, millis[i]));
        gaps.row(Integer.toString(i + 1), Long.toString(terms.latest()), Report.whole(millis[i]));
      }
      instances.awaitLeader();
    }
    return millis;
  }

  private double fail(Instance leader, Terms terms) throws Exception {
    long term = terms.latest();
    long began = System.nanoTime();
    switch (fault) {
      case KILL -> leader.kill();
      case STOP -> leader.pause();
    }
    long next = terms.beganAfter(term);
    switch (fault) {
      case KILL -> leader.start();
      case STOP -> {
        TimeUnit.NANOSECONDS.sleep(began + SUSPEND_NANOS - System.nanoTime());
        leader.resume();
      }
    }
    return (next - began) / 1e6;
  }

  private void judge(MongoClient client, Receiver receiver, double[] millis) throws Exception {
    report.table(gaps);
    Comparison found = receiver.compare(client);
    found.examples().forEach(Rounds::say);
    report.bar(Bar.atMost("gap, median", Results.median(millis), 1_000, " ms"));
    report.bar(Bar.atMost("gap, worst", Arrays.stream(millis).max().orElseThrow(), 2_000, " ms"));
    correctness(found, receiver.terms().late()).forEach(report::bar);
  }

  static List<Bar> correctness(Comparison found, long lateBatches) {
    return List.of(
        Bar.mustBePositive("documents", found.documents()),
        Bar.mustBeZero("missing", found.missing()),
        Bar.mustBeZero("stale", found.stale()),
        Bar.mustBeZero("extra", found.extra()),
        Bar.mustBeZero("duplicates", found.duplicates()),
        Bar.mustBeZero("out of order", found.outOfOrder()),
        Bar.mustBeZero("late", lateBatches));
  }
}
