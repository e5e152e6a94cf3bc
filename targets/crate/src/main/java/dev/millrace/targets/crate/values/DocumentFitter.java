package dev.millrace.targets.crate.values;

import dev.millrace.json.JsonBuffer;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Compares a document, in the JSON of {@code BsonJson}, with its table's columns. It counts the new
 * columns that the document needs, and removes every field whose name or value does not fit.
 * CrateDB would convert such values silently: 1.5 in a {@code BIGINT} becomes 1, and a number in a
 * {@code TEXT} becomes text.
 *
 * <p>A value fits if a query returns it unchanged. Numbers are compared by value.
 */
public final class DocumentFitter {
  /** The longest text that CrateDB can index (a limit of Lucene), in bytes of UTF-8. */
  static final int MAX_TEXT_BYTES = 32_766;

  private static final byte[] WRAPPED_DOUBLE =
      "{\"$numberDouble\": \"".getBytes(StandardCharsets.US_ASCII);

  private final byte[] json;
  private final boolean hasRoom;
  private final @Nullable JsonBuffer out;

  /** The field names from the top level down to the current field. */
  private final String[] path = new String[Column.MAX_DEPTH + 1];

  private int at;
  private int newColumns;
  private String firstOmitted = "";

  /**
   * The result of fitting a document.
   *
   * @param data the part of the document that fits
   * @param newColumns how many columns the document would create, or give their first type
   * @param firstOmitted the first field that does not fit, such as {@code data['a']['b']}; empty if
   *     all fit
   */
  @SuppressWarnings("ArrayRecordComponent") // equals and hashCode are not used
  public record Fit(byte[] data, int newColumns, String firstOmitted) {
    public boolean omitsAny() {
      return !firstOmitted.isEmpty();
    }
  }

  private DocumentFitter(byte[] json, boolean hasRoom, @Nullable JsonBuffer out) {
    this.json = json;
    this.hasRoom = hasRoom;
    this.out = out;
  }

  /**
   * @param data the table's column {@code data}
   * @param hasRoom whether the table has room for more columns; if not, new fields do not fit
   */
  public static Fit of(byte[] json, Column data, boolean hasRoom) {
    DocumentFitter firstPass = new DocumentFitter(json, hasRoom, null);
    firstPass.document(data);
    if (firstPass.firstOmitted.isEmpty()) {
      return new Fit(json, firstPass.newColumns, "");
    }
    // Only this second pass builds a copy, because few documents need one.
    JsonBuffer out = new JsonBuffer(json.length);
    DocumentFitter secondPass = new DocumentFitter(json, hasRoom, out);
    secondPass.document(data);
    return new Fit(out.toByteArray(), secondPass.newColumns, firstPass.firstOmitted);
  }

  private void document(Column data) {
    if (data.type() == Column.Type.IGNORED && data.children().isEmpty()) {
      return;
    }
    object(data, 0);
  }

  /** Reads an object, and leaves out the fields that do not fit. */
  private void object(Column column, int depth) {
    at++;
    write('{');
    boolean first = true;
    while (json[at] != '}') {
      if (json[at] == ',') {
        at += 2;
      }
      int size = out == null ? 0 : out.size();
      int newColumnsBefore = newColumns;
      if (!first) {
        write(',');
        write(' ');
      }
      int start = at;
      String name = name();
      copy(start);
      if (member(column, name, depth + 1)) {
        first = false;
      } else {
        recordOmission(depth, name);
        newColumns = newColumnsBefore;
        if (out != null) {
          out.truncate(size);
        }
      }
    }
    at++;
    write('}');
  }

  private void recordOmission(int depth, String name) {
    if (firstOmitted.isEmpty()) {
      StringBuilder text = new StringBuilder("data");
      for (int i = 0; i < depth; i++) {
        text.append("['").append(path[i]).append("']");
      }
      firstOmitted = text.append("['").append(name).append("']").toString();
    }
  }

  private boolean member(Column object, String name, int depth) {
    if (depth <= Column.MAX_DEPTH) {
      path[depth - 1] = name;
    }
    Column column = object.child(name);
    if (column != null) {
      return fitExistingColumn(column, column.dimensions(), depth);
    }
    if (object.type() == Column.Type.IGNORED) {
      return copyValue();
    }
    boolean mayAddColumn =
        object.type() == Column.Type.DYNAMIC
            && isValidColumnName(name)
            && depth <= Column.MAX_DEPTH;
    return mayAddColumn ? fitNewColumn(depth) != Kind.MISFIT : skip();
  }

