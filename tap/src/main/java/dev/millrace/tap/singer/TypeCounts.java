package dev.millrace.tap.singer;

import dev.millrace.tap.singer.SingerColumns.Type;
import java.util.ArrayList;
import java.util.List;

/** How many values of one field need each type of column. */
final class TypeCounts {
  private final long[] counts = new long[Type.values().length];

  /** The types in the order of their first values. */
  private final List<Type> found = new ArrayList<>();

  void add(Type type) {
    if (counts[type.ordinal()]++ == 0) {
      found.add(type);
    }
  }

  boolean allFit(Type column) {
    return found.stream().allMatch(column::holds);
  }

  /** All numbers count as one type. Of equally frequent types, the one found first wins. */
  Type mostFrequent() {
    Type best = found.getFirst();
    for (Type type : found) {
      best = countOfKind(type) > countOfKind(best) ? type : best;
    }
    return isNumber(best) ? numberType() : best;
  }

  private long countOfKind(Type type) {
    return isNumber(type) ? countHeldBy(Type.DECIMAL) : counts[type.ordinal()];
  }

  private Type numberType() {
    if (!found.contains(Type.INTEGER)) {
      return found.contains(Type.DECIMAL) ? Type.DECIMAL : Type.NUMBER;
    }
    // The target may have an integer column, in which it would round the fractions of a decimal
    // one.
    return 2 * countHeldBy(Type.INTEGER) >= countHeldBy(Type.DECIMAL) ? Type.INTEGER : Type.DECIMAL;
  }

  private long countHeldBy(Type column) {
    return found.stream().filter(column::holds).mapToLong(it -> counts[it.ordinal()]).sum();
  }

  private static boolean isNumber(Type type) {
    return Type.DECIMAL.holds(type);
  }
}
