package dev.millrace.targets.iceberg.table;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.bson.types.Decimal128;

/** Finds the Iceberg types that hold the numbers of one field. No type holds all of BSON's. */
public final class NumberSurvey {
  private static final int MAX_DIGITS = 38;
  private static final Type LONG = Types.LongType.get();
  private static final Type DOUBLE = Types.DoubleType.get();

  /** The first scales leave room for later numbers with more places. */
  private static final List<Type> TYPES =
      Stream.concat(
              Stream.of(LONG, DOUBLE),
              IntStream.concat(IntStream.of(9, 18, 27), IntStream.rangeClosed(0, MAX_DIGITS))
                  .distinct()
                  .<Type>mapToObj(scale -> Types.DecimalType.of(MAX_DIGITS, scale)))
          .toList();

  /** How many numbers each type holds. */
  private final long[] countsByType = new long[TYPES.size()];

  private boolean hasDoubles;
  private boolean hasDecimals;

  /** Adds the value of a cell. */
  public void add(Object cell) {
    Object number = IcebergValues.unwrapped(cell);
    hasDoubles |= number instanceof Double;
    hasDecimals |= number instanceof Decimal128 || number instanceof BigDecimal;
    Predicate<Type> holds = IcebergValues.holders(number);
    for (int i = 0; i < countsByType.length; i++) {
      countsByType[i] += holds.test(TYPES.get(i)) ? 1 : 0;
    }
  }

  public long countFitting(Type type) {
    return TYPES.contains(type) ? countsByType[TYPES.indexOf(type)] : 0;
  }

  /** The type for a new column. */
  Type best() {
    return ranking().stream().findFirst().orElse(DOUBLE);
  }

  /** The types that hold any of the numbers; first those that hold the most. */
  public List<Type> ranking() {
    return TYPES.stream()
        .filter(it -> countFitting(it) > 0)
        .sorted(
            Comparator.comparingLong((Type it) -> -countFitting(it))
                .thenComparing(it -> !computesAlike(it)))
        .toList();
  }

  /** Whether sums in this type are like MongoDB's, which has the widest type among the numbers. */
  private boolean computesAlike(Type type) {
    return hasDecimals
        ? type instanceof Types.DecimalType
        : type.equals(hasDoubles ? DOUBLE : LONG);
  }

  /** Returns the first of these types that holds every number which a column has. */
  static Optional<Type> firstHoldingAll(List<Type> ranking, Table table, int columnId) {
    List<Type> left = new ArrayList<>(ranking);
    Schema column = new Schema(table.schema().findField(columnId));
    for (FileScanTask task : Snapshots.files(table).values()) {
      if (left.isEmpty()) {
        break;
      }
      ParquetFiles.readLive(
          table,
          task,
          column,
          row -> {
            if (row.get(0) != null) {
              left.removeIf(IcebergValues.holders(row.get(0)).negate());
            }
          });
    }
    return left.stream().findFirst();
  }
}