  /** Reads a value for an existing column, and returns whether it fits. */
  private boolean fitExistingColumn(Column column, int dimensions, int depth) {
    int start = at;
    if (json[at] == 'n' || (dimensions == 0 && acceptsUnchecked(column))) {
      return copyValue();
    }
    if (column.type() == Column.Type.UNDEFINED) {
      int emptyDepth = emptyArrayDepth();
      at = start;
      if (emptyDepth >= 0 && emptyDepth <= dimensions) {
        return copyValue();
      }
      return fitNewColumn(depth) != Kind.MISFIT;
    }
    if (dimensions > 0) {
      return json[at] == '[' ? array(column, dimensions - 1, depth) : skip();
    }
    if (json[at] == '{'
        && column.isObject()
        && !(isNotFinite() && column.wraps(Numerals.DECIMAL))) {
      object(column, depth);
      return true;
    }
    skipValue();
    if (column.type() == Column.Type.REAL && isNumber(start) && !Numerals.isReal(text(start))) {
      return rounded(Float.parseFloat(text(start)), depth);
    }
    boolean fits =
        switch (column.type()) {
          case TEXT -> json[start] == '"' && fitsInIndex(start) && fitsLength(start, column.size());
          case BOOLEAN -> json[start] == 't' || json[start] == 'f';
          case BIGINT -> isNumber(start) && Numerals.isLong(text(start));
          case INTEGER -> isNumber(start) && Numerals.isInteger(text(start), Integer.SIZE);
          case SMALLINT -> isNumber(start) && Numerals.isInteger(text(start), Short.SIZE);
          case BYTE -> isNumber(start) && Numerals.isInteger(text(start), Byte.SIZE);
          case REAL -> isNumber(start);
          case TIMESTAMP ->
              isNumber(start) && !Numerals.isFraction(text(start)) && Numerals.isLong(text(start));
          case NUMERIC -> isExactNumeric(start, column.size());
          case GEO_POINT -> json[start] == '[' && Geometries.point(parsed(start)).isPresent();
          case DOUBLE -> isNumber(start) && Numerals.isDouble(text(start));
          default -> false;
        };
    return fits && copied(start);
  }

  private boolean fitsLength(int start, Column.Size size) {
    return size.length() == 0 || Names.of(json, start, at).length() <= size.length();
  }

  private boolean isExactNumeric(int start, Column.Size size) {
    Optional<String> number =
        isNumber(start)
            ? Optional.of(text(start)).filter(Numerals::isDouble)
            : Numerals.inText(parsed(start));
    return number.filter(it -> Numerals.isNumeric(new BigDecimal(it), size)).isPresent();
  }

  private Value parsed(int start) {
    return Value.parse(Arrays.copyOfRange(json, start, at));
  }

  /**
   * Writes a rounded value for a {@code REAL} column that the user has declared, and reports the
   * field like one that does not fit. Returns false if the value is too large for a float.
   */
  private boolean rounded(float value, int depth) {
    recordOmission(depth - 1, path[depth - 1]);
    if (out != null) {
      out.ascii(Float.toString(value));
    }
    return Float.isFinite(value);
  }

  /** Whether the column gets the value unchecked, so that CrateDB decides how to store it. */
  private boolean acceptsUnchecked(Column column) {
    return switch (column.type()) {
      case GEO_SHAPE -> json[at] == '{' || json[at] == '"';
      case FLOAT_VECTOR -> json[at] == '[';
      case SCALAR -> json[at] != '{';
      default -> false;
    };
  }

  private boolean array(Column column, int dimensions, int depth) {
    int start = at;
    at++;
    write('[');
    while (json[at] != ']') {
      separator();
      if (!fitExistingColumn(column, dimensions, depth)) {
        at = start;
        return skip();
      }
    }
    at++;
    write(']');
    return true;
  }

  /** The type of a value. All elements of an array need compatible types. */
  private enum Kind {
    MISFIT,
    NULL,
    TEXT,
    BOOLEAN,
    INTEGER,
    /** An integer that a double cannot hold exactly. */
    LONG,
    DOUBLE,
    OBJECT,
    ARRAY;

    /** Returns the common type, or MISFIT if the two cannot be in one array. */
    Kind with(Kind other) {
      if (this == other || other == NULL) {
        return this;
      }
      if (this == NULL) {
        return other;
      }
      boolean integers = (this == INTEGER || this == LONG) && (other == INTEGER || other == LONG);
      if (integers) {
        return LONG;
      }
      boolean numbers =
          (this == INTEGER && other == DOUBLE) || (this == DOUBLE && other == INTEGER);
      return numbers ? DOUBLE : MISFIT;
    }
  }

  /** Reads a value that creates a column, or gives a column its first type. */
  private Kind fitNewColumn(int depth) {
    int start = at;
    if (!hasRoom || isNotFinite()) {
      skipValue();
      return Kind.MISFIT;
    }
    newColumns++;
    return switch (json[at]) {
      case '{' -> {
        object(Column.NEW, depth);
        yield Kind.OBJECT;
      }
      case '[' -> newArray(depth);
      default -> {
        skipValue();
        Kind kind = scalar(start);
        yield kind != Kind.MISFIT && copied(start) ? kind : Kind.MISFIT;
      }
    };
  }

