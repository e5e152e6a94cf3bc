package dev.millrace.bench.rounds;

import dev.millrace.bench.contenders.Contender;
import dev.millrace.bench.contenders.Contenders.Entry;
import dev.millrace.bench.contenders.PlainRelay;
import dev.millrace.bench.process.Jvm;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.Scenario;
import dev.millrace.bench.setup.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;

/** Runs contenders in turn, each in its own JVM, and records their results. */
public final class Rounds {
  /** The options that take a value; see {@link #USAGE}. */
  public static final Set<String> VALUED =
      Set.of("--rounds", "--rounds-per-jvm", "--only", "--warm-up", "--jvm", "--json-lines");

  public static final String USAGE =
      """
        --rounds R      runs of each program (default %s)
        --rounds-per-jvm N  keep each process for so many rounds, which saves warm-ups (default 1)
        --only NAMES    run only some of %s
        --warm-up N     %s that each process handles before it is measured (default %s)
        --json-lines FILE  append every run to this file
        --jvm FLAGS     more flags for the JVMs; NAME in them is replaced by the name of the run
      """;

  private final int rounds;
  private final long roundsPerJvm;
  private final long warmUp;
  private final List<String> flags;
  private final @Nullable String only;
  private final @Nullable Path jsonLines;

  /**
   * @param warmUp the default number of events or documents for the warm-up
   */
  public Rounds(Options options, int usualRounds, long warmUp) {
    this.rounds = (int) options.number("--rounds", usualRounds);
    this.roundsPerJvm = options.number("--rounds-per-jvm", 1);
    this.warmUp = options.number("--warm-up", warmUp);
    String jvm = options.text("--jvm");
    this.flags = jvm == null ? List.of() : List.of(jvm.strip().split("\\s+"));
    this.only = options.text("--only");
    this.jsonLines = options.path("--json-lines");
  }

  public int rounds() {
    return rounds;
  }

  public long warmUp() {
    return warmUp;
  }

  public List<String> flags() {
    return flags;
  }

  /** Describes for the report how long a JVM is reused. */
  public String processes() {
    return roundsPerJvm == 1
        ? "each run has its own JVM"
        : "each program has a new JVM every %d rounds".formatted(roundsPerJvm);
  }

  /** Describes the JVM options for the report. */
  public String moreFlags() {
    return (flags.isEmpty() ? "" : ", " + String.join(" ", flags))
        + "; Millrace with the options of `millrace run`";
  }

  /**
   * Returns the names in {@code --only}, or all if it is missing.
   *
   * @throws UsageException if a name is unknown
   */
  public Set<String> only(Set<String> known) {
    if (only == null) {
      return known;
    }
    Set<String> names = new LinkedHashSet<>(List.of(only.split(",")));
    for (String name : names) {
      if (!known.contains(name)) {
        throw new UsageException(
            "--only: found " + name + "; expected some of " + String.join(",", known));
      }
    }
    return names;
  }

  /** Removes what a run has left in the target. */
  @FunctionalInterface
  public interface Leftovers {
    /**
     * @param stream the run's stream or schema, which may not exist
     */
    void delete(String stream) throws Exception;
  }

  public void run(List<Entry> entries, Scenario scenario, Leftovers leftovers, Results results)
      throws Exception {
    Map<String, ChildProcess> kept = new HashMap<>();
    for (int round = 1; round <= rounds; round++) {
      // The previous run affects the speed of the next, so the order alternates.
      for (Entry entry : round % 2 == 1 ? entries : entries.reversed()) {
        ChildProcess child = kept.remove(entry.name());
        String stream = stream(entry.name(), round);
        if (child == null) {
          child = warmedUp(entry, scenario.into(stream), leftovers);
        }
        add(entry.name(), round, child.run(stream), results);
        if (round % roundsPerJvm == 0 || round == rounds) {
          child.end();
        } else {
          kept.put(entry.name(), child);
        }
        leftovers.delete(stream);
      }
    }
  }

  /**
   * One run in a process of its own.
   *
   * @param as the name that the result is kept under
   */
  public void one(
      Entry entry, String as, Scenario scenario, int round, Leftovers leftovers, Results results)
      throws Exception {
    String stream = stream(as, round);
    ChildProcess child = warmedUp(entry, scenario.into(stream), leftovers);
    add(as, round, child.run(stream), results);
    child.end();
    leftovers.delete(stream);
  }

  private static String stream(String name, int round) {
    return name.replace('-', '_') + "_" + round;
  }

  private ChildProcess warmedUp(Entry entry, Scenario scenario, Leftovers leftovers)
      throws Exception {
    Contender contender = entry.contender().get();
    List<String> options = new ArrayList<>(contender.jvmOptions());
    flags.forEach(flag -> options.add(flag.replace("NAME", scenario.stream())));
    List<String> args = List.of(entry.name(), scenario.toJson(), Long.toString(warmUp));
    ChildProcess child =
        ChildProcess.warmedUp(
            entry.name(), Jvm.child(entry.heap(), options, contender.libraries(), args));
    // Otherwise the server would keep the warm-up's data, and allocate more memory while it is
    // measured.
    for (String warmUpStream : Scenario.warmUpStreams(scenario.stream())) {
      leftovers.delete(warmUpStream);
    }
    return child;
  }

  /** Records and prints the result of a run. */
  public void add(String as, int round, BsonDocument run, Results results) throws IOException {
    results.add(as, run);
    note(as, round, run);
  }

  private void note(String name, int round, BsonDocument run) throws IOException {
    say(
        String.format(
            Locale.ROOT,
            "round %d/%d %-14s %,9.0f/s",
            round,
            rounds,
            name,
            Results.field(run, "events") / Results.field(run, "seconds")));
    if (jsonLines != null) {
      BsonDocument line =
          new BsonDocument("contender", new BsonString(name)).append("round", new BsonInt64(round));
      line.putAll(run);
      Files.writeString(
          jsonLines,
          line.toJson(PlainRelay.RELAXED) + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    }
  }

  public static void say(String line) {
    System.err.println("bench: " + line);
  }
}
