package dev.millrace.targets.crate.values;

import dev.millrace.json.JsonMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a document for a native table, whose values have no wrappers. The server would infer
 * wrong types from such values, so a write leaves out each field that has a value and no column.
 */
final class NativeForms extends Rewriter {
  private final List<String> path = new ArrayList<>();
  private String firstOmitted = "";
  private boolean lacksColumns;
  private final List<List<String>> withheld = new ArrayList<>();

  private final boolean createsUntypedColumns;

  /**
   * @param createsUntypedColumns whether a write keeps nulls and empty values that have no column
   */
  NativeForms(JsonMode mode, Purpose purpose, boolean createsUntypedColumns) {
    super(new Conversions(mode, /* isNative= */ true), purpose);
    this.createsUntypedColumns = createsUntypedColumns;
  }

  @Override
  Value rewrite(Value document, Column data) {
    return document instanceof Value.Fields(var fields) ? object(fields, data) : document;
  }

  /** The first field that a write has left out; empty if there is none. */
  String firstOmitted() {
    return firstOmitted;
  }

  List<List<String>> withheld() {
    return withheld;
  }

  boolean lacksColumns() {
    return lacksColumns;
  }

  private Value object(Map<String, Value> fields, Column object) {
    Map<String, Value> rewritten = new LinkedHashMap<>();
    fields.forEach((field, value) -> {
      String name = nameOf(field, object, fields.keySet(), rewritten.keySet());
      path.add(name);
      field(value, object, object.child(name)).ifPresent(it -> rewritten.put(name, it));
      path.removeLast();
    });
    return new Value.Fields(rewritten);
  }

  private Optional<Value> field(Value value, Column object, @Nullable Column column) {
    if (column == null && object.type() == Column.Type.IGNORED) {
      return Optional.of(untyped(value));
    }
    if (column == null
        && createsUntypedColumns
        && object.type() == Column.Type.DYNAMIC
        && EmptyValues.showsNoType(value)) {
      if (!(Wrappers.opened(value) instanceof Value.Null)) {
        withheld.add(List.copyOf(path));
      }
      return Optional.of(empty(value));
    }
    // As in SQL, a null equals a missing field.
    if (Wrappers.opened(value) instanceof Value.Null none) {
      return column != null && purpose == Purpose.WRITE ? Optional.of(none) : Optional.empty();
    }
    if (column == null && purpose == Purpose.WRITE && EmptyValues.showsNoType(value)) {
      note(Converted.Loss.FORM);
      withheld.add(List.copyOf(path));
      return Optional.empty();
    }
    lacksColumns |= column == null && object.type() == Column.Type.DYNAMIC;
    Optional<Value> stored =
        column == null ? Optional.empty() : value(value, column, column.dimensions());
    if (purpose != Purpose.WRITE) {
      return stored.or(() -> Optional.of(EmptyValues.withoutNulls(Wrappers.removedFrom(value))));
    }
    if (stored.isEmpty() && firstOmitted.isEmpty()) {
      firstOmitted = "data" + Names.subscripts(path);
    }
    return stored;
  }

  /** Gives the fields of a value that shows no type the names of their columns. */
  private Value empty(Value given) {
    Value opened = Wrappers.opened(given);
    return opened instanceof Value.Fields(var fields)
        ? object(fields, Column.NEW)
        : opened.mapParts(this::empty);
  }

  private Optional<Value> value(Value given, Column column, int dimensions) {
    Value opened = Wrappers.opened(given);
    if (opened instanceof Value.Null || column.type() == Column.Type.UNDEFINED) {
      return Optional.of(untyped(withFractions(given)));
    }
    if (dimensions > 0) {
      return asArrayIfSingle(given, column, dimensions) instanceof Value.Elements(var all)
          ? array(all, column, dimensions - 1)
          : Optional.empty();
    }
    if (column.isObject()) {
      return opened instanceof Value.Fields(var fields) && Wrappers.isObject(opened)
          ? Optional.of(object(fields, column))
          : Optional.empty();
    }
    lacksColumns |=
        column.mayWiden() && Numerals.of(given).filter(Numerals::hasFraction).isPresent();
    // A number among dates may count seconds, or stand for "never".
    boolean isUnclearTime =
        purpose == Purpose.WRITE
            && column.type() == Column.Type.TIMESTAMP
            && !column.isDeclared()
            && Numerals.of(given).isPresent();
    return isUnclearTime ? Optional.empty() : converted(given, column);
  }

  private Optional<Value> array(List<Value> elements, Column column, int dimensions) {
    List<Value> stored = new ArrayList<>(elements.size());
    elements.forEach(it -> value(it, column, dimensions).ifPresent(stored::add));
    return stored.size() == elements.size()
        ? Optional.of(new Value.Elements(stored))
        : Optional.empty();
  }

  /** Without a column type, the server reads each number as a long or a double. */
  private Value untyped(Value value) {
    return Wrappers.removedFrom(
        value,
        digits -> {
          boolean isLong = !Numerals.isFraction(digits) && Numerals.isLong(digits);
          if (isLong || purpose == Purpose.COMPARE) {
            return new Value.Numeral(digits);
          }
          note(Numerals.isDouble(digits) ? Converted.Loss.NONE : Converted.Loss.DIGITS);
          double nearest = Double.parseDouble(digits);
          return Double.isFinite(nearest)
              ? new Value.Numeral(Double.toString(nearest))
              : new Value.Text(digits);
        });
  }

  /**
   * The server gives a column without a type that of its first value. An int32 must leave room for
   * fractions.
   */
  private static Value withFractions(Value wrapped) {
    Value value = Wrappers.opened(wrapped);
    return Dates.of(value).isPresent()
        ? value
        : Numerals.of(value)
            .filter(it -> Numerals.isInteger(it, Integer.SIZE))
            .<Value>map(it -> new Value.Numeral(Double.valueOf(it).toString()))
            .orElseGet(() -> value.mapParts(NativeForms::withFractions));
  }
}