  private Kind newArray(int depth) {
    int start = at;
    at++;
    write('[');
    Kind all = Kind.NULL;
    int before = newColumns;
    int maxNested = 0;
    while (json[at] != ']') {
      separator();
      all = all.with(fitNewColumn(depth));
      // The elements share their nested columns, so estimate the number from the element that needs
      // the most. Subtract 1, because the element counted the array's own column again.
      maxNested = Math.max(maxNested, newColumns - before - 1);
      newColumns = before;
      if (all == Kind.MISFIT) {
        at = start;
        skipValue();
        return Kind.MISFIT;
      }
    }
    at++;
    write(']');
    newColumns += maxNested;
    return Kind.ARRAY;
  }

  private Kind scalar(int start) {
    return switch (json[start]) {
      case 'n' -> Kind.NULL;
      case 't', 'f' -> Kind.BOOLEAN;
      case '"' -> fitsInIndex(start) ? Kind.TEXT : Kind.MISFIT;
      default -> number(text(start));
    };
  }

  private static Kind number(String number) {
    if (Numerals.isFraction(number)) {
      return Numerals.isDouble(number) ? Kind.DOUBLE : Kind.MISFIT;
    }
    if (!Numerals.isLong(number)) {
      return Kind.MISFIT;
    }
    return Numerals.isDouble(number) ? Kind.INTEGER : Kind.LONG;
  }

  private void separator() {
    if (json[at] == ',') {
      at += 2;
      write(',');
      write(' ');
    }
  }

  /** Returns the array depth of a value that has only nulls and empty arrays; otherwise -1. */
  private int emptyArrayDepth() {
    if (json[at] == 'n') {
      at += 4;
      return 0;
    }
    if (json[at] != '[') {
      return -1;
    }
    at++;
    int deepest = 0;
    while (json[at] != ']') {
      if (json[at] == ',') {
        at += 2;
      }
      int inner = emptyArrayDepth();
      if (inner < 0) {
        return -1;
      }
      deepest = Math.max(deepest, inner);
    }
    at++;
    return deepest + 1;
  }

  /** Whether CrateDB accepts the name: it forbids dots, opening brackets, tabs and line breaks. */
  private static boolean isValidColumnName(String name) {
    for (int i = 0; i < name.length(); i++) {
      switch (name.charAt(i)) {
        case '.', '[', '\n', '\r', '\t' -> {
          return false;
        }
        default -> {}
      }
    }
    return true;
  }

  private boolean isNumber(int start) {
    return json[start] == '-' || (json[start] >= '0' && json[start] <= '9');
  }

  /**
   * Whether the next value is NaN or an infinity. Extended JSON wraps these in an object, which
   * must not decide the column type of a numeric field.
   */
  private boolean isNotFinite() {
    int end = at + WRAPPED_DOUBLE.length;
    return end < json.length
        && Arrays.equals(json, at, end, WRAPPED_DOUBLE, 0, WRAPPED_DOUBLE.length)
        && Character.isLetter(json[json[end] == '-' ? end + 1 : end]);
  }

  /** Whether the string that was just read is short enough for an index. */
  private boolean fitsInIndex(int start) {
    if (at - start - 2 <= MAX_TEXT_BYTES) {
      return true;
    }
    int bytes = 0;
    for (int i = start + 1; i < at - 1; i++, bytes++) {
      if (json[i] == '\\') {
        i++;
        if (json[i] == 'u') {
          int unit = Integer.parseInt(new String(json, i + 1, 4, StandardCharsets.US_ASCII), 16);
          i += 4;
          bytes += unit < 0x80 ? 0 : unit < 0x800 ? 1 : 2;
        }
      }
    }
    return bytes <= MAX_TEXT_BYTES;
  }

  /** Reads a field's name, and moves to its value. */
  private String name() {
    int start = at;
    skipString();
    String name = Names.of(json, start, at);
    // Skip the colon and the space.
    at += 2;
    return name;
  }

  /** Copies the value unchanged, and returns true. */
  private boolean copyValue() {
    int start = at;
    skipValue();
    return copied(start);
  }

  /** Leaves the value out, and returns false. */
  private boolean skip() {
    skipValue();
    return false;
  }

  private void skipValue() {
    switch (json[at]) {
      case '"' -> skipString();
      case '{', '[' -> skipContainer();
      default -> {
        while (at < json.length && json[at] != ',' && json[at] != '}' && json[at] != ']') {
          at++;
        }
      }
    }
  }

  private void skipString() {
    at++;
    while (json[at] != '"') {
      at += json[at] == '\\' ? 2 : 1;
    }
    at++;
  }

  private void skipContainer() {
    int open = 0;
    do {
      switch (json[at]) {
        case '"' -> {
          skipString();
          continue;
        }
        case '{', '[' -> open++;
        case '}', ']' -> open--;
        default -> {}
      }
      at++;
    } while (open > 0);
  }

  private String text(int start) {
    return new String(json, start, at - start, StandardCharsets.US_ASCII);
  }

  private boolean copied(int start) {
    copy(start);
    return true;
  }

  private void copy(int start) {
    if (out != null) {
      out.raw(json, start, at - start);
    }
  }

  private void write(char c) {
    if (out != null) {
      out.ascii(c);
    }
  }
}
