package dev.millrace.bench.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import org.bson.BsonDocument;

/** The runs of each contender, in the order of the rounds. */
public final class Results {
  private final Map<String, List<BsonDocument>> runs = new LinkedHashMap<>();

  public void add(String name, BsonDocument run) {
    runs.computeIfAbsent(name, any -> new ArrayList<>()).add(run);
  }

  public boolean has(String name) {
    return runs.containsKey(name);
  }

  public List<String> names() {
    return List.copyOf(runs.keySet());
  }

  /** Events per second of each round. */
  public double[] rates(String name) {
    return of(name, run -> field(run, "events") / field(run, "seconds"));
  }

  /** The median events per second of all rounds. */
  public double rate(String name) {
    return median(rates(name));
  }

  /** The median of one field of the runs. */
  public double typical(String name, String field) {
    return median(of(name, run -> field(run, field)));
  }

  public double[] of(String name, ToDoubleFunction<BsonDocument> figure) {
    return runs.getOrDefault(name, List.of()).stream().mapToDouble(figure).toArray();
  }

  /**
   * The median of the ratios of each round. A temporary slowdown affects neighbouring runs alike,
   * so this is more accurate than the ratio of two medians. A baseline that ran once counts for
   * every round.
   */
  public double ratio(String name, String baseline) {
    return compare(name, baseline).median();
  }

  /** Like {@link #ratio}, with the range. */
  public Ratio compare(String name, String baseline) {
    return Ratio.of(ratios(name, List.of(baseline)));
  }

  /** As {@link #ratio}, compared with the fastest baseline of each round. */
  public double ratioToFastest(String name, List<String> baselines) {
    return Ratio.of(ratios(name, baselines)).median();
  }

  private double[] ratios(String name, List<String> baselines) {
    double[] own = rates(name);
    List<double[]> others =
        baselines.stream().map(baseline -> forEachRound(rates(baseline), own.length)).toList();
    int rounds = others.stream().mapToInt(rates -> rates.length).reduce(own.length, Math::min);
    double[] ratios = new double[rounds];
    for (int i = 0; i < rounds; i++) {
      int round = i;
      ratios[i] = own[i] / others.stream().mapToDouble(rates -> rates[round]).max().orElseThrow();
    }
    return ratios;
  }

  private static double[] forEachRound(double[] rates, int rounds) {
    return rates.length == 1
        ? DoubleStream.generate(() -> rates[0]).limit(rounds).toArray()
        : rates;
  }

  /** Microseconds of CPU per event, of {@code cpu}, {@code mongodCpu} or {@code sinkCpu}. */
  public double cpuMicros(String name, String whose) {
    return median(of(name, run -> field(run, whose) / field(run, "events") * 1e6));
  }

  /** Microseconds of CPU per event of contender, source and target together. */
  double cpuMicros(String name) {
    return median(
        of(
            name,
            run ->
                (field(run, "cpu") + field(run, "mongodCpu") + field(run, "sinkCpu"))
                    / field(run, "events")
                    * 1e6));
  }

  /** The maximum over all rounds, in MiB. */
  public double mostMebibytes(String name, String field) {
    return Arrays.stream(of(name, run -> field(run, field))).max().orElse(Double.NaN) / (1 << 20);
  }

  public static double field(BsonDocument run, String name) {
    return run.getNumber(name).doubleValue();
  }

  public static double median(double[] values) {
    if (values.length == 0) {
      return Double.NaN;
    }
    double[] sorted = values.clone();
    Arrays.sort(sorted);
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }
}
