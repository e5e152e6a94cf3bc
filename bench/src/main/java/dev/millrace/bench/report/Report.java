package dev.millrace.bench.report;

import com.mongodb.client.MongoClient;
import dev.millrace.bench.contenders.Contenders;
import dev.millrace.bench.contenders.Contenders.Entry;
import dev.millrace.bench.contenders.Latency;
import dev.millrace.bench.setup.Lags;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.DoubleFunction;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/** Formats the measurements as tables, with or without their {@link Goals}. */
public final class Report {
  private final Results results;
  private final String unit;
  private final String server;
  private final String legend;
  private final List<String> machine = Machine.describe();
  private final Machine.CpuTimes cpuAtStart = Machine.CpuTimes.now();
  private final Set<String> versions = new LinkedHashSet<>();
  private final List<String> head = new ArrayList<>();
  private final Table writers = new Table("JSON", "documents/s", "min–max", "ratio");
  private final Table times = new Table("time", "p50", "p90", "p99", "max");
  private final List<Table> more = new ArrayList<>();
  private final List<Bar> bars = new ArrayList<>();

  /**
   * @param unit what is counted: event or document
   * @param server the target's name in column headings
   */
  public Report(Results results, String unit, String server) {
    this(
        results,
        unit,
        server,
        ("%1$ss/s: median, then slowest and fastest round. ratio: median of the ratios of all rounds."
                + " µs: CPU time per %1$s of the program, of mongod and of %2$s. heap: highest use,"
                + " measured every 20 ms. RSS: peak memory of the process (VmHWM).")
            .formatted(unit, server));
  }

  /**
   * @param legend explains the columns of its tables
   */
  public Report(Results results, String unit, String server, String legend) {
    this.results = results;
    this.unit = unit;
    this.server = server;
    this.legend = legend;
  }

  /**
   * @param others servers and programs beside MongoDB, with their versions, separated by commas
   */
  public void versions(MongoClient mongo, String others) {
    versions.addAll(Machine.versions(mongo));
    versions.addAll(List.of(others.split(", ")));
  }

  public void head(List<String> lines) {
    head.addAll(lines);
  }

  /** Adds a table after that of the contenders. */
  public void table(Table table) {
    more.add(table);
  }

  public void bar(Bar bar) {
    bars.add(bar);
  }

  /** The ratio of two contenders' rates, with its goal, if both ran. */
  public void ratioBar(String what, String name, String baseline, double bound) {
    compare(name, baseline, ratio -> Bar.atLeast(what, ratio, bound, " ×"));
  }

  /** The same without a goal. */
  public void ratioBar(String what, String name, String baseline) {
    compare(name, baseline, ratio -> Bar.withoutGoal(what, ratio, " ×"));
  }

  private void compare(String name, String baseline, DoubleFunction<Bar> bar) {
    if (results.has(name) && results.has(baseline)) {
      Ratio ratio = results.compare(name, baseline);
      bars.add(
          bar.apply(ratio.median())
              .within(ratio.range())
              .comparing(results.rate(name), results.rate(baseline), "/s"));
    }
  }

  /** Adds the figures of another benchmark, with the versions of its programs. */
  public void include(Report part) {
    versions.addAll(part.versions);
    bars.addAll(part.bars);
  }

  public void json(BsonDocument figures) {
    double[] tree = numbers(figures, "driver");
    double[] pipe = numbers(figures, "driverPipe");
    double[] ours = numbers(figures, "ours");
    double[] baseline = Results.median(tree) >= Results.median(pipe) ? tree : pipe;
    writer("json-driver: RawBsonDocument.toJson", tree, baseline);
    writer("json-driver: JsonWriter.pipe", pipe, baseline);
    writer("json-ours: BsonJson", ours, baseline);
    bars.add(Bar.atLeast("BSON to JSON ÷ the driver", pairwise(ours, baseline), 3, " ×"));
  }

  private void writer(String name, double[] rates, double[] baseline) {
    writers.row(
        name, thousands(Results.median(rates)), span(rates), ratio(pairwise(rates, baseline)));
  }

  private static double pairwise(double[] own, double[] baseline) {
    double[] ratios = new double[own.length];
    for (int i = 0; i < own.length; i++) {
      ratios[i] = own[i] / baseline[i];
    }
    return Results.median(ratios);
  }

  private static double[] numbers(BsonDocument from, String field) {
    return from.getArray(field).stream()
        .map(BsonValue::asDouble)
        .mapToDouble(number -> number.getValue())
        .toArray();
  }

  public void latency(Latency.Singles singles) {
    double[] millis = singles.untilArrival();
    double median = quantile(millis, 0.5);
    quantiles(
        "latency: insert (w: majority) → arrival, ms, %d single inserts".formatted(millis.length),
        millis);
    quantiles("the same inserts → MongoDB's acknowledgement, ms", singles.untilAcknowledged());
    bars.add(Bar.atMost("from insert to JetStream, median", median, 3, " ms"));
    bars.add(
        Bar.atMost("from insert to JetStream, 99th percentile", quantile(millis, 0.99), 10, " ms"));
    double floor = quantile(singles.untilAcknowledged(), 0.5);
    bars.add(
        Bar.withoutGoal(
                "that median ÷ MongoDB's acknowledgement of the insert", median / floor, " ×")
            .comparing(median, floor, " ms"));
  }

