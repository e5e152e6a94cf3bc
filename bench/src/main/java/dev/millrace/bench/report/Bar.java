package dev.millrace.bench.report;

import java.util.List;
import java.util.Optional;

/**
 * A measured figure. It can have a goal, or be a count that shows whether the data is right.
 *
 * @param compared the two measurements that the figure is computed from; empty if it was measured
 *     directly
 * @param range the lowest and the highest figure of the rounds; empty if it is unknown
 */
public record Bar(
    String what,
    String compared,
    double figure,
    String range,
    Kind kind,
    double bound,
    String unit) {
  enum Kind {
    AT_LEAST,
    AT_MOST,
    NO_GOAL,
    MUST_BE_ZERO,
    MUST_BE_POSITIVE
  }

  public static Bar atLeast(String what, double figure, double bound, String unit) {
    return new Bar(what, "", figure, "", Kind.AT_LEAST, bound, unit);
  }

  public static Bar atMost(String what, double figure, double bound, String unit) {
    return new Bar(what, "", figure, "", Kind.AT_MOST, bound, unit);
  }

  public static Bar withoutGoal(String what, double figure, String unit) {
    return new Bar(what, "", figure, "", Kind.NO_GOAL, 0, unit);
  }

  /** A count of errors in the data, such as lost documents. */
  public static Bar mustBeZero(String what, long count) {
    return new Bar(what, "", (double) count, "", Kind.MUST_BE_ZERO, 0, "");
  }

  /** A count of what was checked. If it is 0, the absence of errors proves nothing. */
  public static Bar mustBePositive(String what, long count) {
    return new Bar(what, "", (double) count, "", Kind.MUST_BE_POSITIVE, 0, "");
  }

  public Bar comparing(double one, double other, String theirUnit) {
    return new Bar(
        what, number(one) + " : " + number(other) + theirUnit, figure, range, kind, bound, unit);
  }

  public Bar within(String rangeOfRounds) {
    return new Bar(what, compared, figure, rangeOfRounds, kind, bound, unit);
  }

  boolean met() {
    return switch (kind) {
      case AT_LEAST -> figure >= bound;
      case AT_MOST -> figure <= bound;
      case NO_GOAL -> true;
      case MUST_BE_ZERO -> figure == 0;
      case MUST_BE_POSITIVE -> figure > 0;
    };
  }

  /** Says why this figure fails the run, if it does. */
  Optional<String> failure(Goals goals) {
    return verdict(goals)
        .map(it -> "%s: %s: found %s; expected %s".formatted(it, what, result(), goal()));
  }

  private Optional<String> verdict(Goals goals) {
    if (met()) {
      return Optional.empty();
    }
    if (kind == Kind.MUST_BE_ZERO || kind == Kind.MUST_BE_POSITIVE) {
      return Optional.of("WRONG");
    }
    return goals == Goals.CHECKED ? Optional.of("MISSED") : Optional.empty();
  }

  static Table table(List<Bar> bars, Goals goals) {
    Table table = new Table("work", "measured", "result", "goal", "");
    for (Bar bar : bars) {
      String goal = goals == Goals.CHECKED ? bar.goal() : "";
      table.row(bar.what, bar.compared, bar.result(), goal, bar.verdict(goals).orElse(""));
    }
    return table.withoutEmptyColumns();
  }

  private String result() {
    return number(figure) + unit + (range.isEmpty() ? "" : " (" + range + ")");
  }

  private String goal() {
    return switch (kind) {
      case AT_LEAST -> "≥ " + number(bound) + unit;
      case AT_MOST -> "≤ " + number(bound) + unit;
      case NO_GOAL -> "";
      case MUST_BE_ZERO -> "0";
      case MUST_BE_POSITIVE -> "≥ 1";
    };
  }

  private static String number(double value) {
    return value == Math.rint(value) || value >= 100 ? Report.thousands(value) : Report.two(value);
  }
}
