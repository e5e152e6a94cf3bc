package dev.millrace.targets.crate.tables;

import dev.millrace.model.MissingField;
import dev.millrace.model.MissingField.Cause;
import dev.millrace.table.FieldRules;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.ColumnForms;
import dev.millrace.targets.crate.values.EmptyValues;
import dev.millrace.targets.crate.values.Names;
import dev.millrace.targets.crate.values.TableForm;
import dev.millrace.targets.crate.values.Value;
import dev.millrace.targets.crate.values.Wrappers;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the fields of a document whose values are missing in {@code data}. */
public final class LackingFields {
  private static final Value NULL = new Value.Null();

  private LackingFields() {}

  /** Returns the fields that the row lacks. Each path has dots, such as {@code items.price}. */
  public static Set<MissingField> of(Document row, TableForm form) {
    Set<MissingField> paths = new TreeSet<>();
    if (row.isMisfit()) {
      Value stored = row.data() == null ? new Value.Fields(Map.of()) : form.queried(row.fitting());
      Value whole = form.queried(row.json());
      collect(
          Value.parse(row.json()),
          withoutEmptyValues(whole, form),
          withoutEmptyValues(stored, form),
          form.data(),
          List.of(),
          paths);
    }
    return paths;
  }

  private static Value withoutEmptyValues(Value document, TableForm form) {
    return form.isNative()
        ? EmptyValues.withoutUntyped(document, form.data())
        : EmptyValues.removedFrom(document, form.data());
  }

  /**
   * Adds the paths at which the stored value differs from the whole one.
   *
   * @param original the value with MongoDB's field names; {@code whole} and {@code stored} have
   *     column names
   */
  private static void collect(
      Value original,
      Value whole,
      Value stored,
      @Nullable Column column,
      List<String> path,
      Set<MissingField> paths) {
    // The server stores a value of a special type whole or not at all, but in a form of its own.
    boolean isStored = column != null && column.isSpecial() && !stored.equals(NULL);
    if (whole.equals(NULL) || isStored || isSame(whole, stored)) {
      return;
    }
    if (whole instanceof Value.Fields(var fields) && stored instanceof Value.Fields(var present)) {
      // If a plain number was stored as {"$numberDecimal": ...}, the original is not an object and
      // has no field names. Use those of the converted value then.
      Map<String, Value> originals = original instanceof Value.Fields(var named) ? named : fields;
      Map<String, String> names = ColumnForms.fieldsByColumn(originals.keySet());
      fields.forEach((key, value) -> {
        String name = names.getOrDefault(key, key);
        collect(
            originals.getOrDefault(name, value),
            value,
            present.getOrDefault(key, NULL),
            column == null ? null : column.child(key),
            Names.append(path, name),
            paths);
      });
    } else if (whole instanceof Value.Elements(var all)
        && stored instanceof Value.Elements(var present)
        && all.size() == present.size()) {
      for (int i = 0; i < all.size(); i++) {
        Value element =
            original instanceof Value.Elements(var originals) ? originals.get(i) : original;
        collect(element, all.get(i), present.get(i), column, path, paths);
      }
    } else {
      Cause cause = Wrappers.notFinite(original).isPresent() ? Cause.RIGHT_TYPE : Cause.OTHER_TYPE;
      paths.add(cause.in(joined(path)));
    }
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
