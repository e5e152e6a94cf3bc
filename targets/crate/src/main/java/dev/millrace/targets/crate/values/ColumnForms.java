package dev.millrace.targets.crate.values;

import dev.millrace.json.JsonMode;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Rewrites numbers, dates and field names for a table that is not native. A value that cannot be
 * converted stays unchanged, and {@link DocumentFitter} later leaves it out.
 */
public final class ColumnForms extends Rewriter {
  private static final Pattern FORBIDDEN = Pattern.compile("[.\\[\n\r\t]");

  private final JsonMode mode;

  ColumnForms(JsonMode mode, Purpose purpose) {
    super(new Conversions(mode, /* isNative= */ false), purpose);
    this.mode = mode;
  }

  @Override
  Value rewrite(Value document, Column data) {
    return value(document, data, 0);
  }

  /** Percent-encodes the characters that CrateDB forbids in the name of a column. */
  public static String columnName(String field) {
    return FORBIDDEN
        .matcher(field)
        .replaceAll(it -> "%%%02X".formatted((int) it.group().charAt(0)));
  }

  /** Reverses {@link #columnName}. */
  public static String fieldName(String column) {
    return column
        .replace("%2E", ".")
        .replace("%5B", "[")
        .replace("%09", "\t")
        .replace("%0A", "\n")
        .replace("%0D", "\r");
  }

  /**
   * Maps each column name to the field of one object that is stored in it. If an object has both
   * {@code a.b} and {@code a%2Eb}, the second gets the column, and the first is in {@code
   * data_misfit} only.
   */
  public static Map<String, String> fieldsByColumn(Set<String> fields) {
    Map<String, String> byColumn = new LinkedHashMap<>();
    for (String field : fields) {
      String column = columnName(field);
      byColumn.putIfAbsent(column, fields.contains(column) ? column : field);
    }
    return byColumn;
  }

  private Value value(Value given, Column column, int dimensions) {
    if (given instanceof Value.Null) {
      return given;
    }
    Value value = asArrayIfSingle(given, column, dimensions);
    Optional<Value> converted =
        value instanceof Value.Elements && dimensions > 0
            ? Optional.empty()
            : converted(value, column);
    if (converted.isPresent()) {
      return converted.get();
    }
    if (value instanceof Value.Elements) {
      return value.mapParts(it -> value(it, column, Math.max(0, dimensions - 1)));
    }
    if (column.type() == Column.Type.IGNORED) {
      return value instanceof Value.Fields(var fields) ? fields(fields, column) : value;
    }
    return column.isObject() ? object(value, column) : value;
  }

  private Value object(Value value, Column column) {
    Optional<String> number = Numerals.of(value);
    if (number.isPresent()
        && column.wraps(Numerals.DECIMAL)
        && (purpose != Purpose.WRITE || value instanceof Value.Numeral)) {
      if (Numerals.isFraction(number.get())
          && !Numerals.isBinaryExact(new BigDecimal(number.get()))) {
        note(Converted.Loss.FORM);
      }
      return new Value.Text(decimal(number.get())).wrappedIn(Numerals.DECIMAL);
    }
    Column dates = column.child(Dates.DATE);
    Optional<Long> millis = Dates.of(value);
    if (millis.isPresent() && (dates != null || mode == JsonMode.RELAXED)) {
      Value date =
          (dates != null && dates.isObject())
              ? new Value.Text(millis.get().toString()).wrappedIn(Numerals.LONG)
              : new Value.Text(Dates.text(millis.get()));
      return (dates == null ? date : value(date, dates, 0)).wrappedIn(Dates.DATE);
    }
    return value instanceof Value.Fields(var fields) ? fields(fields, column) : value;
  }

  private static String decimal(String digits) {
    BigDecimal value = new BigDecimal(digits).stripTrailingZeros();
    return Numerals.isLong(value.toString()) ? value.toPlainString() : value.toString();
  }

  private Value fields(Map<String, Value> fields, Column object) {
    Map<String, Value> rewritten = new LinkedHashMap<>();
    fields.forEach((field, value) -> {
      String name = nameOf(field, object, fields.keySet(), rewritten.keySet());
      if (object.type() == Column.Type.IGNORED && object.child(name) == null) {
        rewritten.put(name, value);
      } else {
        Column column = columnFor(object, name, value);
        rewritten.put(name, value(value, column, column.dimensions()));
      }
    });
    return new Value.Fields(rewritten);
  }

  private Column columnFor(Column object, String name, Value value) {
    Column column = object.child(name);
    if (column != null && column.type() != Column.Type.UNDEFINED) {
      return column;
    }
    FieldSurvey survey = new FieldSurvey(mode, name);
    survey.add(value);
    return survey.column();
  }
}
