package dev.millrace.targets.crate;

import dev.millrace.json.JsonMode;
import dev.millrace.table.FieldRules;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Finds the fields of a document whose values are missing or rounded in {@code data}. */
final class LackingFields {
  private static final Value NULL = new Value.Null();

  private LackingFields() {}

  /** Returns paths as MongoDB writes them, such as {@code items.price}. */
  static Set<String> of(Document row, Column columns, JsonMode mode) {
    Set<String> paths = new TreeSet<>();
    if (row.isMisfit()) {
      Value stored =
          row.data() == null
              ? new Value.Fields(Map.of())
              : ColumnForms.comparable(row.fitting(), columns, mode);
      Value whole = ColumnForms.comparable(row.json(), columns, mode);
      collect(EmptyValues.removedFrom(whole, columns), stored, "", paths);
    }
    return paths;
  }

  private static void collect(Value whole, Value stored, String path, Set<String> paths) {
    if (whole instanceof Value.Fields(var fields) && stored instanceof Value.Fields(var present)) {
      fields.forEach((name, value) ->
          collect(value, present.getOrDefault(name, NULL), below(path, name), paths));
    } else if (whole instanceof Value.Elements(var all)
        && stored instanceof Value.Elements(var present)
        && all.size() == present.size()) {
      for (int i = 0; i < all.size(); i++) {
        collect(all.get(i), present.get(i), path, paths);
      }
    } else if (!whole.equals(NULL) && !isSame(whole, stored)) {
      paths.add(path);
    }
  }

  private static boolean isSame(Value whole, Value stored) {
    return (whole instanceof Value.Numeral(String one)
            && stored instanceof Value.Numeral(String other))
        ? new BigDecimal(one).compareTo(new BigDecimal(other)) == 0
        : whole.equals(stored);
  }

  /** A wrapper of Extended JSON is not a field. */
  private static String below(String path, String name) {
    if (path.isEmpty()) {
      return FieldRules.escaped(name);
    }
    return name.startsWith("$") ? path : path + "." + FieldRules.escaped(name);
  }
}
