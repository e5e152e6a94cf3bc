package dev.millrace.targets.crate.values;

import dev.millrace.json.JsonMode;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Rewrites numbers, dates and field names into the forms that their columns accept. A value that
 * cannot be converted exactly stays unchanged, and {@link DocumentFitter} later leaves it out.
 *
 * <p>The rewrite is idempotent, so a comparison can apply it to both a document and its row.
 */
public final class ColumnForms {
  private static final Pattern FORBIDDEN = Pattern.compile("[.\\[\n\r\t]");

  private final JsonMode mode;
  private final boolean isComparing;
  private boolean needsOriginal;

  private ColumnForms(JsonMode mode, boolean isComparing) {
    this.isComparing = isComparing;
    this.mode = mode;
  }

  /**
   * @param needsOriginal whether the original must be stored too: a field was renamed, or a
   *     fraction has changed between decimal and double, which MongoDB does not treat as equal
   */
  public record Rewritten(Value document, boolean needsOriginal) {}

  public static Rewritten of(byte[] json, Column data, JsonMode mode) {
    ColumnForms forms = new ColumnForms(mode, false);
    Value document = forms.value(Value.parse(json), data);
    return new Rewritten(document, forms.needsOriginal);
  }

  /** Like {@link #of}, and gives equal decimals the same notation. */
  public static Value comparable(byte[] json, Column data, JsonMode mode) {
    return new ColumnForms(mode, true).value(Value.parse(json), data);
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

  private Value value(Value value, Column column) {
    if (value instanceof Value.Elements(var elements)) {
      return new Value.Elements(elements.stream().map(it -> value(it, column)).toList());
    }
    Optional<String> digits =
        switch (column.type()) {
          case DOUBLE, REAL ->
              Numerals.of(value)
                  .filter(Numerals::isDouble)
                  .map(it -> Double.valueOf(it).toString());
          case BIGINT, INTEGER, SMALLINT, BYTE ->
              Numerals.of(value)
                  .filter(Numerals::isLong)
                  .map(it -> new BigDecimal(it).toBigInteger().toString());
          case NUMERIC ->
              Numerals.of(value instanceof Value.Text ? value.wrappedIn(Numerals.DECIMAL) : value);
          case TIMESTAMP -> Dates.bare(value.unwrapped(Dates.DATE)).map(String::valueOf);
          default -> Optional.empty();
        };
    if (digits.isPresent()) {
      needsOriginal |=
          column.type() == Column.Type.DOUBLE
              && value.unwrapped(Numerals.DECIMAL) instanceof Value.Text(String decimal)
              && !Numerals.isBinaryExact(new BigDecimal(decimal));
      // CrateDB reads a JSON number as a double, but text exactly.
      boolean needsText =
          column.type() == Column.Type.NUMERIC && !isComparing && !Numerals.isDouble(digits.get());
      return needsText ? new Value.Text(digits.get()) : new Value.Numeral(digits.get());
    }
    return (column.isObject() && column.type() != Column.Type.IGNORED)
        ? object(value, column)
        : value;
  }

  private Value object(Value value, Column column) {
    Optional<String> number = Numerals.of(value);
    if (number.isPresent()
        && column.wraps(Numerals.DECIMAL)
        && (isComparing || value instanceof Value.Numeral)) {
      needsOriginal |=
          Numerals.isFraction(number.get())
              && !Numerals.isBinaryExact(new BigDecimal(number.get()));
      return new Value.Text(decimal(number.get())).wrappedIn(Numerals.DECIMAL);
    }
    Column dates = column.child(Dates.DATE);
    Optional<Long> millis = Dates.of(value);
    if (millis.isPresent() && (dates != null || mode == JsonMode.RELAXED)) {
      Value date =
          (dates != null && dates.isObject())
              ? new Value.Text(millis.get().toString()).wrappedIn(Numerals.LONG)
              : new Value.Text(Dates.text(millis.get()));
      return (dates == null ? date : value(date, dates)).wrappedIn(Dates.DATE);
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
      String encoded = columnName(field);
      String name = fields.containsKey(encoded) || rewritten.containsKey(encoded) ? field : encoded;
      needsOriginal |= !name.equals(field);
      rewritten.put(name, value(value, columnFor(object, name, value)));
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