  /** From starting the process to the first change, in seconds. */
  public void first(double[] seconds, boolean byLauncher) {
    double[] sorted = seconds.clone();
    Arrays.sort(sorted);
    quantiles(
        "first: start of %s → first change arrived, s, %d starts"
            .formatted(byLauncher ? "./millrace run" : "a JVM", sorted.length),
        sorted);
    bars.add(Bar.atMost("from start to the first change", Results.median(sorted), 0.8, " s"));
  }

  private void quantiles(String what, double[] sorted) {
    times.row(
        what,
        two(quantile(sorted, 0.5)),
        two(quantile(sorted, 0.9)),
        two(quantile(sorted, 0.99)),
        two(quantile(sorted, 1)));
  }

  /**
   * Adds the milliseconds from a write until it is durable in the target: each percentile's median
   * over the rounds, and the maximum.
   */
  public void lag(String name) {
    double worst = Arrays.stream(lags(name, Lags.MAX)).max().orElse(Double.NaN);
    times.row(
        "lag: %s: write → durable in the target, ms, %s writes"
            .formatted(name, thousands(Results.median(lags(name, Lags.MARKS)))),
        two(Results.median(lags(name, Lags.P50))),
        two(Results.median(lags(name, Lags.P90))),
        two(Results.median(lags(name, Lags.P99))),
        two(worst));
    bars.add(Bar.atMost("lag of " + name + ", worst", worst, 2_000, " ms"));
  }

  private double[] lags(String name, String field) {
    return results.of(name, run -> run.containsKey(field) ? Results.field(run, field) : Double.NaN);
  }

  private static double quantile(double[] sorted, double part) {
    return sorted[(int) Math.clamp(Math.ceil(part * sorted.length) - 1, 0, sorted.length - 1)];
  }

  private Table contenders() {
    Table table =
        new Table(
            "contender",
            unit + "s/s",
            "min–max",
            "ratio",
            "client µs",
            "mongod µs",
            server + " µs",
            "all µs",
            "heap MiB",
            "RSS MiB");
    for (String name : results.names()) {
      Entry entry = Contenders.find(name);
      if (entry == null) {
        continue;
      }
      double[] rates = results.rates(name);
      table.row(
          name + ": " + entry.what(),
          thousands(Results.median(rates)),
          span(rates),
          results.has(entry.baseline())
              ? ratio(results.ratio(name, entry.baseline())) + " " + entry.baseline()
              : "",
          one(results.cpuMicros(name, "cpu")),
          one(results.cpuMicros(name, "mongodCpu")),
          one(results.cpuMicros(name, "sinkCpu")),
          one(results.cpuMicros(name)),
          whole(results.mostMebibytes(name, "heap")),
          whole(results.mostMebibytes(name, "rss")));
    }
    return table;
  }

  /** Returns a line for each figure that fails the run. */
  public List<String> failures(Goals goals) {
    return bars.stream().flatMap(bar -> bar.failure(goals).stream()).toList();
  }

  private List<Table> tables(Goals goals) {
    List<Table> tables = new ArrayList<>();
    tables.add(contenders());
    tables.addAll(more);
    tables.add(writers);
    tables.add(times);
    tables.add(Bar.table(bars, goals));
    tables.removeIf(Table::isEmpty);
    return tables;
  }

  private List<String> heading() {
    List<String> lines = new ArrayList<>(machine);
    lines.add(String.join(", ", versions));
    lines.addAll(head);
    lines.add(
        "the host gave %.0f %% of this machine's CPU time to others (steal)"
            .formatted(100 * Machine.CpuTimes.now().stolenSince(cpuAtStart)));
    return lines;
  }

  public String plain(Goals goals) {
    StringBuilder text = new StringBuilder();
    heading().forEach(line -> text.append(line).append('\n'));
    tables(goals).forEach(table -> text.append('\n').append(table.plain()));
    return text.append('\n').append(legend).toString();
  }

  public String markdown(Goals goals) {
    StringBuilder text = new StringBuilder();
    heading().forEach(line -> text.append("- ").append(line).append('\n'));
    tables(goals).forEach(table -> text.append('\n').append(table.markdown()));
    return text.append('\n').append(legend).append('\n').toString();
  }

  public static String thousands(double value) {
    return String.format(Locale.ROOT, "%,.0f", value);
  }

  public static String span(double[] values) {
    return thousands(Arrays.stream(values).min().orElse(0))
        + "–"
        + thousands(Arrays.stream(values).max().orElse(0));
  }

  public static String ratio(double value) {
    return String.format(Locale.ROOT, "%.2f ×", value);
  }

  public static String one(double value) {
    return String.format(Locale.ROOT, "%.1f", value);
  }

  static String two(double value) {
    return String.format(Locale.ROOT, "%.2f", value);
  }

  public static String whole(double value) {
    return String.format(Locale.ROOT, "%.0f", value);
  }

  /** Adds a goal for how many times as long one contender takes as another. */
  public void timeBar(String what, String slower, String faster, double bound) {
    // Results compares rates, which are the inverse of times.
    Ratio ratio = results.compare(faster, slower);
    bar(
        Bar.atMost(what, ratio.median(), bound, " ×")
            .within(ratio.range())
            .comparing(
                1e3 * results.typical(slower, "seconds"),
                1e3 * results.typical(faster, "seconds"),
                " ms"));
  }
}
