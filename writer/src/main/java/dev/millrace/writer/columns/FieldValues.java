package dev.millrace.writer.columns;

import dev.millrace.json.JsonBuffer;
import dev.millrace.model.MissingField;
import dev.millrace.model.MissingField.Cause;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Utf8Text;
import dev.millrace.table.internal.FlattenedObject;
import dev.millrace.table.internal.NullValue;
import dev.millrace.writer.columns.internal.types.UserType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonInvalidOperationException;
import org.bson.json.JsonParseException;
import org.jspecify.annotations.Nullable;

/**
 * Converts cells, which are the values of a document's fields, to the column values of one table.
 * Counts the <em>missing values</em>: those that do not fit their columns. Such a column stays
 * null, and the row lists the field in its column {@code _mismatches}.
 */
public final class FieldValues {
  private static final int NO_COLUMN = -1;

  private final ColumnStorage storage;
  private final List<FieldColumn> columns;

  /** How many of {@code columns}, from the first, exist in the table. The rest are added later. */
  private final int presentCount;

  private final boolean firstColumnTakesAllIds;

  /** The column values of a document without fields. */
  private final @Nullable Object[] defaults;

  private final Map<String, Integer> indexes = new HashMap<>();
  private final FieldLookupCache indexCache =
      new FieldLookupCache(field -> indexes.getOrDefault(field, NO_COLUMN));
  private final Set<Problem> problems = new LinkedHashSet<>();
  private long missingCountAtLastTake;
  private long missingCount;

  public FieldValues(ColumnStorage storage, List<FieldColumn> columns) {
    this(storage, columns, List.of());
  }

  /**
   * @param present the columns that exist in the table
   * @param waiting the columns that the table will get later. Until then, their values are not
   *     stored, but a value that will not fit is already listed in the row's {@code _mismatches}
   */
  public FieldValues(ColumnStorage storage, List<FieldColumn> present, List<FieldColumn> waiting) {
    this.storage = storage;
    this.presentCount = present.size();
    this.columns =
        waiting.isEmpty() ? present : Stream.concat(present.stream(), waiting.stream()).toList();
    this.firstColumnTakesAllIds = TextIds.belongInFirstColumn(columns);
    this.defaults = new Object[columns.size()];
    for (int i = 0; i < columns.size(); i++) {
      indexes.put(columns.get(i).field(), i);
      defaults[i] = columns.get(i).defaultValue();
    }
  }

  /**
   * Returns a new converter for the same columns. Use it to convert rows without adding to this
   * converter's problems and its count of missing values, for example only to compare them.
   */
  public FieldValues uncounted() {
    return new FieldValues(
        storage, columns.subList(0, presentCount), columns.subList(presentCount, columns.size()));
  }

  /** Counts the problems and missing values of another converter for the same columns. */
  public void include(FieldValues other) {
    problems.addAll(other.problems);
    missingCount += other.missingCount;
  }

  @Nullable FieldColumn column(String field) {
    Integer index = indexes.get(field);
    return index == null ? null : columns.get(index);
  }

  /** How many values did not fit. */
  public long mismatches() {
    return missingCount;
  }

