package dev.millrace.targets.crate.values;

import dev.millrace.json.BsonJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.RawValue;
import dev.millrace.writer.columns.MapKeys;
import dev.millrace.writer.columns.internal.KeyUsage;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Counts the BSON types in a field and in those inside it, to choose native columns and to find
 * maps.
 */
public final class TypeSurvey {
  /**
   * Limits the memory for a map. An object with more fields exceeds a table's usual limit of
   * columns.
   */
  private static final int MAX_FIELDS = 2_000;

  /** The most digits that CrateDB stores in a {@code NUMERIC}. */
  private static final int PRECISION = 38;

  private static final int USUAL_SCALE = 18;

  /**
   * A number that leaves room for fewer decimal places stays out of the column, so that the others
   * are not rounded.
   */
  private static final int MIN_SCALE = 6;

  /** Later decimals may have this many more digits before the point than the largest one so far. */
  private static final int SPARE_DIGITS = 3;

  /**
   * A longer integer may be an id, or a time in milliseconds, which CrateDB would read as seconds
   * from a {@code DOUBLE PRECISION}.
   */
  private static final int MAX_DIGITS_OF_SECONDS = 11;

  private static final Pattern PLAIN_DATE =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z");

  /**
   * @param type {@code DOUBLE} for every number, and {@code DYNAMIC} for every object
   */
  private record Shape(Column.Type type, int dimensions) {}

  /**
   * @param votes how much the document counts for the kind of a column
   */
  private record Origin(JsonMode mode, int votes) {}

  private final int depth;
  private final Map<Shape, Long> votes = new LinkedHashMap<>();
  private final Map<String, TypeSurvey> children = new LinkedHashMap<>();
  private int occurrences;
  private int objects;

  /** The number of arrays around the last object. */
  private int objectDimensions;

  private int integerDigits;
  private int scale;
  private boolean isInteger;
  private boolean hasDouble;
  private boolean hasDecimal;
  private boolean hasEmptyValue;
  private boolean allLongs = true;
  private boolean allDoubles = true;

  public TypeSurvey() {
    this(0);
  }

  private TypeSurvey(int depth) {
    this.depth = depth;
  }

  public void add(RawValue document) {
    try {
      JsonBuffer json = new JsonBuffer();
      BsonJson.document(document.bytes(), document.offset(), JsonMode.CANONICAL, json);
      add(json.toByteArray(), JsonMode.CANONICAL, /* isDeleted= */ false);
    } catch (MalformedBsonException e) {
      // A document of a sample becomes a dead letter when it arrives.
    }
  }

  /**
   * @param isDeleted a soft-deleted document chooses the kind of a column only if no other has the
   *     field
   */
  public void add(byte[] json, JsonMode mode, boolean isDeleted) {
    add(Value.parse(json), 0, new Origin(mode, isDeleted ? 0 : 1));
  }

  private void add(Value wrapped, int dimensions, Origin origin) {
    Value value = Wrappers.opened(wrapped);
    hasEmptyValue |=
        dimensions == 0 && !(value instanceof Value.Null) && EmptyValues.showsNoType(value);
    if (value instanceof Value.Elements(var all)) {
      all.forEach(it -> add(it, dimensions + 1, origin));
      return;
    }
    if (value instanceof Value.Fields(var fields) && Wrappers.isObject(value)) {
      objectDimensions = dimensions;
      addFields(fields, Wrappers.has(wrapped, "$timestamp"), origin);
    }
    if (!EmptyValues.showsNoType(value)) {
      // Programs write an empty text for a missing value of any type.
      long weight = value.equals(new Value.Text("")) ? 0 : origin.votes();
      votes.merge(new Shape(examine(value, origin.mode()), dimensions), weight, Long::sum);
    }
  }

  private void addFields(Map<String, Value> fields, boolean areIntegers, Origin origin) {
    objects++;
    ColumnForms.fieldsByColumn(fields.keySet())
        .forEach((name, field) -> {
          if (depth < Column.MAX_DEPTH
              && (children.size() < MAX_FIELDS || children.containsKey(name))) {
            TypeSurvey child = children.computeIfAbsent(name, any -> new TypeSurvey(depth + 1));
            child.occurrences++;
            child.isInteger |= areIntegers || name.equals("_id") || name.equals("$id");
            child.add(Objects.requireNonNull(fields.get(field)), 0, origin);
          }
        });
  }

  private Column.Type examine(Value value, JsonMode mode) {
    if (value instanceof Value.Text(String text)) {
      return mode == JsonMode.PLAIN && PLAIN_DATE.matcher(text).matches()
          ? Column.Type.TIMESTAMP
          : Column.Type.TEXT;
    }
    if (value instanceof Value.Bool) {
      return Column.Type.BOOLEAN;
    }
    if (Dates.of(value).isPresent()) {
      return Column.Type.TIMESTAMP;
    }
    if (Wrappers.isObject(value)) {
      return Column.Type.DYNAMIC;
    }
    isInteger |= Wrappers.has(value, Numerals.LONG);
    hasDouble |= Wrappers.has(value, Numerals.DOUBLE);
    hasDecimal |= Wrappers.has(value, Numerals.DECIMAL);
    Numerals.of(value).ifPresent(this::measure);
    return Column.Type.DOUBLE;
  }

  private void measure(String number) {
    // The two integers that CrateDB reserves must not turn a column of milliseconds into another
    // type.
    allLongs &=
        Numerals.isLong(number)
            || (!Numerals.isFraction(number) && new BigInteger(number).bitLength() < Long.SIZE);
    allDoubles &= Numerals.isDouble(number);
    BigDecimal decimal = new BigDecimal(number);
    scale = Math.max(scale, decimal.stripTrailingZeros().scale());
    int digits = Numerals.integerDigits(decimal);
    integerDigits =
        digits + SPARE_DIGITS + MIN_SCALE > PRECISION
            ? integerDigits
            : Math.max(integerDigits, digits);
  }

