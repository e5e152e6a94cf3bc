package dev.millrace.tap.singer;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/** How many values of one field need each type of column. */
final class TypeCounts {
  /** In the order of each type's first value. */
  private final Map<SingerColumns.Type, Long> counts = new LinkedHashMap<>();

  void add(SingerColumns.Type type) {
    counts.merge(type, 1L, Long::sum);
  }

  boolean allFit(SingerColumns.Type column) {
    return counts.keySet().stream().allMatch(column::holds);
  }

  /** All numbers count as one type. Of equally frequent types, the one found first wins. */
  SingerColumns.Type mostFrequent() {
    SingerColumns.Type best =
        counts.keySet().stream()
            .reduce((one, next) -> countOfKind(next) > countOfKind(one) ? next : one)
            .orElseThrow();
    return isNumber(best) ? numberType() : best;
  }

  private long countOfKind(SingerColumns.Type type) {
    return count(isNumber(type) ? TypeCounts::isNumber : type::equals);
  }

  private SingerColumns.Type numberType() {
    if (!counts.containsKey(SingerColumns.Type.INTEGER)) {
      return counts.containsKey(SingerColumns.Type.DECIMAL)
          ? SingerColumns.Type.DECIMAL
          : SingerColumns.Type.NUMBER;
    }
    // The target may have an integer column, in which it would round the fractions of a decimal
    // one.
    boolean isMostlyWhole =
        2 * count(SingerColumns.Type.INTEGER::holds) >= count(TypeCounts::isNumber);
    return isMostlyWhole ? SingerColumns.Type.INTEGER : SingerColumns.Type.DECIMAL;
  }

  private long count(Predicate<SingerColumns.Type> which) {
    return counts.entrySet().stream()
        .filter(it -> which.test(it.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  private static boolean isNumber(SingerColumns.Type type) {
    return SingerColumns.Type.DECIMAL.holds(type);
  }
}
