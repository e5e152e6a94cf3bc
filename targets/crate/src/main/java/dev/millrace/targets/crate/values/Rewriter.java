package dev.millrace.targets.crate.values;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Rewrites one document into the forms that its columns accept. The subclasses have the rules of
 * the two forms of a table.
 *
 * <p>For a comparison, the rewrite is idempotent, so it applies to both a document and its row.
 */
abstract sealed class Rewriter permits ColumnForms, NativeForms {
  enum Purpose {
    WRITE,
    /** Gives the values that queries should find. */
    QUERY,
    /** As {@link #QUERY}, but does not round. */
    COMPARE
  }

  final Purpose purpose;
  private final Conversions conversions;
  private Converted.Loss loss = Converted.Loss.NONE;

  Rewriter(Conversions conversions, Purpose purpose) {
    this.conversions = conversions;
    this.purpose = purpose;
  }

  abstract Value rewrite(Value document, Column data);

  /** The greatest loss of any value so far. */
  final Converted.Loss loss() {
    return loss;
  }

  final void note(Converted.Loss another) {
    loss = another.compareTo(loss) > 0 ? another : loss;
  }

  /** Converts a value for a column that is no object; empty if the column cannot hold it. */
  final Optional<Value> converted(Value value, Column column) {
    return conversions
        .of(value, column)
        .map(it -> {
          note(it.loss());
          if (it.loss() == Converted.Loss.DIGITS && purpose == Purpose.COMPARE) {
            return Wrappers.removedFrom(value);
          }
          // CrateDB reads a JSON number as a double, but text exactly.
          return purpose == Purpose.WRITE
                  && column.type() == Column.Type.NUMERIC
                  && it.value() instanceof Value.Numeral(String digits)
              ? new Value.Text(digits)
              : it.value();
        });
  }

  /**
   * A native or declared array takes a single value as its only element, as MongoDB's queries do.
   */
  final Value asArrayIfSingle(Value value, Column column, int dimensions) {
    if (dimensions == 1
        && (column.isDeclared() || conversions.isNative())
        && isSingle(value, column)) {
      note(Converted.Loss.FORM);
      return new Value.Elements(List.of(value));
    }
    return value;
  }

  /**
   * Returns the name of a field's column, or the field's own name if another field has that column.
   */
  final String nameOf(String field, Column object, Set<String> fields, Set<String> taken) {
    String encoded = object.type() == Column.Type.IGNORED ? field : ColumnForms.columnName(field);
    if (fields.contains(encoded) || taken.contains(encoded)) {
      return field;
    }
    note(Converted.Loss.FORM);
    return encoded;
  }

  private static boolean isSingle(Value value, Column column) {
    return !(value instanceof Value.Elements)
        || (column.type() == Column.Type.GEO_POINT && Geometries.point(value).isPresent());
  }
}
