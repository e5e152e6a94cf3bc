package dev.millrace.targets.crate.values;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Removes the fields that CrateDB 5.7 cannot keep in {@code data}: nulls, and empty arrays without
 * a column. The server drops a null even if its column exists. Neither value creates a column, and
 * if the array's field later gets another type, upserts of the row fail.
 */
public final class EmptyValues {
  private EmptyValues() {}

  /** Returns the column's value without such nulls and empty arrays. */
  public static Value removedFrom(Value value, Column column) {
    return without(
        value,
        column,
        (name, field, hasColumn) ->
            field instanceof Value.Null || (!hasColumn && isEmptyArray(field)));
  }

  /** Removes new fields with an empty name, for which CrateDB 5.7 rejects the whole row. */
  public static Value withoutEmptyNames(Value value, Column column) {
    return without(value, column, (name, field, hasColumn) -> name.isEmpty() && !hasColumn);
  }

  private interface FieldTest {
    boolean test(String name, Value field, boolean hasColumn);
  }

  private static Value without(Value value, Column column, FieldTest isRemoved) {
    if (value instanceof Value.Elements(var elements)) {
      return new Value.Elements(
          elements.stream().map(it -> without(it, column, isRemoved)).toList());
    }
    if (!(value instanceof Value.Fields(var fields))) {
      return value;
    }
    Map<String, Value> rest = new LinkedHashMap<>();
    fields.forEach((name, field) -> {
      Column child = column.child(name);
      if (child == null && column.type() != Column.Type.DYNAMIC) {
        rest.put(name, field);
      } else if (!isRemoved.test(name, field, child != null)) {
        rest.put(name, without(field, child == null ? Column.NEW : child, isRemoved));
      }
    });
    return new Value.Fields(rest);
  }

  private static boolean isEmptyArray(Value value) {
    return value instanceof Value.Elements(var elements)
        && elements.stream().allMatch(it -> it instanceof Value.Null || isEmptyArray(it));
  }

  /**
   * Whether the value consists only of nulls, empty arrays and empty objects, from which no column
   * can be chosen.
   */
  public static boolean showsNoType(Value value) {
    return switch (Wrappers.opened(value)) {
      case Value.Null none -> true;
      case Value.Fields(var fields) -> fields.values().stream().allMatch(EmptyValues::showsNoType);
      case Value.Elements(var all) -> all.stream().allMatch(EmptyValues::showsNoType);
      default -> false;
    };
  }

  static Value withoutNulls(Value value) {
    return without(value, Column.NEW, (name, field, hasColumn) -> field instanceof Value.Null);
  }

  /** Removes the fields that {@linkplain #showsNoType show no type} and have no column. */
  public static Value withoutUntyped(Value value, Column column) {
    return without(value, column, (name, field, hasColumn) -> !hasColumn && showsNoType(field));
  }
}
