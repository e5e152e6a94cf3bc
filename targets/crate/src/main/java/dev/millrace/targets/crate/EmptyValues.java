package dev.millrace.targets.crate;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The fields that CrateDB 5.7 cannot keep in {@code data}: null, and an empty array without a
 * column. It omits the null of a column. Neither value creates a column, and if the array's field
 * gets another type later, upserts of the row fail.
 */
final class EmptyValues {
  private EmptyValues() {}

  /** Returns the value of this column without them. */
  static Value removedFrom(Value value, Column column) {
    if (value instanceof Value.Elements(var elements)) {
      return new Value.Elements(elements.stream().map(it -> removedFrom(it, column)).toList());
    }
    if (!(value instanceof Value.Fields(var fields))) {
      return value;
    }
    Map<String, Value> rest = new LinkedHashMap<>();
    fields.forEach((name, field) -> {
      Column child = column.child(name);
      if (child == null && column.type() != Column.Type.OPEN) {
        rest.put(name, field);
      } else if (!(field instanceof Value.Null) && (child != null || !isEmptyArray(field))) {
        rest.put(name, removedFrom(field, child == null ? Column.NEW : child));
      }
    });
    return new Value.Fields(rest);
  }

  private static boolean isEmptyArray(Value value) {
    return value instanceof Value.Elements(var elements)
        && elements.stream().allMatch(it -> it instanceof Value.Null || isEmptyArray(it));
  }
}