  /** The surveys of the nested fields, by the names of their columns. */
  public Map<String, TypeSurvey> children() {
    return children;
  }

  public int occurrences() {
    return occurrences;
  }

  /**
   * Returns the native column for the most frequent kind of value, without its nested columns;
   * empty if no value shows a type. A map needs no such value, because the server would create an
   * untyped column for each of its keys.
   *
   * @param hasNumeric whether the server can store {@code NUMERIC}
   */
  public Optional<Column> column(boolean hasNumeric) {
    return votes.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .or(() ->
            Optional.of(new Shape(Column.Type.DYNAMIC, objectDimensions)).filter(_ -> hasMap()))
        .map(shape -> {
          Column.Type type =
              switch (shape.type()) {
                case DOUBLE -> numberType(hasNumeric);
                case DYNAMIC -> isMap() ? Column.Type.IGNORED : Column.Type.DYNAMIC;
                default -> shape.type();
              };
          return column(type, shape.dimensions());
        });
  }

  private boolean hasMap() {
    return isMap() || children.values().stream().anyMatch(TypeSurvey::hasMap);
  }

  private Column column(Column.Type type, int dimensions) {
    Column.Size size =
        type == Column.Type.NUMERIC
            ? new Column.Size(
                PRECISION,
                Math.min(USUAL_SCALE, Math.max(scale, PRECISION - SPARE_DIGITS - integerDigits)))
            : Column.Size.NONE;
    return new Column(type, dimensions, Map.of(), size, /* isDeclared= */ false);
  }

  /** Returns a column for these numbers, and for fractions that the survey has not seen. */
  public Column columnWithFractions(boolean hasNumeric, int dimensions) {
    return column(fractionType(hasNumeric), dimensions);
  }

  /**
   * Returns the column that replaces a {@code BIGINT} which has met a fraction; empty if no type
   * keeps the meaning of the integers.
   */
  public Optional<Column> widerColumn(boolean hasNumeric, int dimensions) {
    if (integerDigits <= MAX_DIGITS_OF_SECONDS) {
      return Optional.of(columnWithFractions(hasNumeric, dimensions));
    }
    return hasNumeric ? Optional.of(column(Column.Type.NUMERIC, dimensions)) : Optional.empty();
  }

  public boolean hasFraction() {
    return scale > 0;
  }

  /**
   * An int32 gets a double, because JavaScript stores one field as either, depending on its value.
   */
  private Column.Type numberType(boolean hasNumeric) {
    if (!hasDecimal && allLongs && ((isInteger && !hasDouble) || !allDoubles)) {
      return Column.Type.BIGINT;
    }
    return fractionType(hasNumeric);
  }

  private Column.Type fractionType(boolean hasNumeric) {
    return hasNumeric && (hasDecimal || !allDoubles) ? Column.Type.NUMERIC : Column.Type.DOUBLE;
  }

  /** Whether all values are of one kind, such as numbers or arrays of dates. */
  public boolean isUniform() {
    return votes.values().stream().filter(it -> it > 0).count() <= 1;
  }

  /** Whether a column of numbers is too narrow for some of them. */
  public boolean exceeds(Column numbers) {
    return switch (numbers.type()) {
      case BIGINT -> !allLongs;
      case DOUBLE -> !allDoubles && !hasDecimal;
      case NUMERIC -> integerDigits > numbers.size().length() - numbers.size().scale();
      default -> false;
    };
  }

  /**
   * Whether the keys of the objects are data. A few that recur are worth their columns, and so are
   * wide records.
   */
  public boolean isMap() {
    KeyUsage keys = keys();
    return depth > 0
        && (children.size() == MAX_FIELDS
            || keys.isMostly(MapKeys::looksLikeValue)
            || keys.isScattered(KeyKinds::looksRandom))
        && !(keys.isFixed() && descendants() <= KeyUsage.FEW);
  }

  /**
   * Whether this is a map whose keys queries may well name: dates, numbers or names. False if it
   * has more keys than this survey has counted.
   */
  public boolean isReadableMap() {
    KeyUsage keys = keys();
    return isMap()
        && children.size() < MAX_FIELDS
        && !keys.isMostly(KeyKinds::isId)
        && (descendants() <= KeyUsage.FEW || !keys.isMostly(KeyKinds::isLongNumber));
  }

  /**
   * Whether the first row creates the columns of all keys: every object has them all, and they are
   * names. Further dates and numbers are likely to follow.
   */
  public boolean hasFixedKeys() {
    return children.values().stream().allMatch(it -> it.occurrences == objects)
        && !keys().isMostly(MapKeys::looksLikeValue);
  }

  /** Whether the field is an empty array or object in some document. */
  public boolean hasEmptyValue() {
    return hasEmptyValue;
  }

  /** Returns the survey of the nested field at this path of columns, which may have no values. */
  public TypeSurvey at(List<String> path) {
    TypeSurvey values = this;
    for (String name : path) {
      values = values.children.getOrDefault(name, new TypeSurvey());
    }
    return values;
  }

  private KeyUsage keys() {
    Map<String, Integer> counts = new HashMap<>();
    children.forEach((name, it) -> counts.put(ColumnForms.fieldName(name), it.occurrences));
    return new KeyUsage(counts, objects);
  }

  /** The number of fields inside this one, at every depth. */
  public int descendants() {
    return children.values().stream().mapToInt(it -> 1 + it.descendants()).sum();
  }
}
