package dev.millrace.bench.rounds;

import dev.millrace.bench.contenders.Contender;
import dev.millrace.bench.contenders.Contenders;
import dev.millrace.bench.setup.Scenario;
import dev.millrace.lab.ProcStat;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt64;

/**
 * Runs one contender in its own JVM. After a warm-up, each input line names a stream: the contender
 * runs the scenario into it, and the child prints the measurements. It exits when its parent closes
 * the input.
 */
public final class Child {
  static final String WARMED_UP = "warmed up";

  /** Begins the line with the figures of a run, which are JSON. */
  static final String MEASURED = "measured ";

  /** The line that ends it; no stream has this name. */
  static final String END = ".";

  private Child() {}

  /**
   * @param args the contender's name, the scenario, and how many events to warm up with
   */
  public static void run(String[] args) throws Exception {
    BlockingQueue<String> commands = listenToParent();
    Scenario scenario = Scenario.ofJson(args[1]);
    if (args[0].equals("serve")) {
      Contenders.jetStream().serve(scenario);
      return;
    }
    Contender contender = Contenders.named(args[0]).contender().get();
    long warmUp = Math.min(Long.parseLong(args[2]), scenario.events());
    if (Scenario.eachWarmUp(warmUp) > 0) {
      for (Scenario part : scenario.warmUps(warmUp)) {
        contender.run(part);
      }
    }
    System.out.println(WARMED_UP);
    for (String stream = commands.take(); !stream.equals(END); stream = commands.take()) {
      System.gc();
      System.out.println(MEASURED + measured(contender, scenario.into(stream)).toJson());
    }
    // Exit although a client may have left threads running. A flight recording is still written.
    System.exit(0);
  }

  private static BsonDocument measured(Contender contender, Scenario scenario) throws Exception {
    long self = ProcessHandle.current().pid();
    HeapWatch heap = HeapWatch.start();
    double ownCpu = ProcStat.cpuSeconds(self);
    double mongodCpu = ProcStat.cpuSeconds(scenario.mongodPid());
    double sinkCpu = ProcStat.cpuSeconds(scenario.sinkPid());
    long start = System.nanoTime();
    contender.run(scenario);
    double seconds = (System.nanoTime() - start) / 1e9;
    BsonDocument run =
        new BsonDocument("events", new BsonInt64(scenario.events()))
            .append("seconds", new BsonDouble(seconds))
            .append("cpu", new BsonDouble(ProcStat.cpuSeconds(self) - ownCpu))
            .append(
                "mongodCpu", new BsonDouble(ProcStat.cpuSeconds(scenario.mongodPid()) - mongodCpu))
            .append("sinkCpu", new BsonDouble(ProcStat.cpuSeconds(scenario.sinkPid()) - sinkCpu))
            .append("heap", new BsonInt64(heap.most()))
            .append("kept", new BsonInt64(heap.mostKept()))
            .append("rss", new BsonInt64(ProcStat.ownPeakBytes()));
    heap.stop();
    run.putAll(contender.figures());
    return run;
  }

  /** Queues the lines of the input, and halts the process when the input ends. */
  private static BlockingQueue<String> listenToParent() {
    BlockingQueue<String> commands = new LinkedBlockingQueue<>();
    Thread watch =
        new Thread(
            () -> {
              try {
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                    .lines()
                    .forEach(commands::add);
              } catch (UncheckedIOException e) {
                // A read error also means that the parent has ended.
              }
              Runtime.getRuntime().halt(3);
            },
            "parent-watch");
    watch.setDaemon(true);
    watch.start();
    return commands;
  }
}
