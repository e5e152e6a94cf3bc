package dev.millrace.bench.postgres;

import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Table;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The table and the goals of {@link SteadyBench}. */
final class SteadyReport {
  static final String LEGEND =
      "CPU time and commits are for one change. MongoDB: beyond the application's own. Delays: from before the update until its commit in PostgreSQL. Memory: peak (VmHWM). debezium: the worker and the broker together.";

  enum Figure {
    RATE("updates", "/s"),
    OWN_CPU("own CPU time", " µs"),
    POSTGRES_CPU("PostgreSQL's CPU time", " µs"),
    MONGO_CPU("MongoDB's CPU time", " µs"),
    COMMITS("commits", ""),
    MEDIAN_DELAY("median delay", " ms"),
    P99_DELAY("99th percentile of the delay", " ms"),
    SINGLE_DELAY("median delay of a single change", " ms"),
    MEMORY("memory", " MiB");

    private final String title;
    private final String unit;

    Figure(String title, String unit) {
      this.title = title;
      this.unit = unit;
    }

    private String format(double value) {
      return (value < 100 ? String.format(Locale.ROOT, "%.2f", value) : Report.thousands(value))
          + unit;
    }
  }

  private final Report report;
  private final Map<String, Map<Figure, Double>> runs;
  private final double applicationMicros;

  /**
   * @param runs the figures of each contender, with all of MongoDB's CPU time
   * @param applicationMicros MongoDB's CPU time for an update that nothing replicates
   */
  SteadyReport(Report report, Map<String, Map<Figure, Double>> runs, double applicationMicros) {
    this.report = report;
    this.runs = runs;
    this.applicationMicros = applicationMicros;
  }

  void write() {
    Table table = new Table(row("", name -> name));
    for (Figure figure : Figure.values()) {
      table.row(row(figure.title, name -> figure.format(value(name, figure))));
    }
    report.table(table);
    if (!runs.containsKey(SteadyBench.MILLRACE)) {
      return;
    }
    Figure delay = Figure.P99_DELAY;
    report.bar(Bar.atMost(delay.title, value(SteadyBench.MILLRACE, delay), 300, delay.unit));
    compare(Figure.OWN_CPU, SteadyBench.BASELINE, 0.15);
    compare(Figure.POSTGRES_CPU, SteadyBench.BASELINE, 0.25);
    compare(Figure.MONGO_CPU, SteadyBench.BASELINE, 0.3);
    compare(Figure.COMMITS, SteadyBench.BASELINE, 0.1);
    compare(Figure.SINGLE_DELAY, SteadyBench.BASELINE, 1);
    compare(Figure.OWN_CPU, SteadyBench.DEBEZIUM, 1.0 / 3);
    compare(Figure.MEMORY, SteadyBench.DEBEZIUM, 1.0 / 3);
  }

  private String[] row(String title, UnaryOperator<String> cell) {
    return Stream.concat(Stream.of(title), runs.keySet().stream().map(cell)).toArray(String[]::new);
  }

  private void compare(Figure figure, String peer, double goal) {
    if (runs.containsKey(peer)) {
      double ours = value(SteadyBench.MILLRACE, figure);
      double theirs = value(peer, figure);
      // Noise can make a difference of CPU times negative, and such a ratio must not meet a goal.
      double ratio = theirs > 0 ? ours / theirs : Double.NaN;
      report.bar(
          Bar.atMost(figure.title + " ÷ " + peer, ratio, goal, " ×")
              .comparing(ours, theirs, figure.unit));
    }
  }

  private double value(String contender, Figure figure) {
    double measured =
        Objects.requireNonNull(Objects.requireNonNull(runs.get(contender)).get(figure));
    return figure == Figure.MONGO_CPU ? measured - applicationMicros : measured;
  }
}