  /**
   * The column values of one row.
   *
   * @param stored the results of {@link ColumnStorage#stored}, in column order
   * @param mismatches the fields whose values did not fit, as a JSON array; null if all fit
   * @param causes why the fields in {@code mismatches} did not fit. A field without an entry has a
   *     value of another type than its column
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Fitted(
      @Nullable Object[] stored, @Nullable String mismatches, Map<String, Cause> causes) {
    public Fitted(@Nullable Object[] stored, @Nullable String mismatches) {
      this(stored, mismatches, Map.of());
    }

    /** Returns the fields that did not fit, each with its cause. */
    public List<MissingField> missingFields() {
      return mismatches == null
          ? List.of()
          : fieldNames(mismatches).stream()
              .map(it -> causes.getOrDefault(it, Cause.OTHER_TYPE).in(it))
              .toList();
    }
  }

  /** Why a value was not stored in its column with its original type. */
  public sealed interface Problem {}

  /**
   * The value's type, {@code found}, is not the column's type. The value was converted or left out.
   */
  public record OtherType(FieldColumn column, ColumnType found) implements Problem {}

  /** The column cannot store the value, although it accepts its type or has a {@link UserType}. */
  public record NotStorable(FieldColumn column) implements Problem {}

  /** The value was left out, because the row would exceed the target's size limit. */
  public record TooWide() implements Problem {}

  /** Returns how many values did not fit since the last call. */
  public long takeMissing() {
    long taken = missingCount - missingCountAtLastTake;
    missingCountAtLastTake = missingCount;
    return taken;
  }

  /** Returns the problems since the last call. */
  public List<Problem> takeProblems() {
    List<Problem> taken = List.copyOf(problems);
    problems.clear();
    return taken;
  }

  /** Converts cells to column values. Ignores the fields that have no column. */
  public Fitted of(List<Cell> cells) {
    return convert(firstColumnTakesAllIds ? withId(cells) : cells);
  }

  /** Adds the cell for {@code _id} that a document lacks if its id is text or an ObjectId. */
  private static List<Cell> withId(List<Cell> cells) {
    Cell text = null;
    for (Cell cell : cells) {
      if (cell.field().equals(FieldRules.ID)) {
        return cells;
      }
      if (cell.field().equals(FieldRules.ID_AS_TEXT)) {
        text = cell;
      }
    }
    if (text == null || !TextIds.isTextOfSource(text)) {
      return cells;
    }
    List<Cell> all = new ArrayList<>(cells);
    all.addFirst(new Cell(FieldRules.ID, text.type(), text.value()));
    return all;
  }

  private Fitted convert(List<Cell> cells) {
    @Nullable Object[] stored = defaults.clone();
    List<String> missingFields = null;
    Map<String, Cause> causes = Map.of();
    for (int i = 0; i < cells.size(); i++) {
      Cell cell = cells.get(i);
      int index = indexCache.of(cell, i);
      if (index == NO_COLUMN) {
        continue;
      }
      FieldColumn column = columns.get(index);
      if (cell.value() instanceof NullValue) {
        // This replaces a default, or the value of an earlier field with the same name.
        stored[index] = null;
        continue;
      }
      if (cell.value() instanceof FlattenedObject object && column.isDeclared()) {
        cell = new Cell(cell.field(), ColumnType.JSON, object.json());
      }
      if (cell.value() instanceof FlattenedObject object) {
        // A map, such as an object with user ids as keys, is stored as JSON in this column.
        // For other objects it stays null, because their fields have their own columns.
        stored[index] =
            column.isMap() && column.type() == ColumnType.JSON
                ? stored(column, new Cell(cell.field(), ColumnType.JSON, object.json()))
                : null;
        continue;
      }
      stored[index] = stored(column, cell);
      if (stored[index] == null) {
        missingFields = withMissingValue(missingFields, column);
        causes = withCause(causes, column, causeOfMissing(column, cell));
      }
    }
    // Clear the last columns if the row would exceed the target's size limit.
    for (int i = storage.columnsWithRoom(columns, stored); i < stored.length; i++) {
      if (stored[i] != null) {
        stored[i] = null;
        missingFields = withMissingValue(missingFields, columns.get(i));
        causes = withCause(causes, columns.get(i), Cause.RIGHT_TYPE);
        problems.add(new TooWide());
      }
    }
    return new Fitted(
        stored.length == presentCount ? stored : Arrays.copyOf(stored, presentCount),
        missingFields == null ? null : array(missingFields),
        causes);
  }

  private static Cause causeOfMissing(FieldColumn column, Cell cell) {
    if (column.userType() != null) {
      return Cause.NOT_CONVERTIBLE;
    }
    // A cell's value is null if no column can hold it: a distant date, or text with a NUL.
    boolean hasKnownType =
        cell.value() != null
            || cell.type() == ColumnType.TIMESTAMP
            || cell.type() == ColumnType.TEXT;
    return hasKnownType && column.type().accepts(cell.type()) ? Cause.RIGHT_TYPE : Cause.OTHER_TYPE;
  }

  private static Map<String, Cause> withCause(
      Map<String, Cause> causes, FieldColumn column, Cause cause) {
    Map<String, Cause> more = causes.isEmpty() ? new HashMap<>() : causes;
    more.put(column.field(), cause);
    return more;
  }

  private @Nullable Object stored(FieldColumn column, Cell cell) {
    UserType userType = column.userType();
    if (userType != null) {
      Object converted = cell.value() == null ? null : userType.conversion().stored(cell);
      if (converted == null) {
        problems.add(new NotStorable(column));
      }
      return converted;
    }
    ColumnType type = column.type();
    Object value = type.fitted(cell);
    if (value == null && TextValues.areReadBy(column)) {
      Object read = TextValues.read(cell, type);
      Object fromText = read == null ? null : storage.storedFromText(column, read);
      if (fromText != null) {
        return fromText;
      }
    }
    Object stored = value == null ? null : storage.stored(column, value);
    if (stored == null && type.accepts(cell.type())) {
      problems.add(new NotStorable(column));
    } else if (cell.type() != type) {
      problems.add(new OtherType(column, cell.type()));
    }
    return stored;
  }

  private List<String> withMissingValue(@Nullable List<String> missingFields, FieldColumn column) {
    List<String> fields = Objects.requireNonNullElseGet(missingFields, ArrayList::new);
    fields.add(column.field());
    missingCount++;
    return fields;
  }

  /** Formats field names as a JSON array, which is the format of {@code _mismatches}. */
  public static String array(List<String> names) {
    JsonBuffer json = new JsonBuffer(64).ascii('[');
    String separator = "";
    for (String name : names) {
      json.ascii(separator).quoted(name);
      separator = ", ";
    }
    return json.ascii(']').toString();
  }

  /**
   * Adds the field {@code $columns}, an object with the row's column values, to the document's
   * JSON. The command {@code millrace verify} compares this JSON between source and target, and so
   * checks the columns as well as the document.
   *
   * @param json a buffer that ends with the document
   */
  public void show(Fitted row, JsonBuffer json) {
    object(row, reopen(json, "$columns"));
    json.ascii('}');
  }

  /**
   * Removes the closing brace of the document that ends the buffer, and appends the name of one
   * more field. The caller must append the value and a closing brace.
   */
  public static JsonBuffer reopen(JsonBuffer json, String field) {
    int last = json.size() - 1;
    while (json.array()[last] != '}') {
      last--;
    }
    json.truncate(last);
    boolean isEmpty = json.array()[last - 1] == '{';
    return json.ascii(isEmpty ? "" : ", ").quoted(field).ascii(": ");
  }

  /** Appends a JSON object with the names and values of the row's non-null columns. */
  public void object(Fitted row, JsonBuffer json) {
    json.ascii('{');
    String separator = "";
    for (int i = 0; i < columns.size(); i++) {
      Object value = row.stored()[i];
      if (value != null) {
        json.ascii(separator).quoted(columns.get(i).name()).ascii(": ");
        appendValue(columns.get(i).valueType(), comparable(columns.get(i), value), json);
        separator = ", ";
      }
    }
    String mismatches = row.mismatches();
    if (mismatches != null) {
      json.ascii(separator).quoted(TableShape.MISMATCHES).ascii(": ");
      // A retype appends its field, so the order of the list has no meaning.
      List<String> fields = fieldNamesIfValid(mismatches);
      String shown = fields.size() > 1 ? array(fields.stream().sorted().toList()) : mismatches;
      json.raw(shown.getBytes(StandardCharsets.UTF_8));
    }
    json.ascii('}');
  }

  /** Gives a value for the column, and what the database returns for it, the same form. */
  public Object comparable(FieldColumn column, Object value) {
    UserType type = column.userType();
    return type == null ? storage.comparable(value) : type.conversion().comparable(value);
  }

  private static void appendValue(ColumnType type, Object value, JsonBuffer out) {
    switch (value) {
      case Utf8Text text -> out.quoted(text.bytes(), 0, text.bytes().length);
      case Long number -> out.number(number);
      case Number number -> out.ascii(number.toString());
      case byte[] bytes when type == ColumnType.JSON -> out.raw(bytes);
      case byte[] bytes -> out.quoted(Base64.getEncoder().encodeToString(bytes));
      default -> {
        String text = value.toString();
        if (type == ColumnType.NUMBER && isNumber(text)) {
          out.ascii(text);
        } else {
          out.quoted(text);
        }
      }
    }
  }

  /**
   * Whether the text of a numeric value can be written as a JSON number. False for NaN and the
   * infinities, which do not end with a digit.
   */
  public static boolean isNumber(String text) {
    return !text.isEmpty() && Character.isDigit(text.charAt(text.length() - 1));
  }

  /** Parses the value of {@code _mismatches}. */
  public static List<String> fieldNames(String mismatches) {
    return BsonArray.parse(mismatches).stream().map(name -> name.asString().getValue()).toList();
  }

  /** Parses {@code _mismatches}. Returns no fields if another program wrote an invalid value. */
  public static List<String> fieldNamesIfValid(@Nullable String mismatches) {
    try {
      return mismatches == null ? List.of() : fieldNames(mismatches);
    } catch (JsonParseException | BsonInvalidOperationException e) {
      return List.of();
    }
  }
}
