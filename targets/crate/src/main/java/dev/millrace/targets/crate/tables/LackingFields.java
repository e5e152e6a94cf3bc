package dev.millrace.targets.crate.tables;

import dev.millrace.json.JsonMode;
import dev.millrace.table.FieldRules;
import dev.millrace.table.MissingValues;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.ColumnForms;
import dev.millrace.targets.crate.values.EmptyValues;
import dev.millrace.targets.crate.values.Names;
import dev.millrace.targets.crate.values.Value;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the fields of a document whose values are missing or rounded in {@code data}. */
public final class LackingFields {
  private static final Value NULL = new Value.Null();

  private LackingFields() {}

  /** Returns paths as MongoDB writes them, such as {@code items.price}. */
  public static Set<String> of(Document row, Column columns, JsonMode mode) {
    Set<String> paths = new TreeSet<>();
    if (row.isMisfit()) {
      Value stored =
          row.data() == null
              ? new Value.Fields(Map.of())
              : ColumnForms.comparable(row.fitting(), columns, mode);
      Value whole = ColumnForms.comparable(row.json(), columns, mode);
      collect(
          Value.parse(row.json()),
          EmptyValues.removedFrom(whole, columns),
          stored,
          List.of(),
          paths);
    }
    return paths;
  }

  /**
   * Adds the paths at which the stored value differs from the whole one.
   *
   * @param original the value with MongoDB's field names; {@code whole} and {@code stored} have
   *     column names
   */
  private static void collect(
      Value original, Value whole, Value stored, List<String> path, Set<String> paths) {
    if (whole.equals(NULL) || isSame(whole, stored)) {
      return;
    }
    if (whole instanceof Value.Fields(var fields) && stored instanceof Value.Fields(var present)) {
      // If a plain number was stored as {"$numberDecimal": ...}, the original is not an object and
      // has no field names. Use those of the converted value then.
      Map<String, Value> originals = original instanceof Value.Fields(var named) ? named : fields;
      Map<String, String> names = ColumnForms.fieldsByColumn(originals.keySet());
      fields.forEach((column, value) -> {
        String name = names.getOrDefault(column, column);
        collect(
            originals.getOrDefault(name, value),
            value,
            present.getOrDefault(column, NULL),
            Stream.concat(path.stream(), Stream.of(name)).toList(),
            paths);
      });
    } else if (original instanceof Value.Elements(var originals)
        && whole instanceof Value.Elements(var all)
        && stored instanceof Value.Elements(var present)
        && all.size() == present.size()) {
      for (int i = 0; i < all.size(); i++) {
        collect(originals.get(i), all.get(i), present.get(i), path, paths);
      }
    } else {
      paths.add(isNotFinite(original) ? MissingValues.ofRightType(joined(path)) : joined(path));
    }
  }

  private static boolean isNotFinite(Value value) {
    return value instanceof Value.Fields(var wrapper)
        && wrapper.getOrDefault("$numberDouble", wrapper.get("$numberDecimal"))
            instanceof Value.Text(String text)
        && text.matches("NaN|-?Infinity");
  }

  private static boolean isSame(Value whole, Value stored) {
    return (whole instanceof Value.Numeral(String one)
            && stored instanceof Value.Numeral(String other))
        ? new BigDecimal(one).compareTo(new BigDecimal(other)) == 0
        : whole.equals(stored);
  }

  /** Joins the path up to the first Extended JSON wrapper, which is not a field. */
  private static String joined(List<String> path) {
    return Stream.concat(
            path.stream().limit(1), path.stream().skip(1).takeWhile(name -> !Names.isWrapper(name)))
        .map(FieldRules::escaped)
        .collect(Collectors.joining("."));
  }
}
