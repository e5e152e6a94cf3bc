package dev.millrace.targets.crate.values;

import dev.millrace.json.JsonMode;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** Collects the kinds of values in a field and in those below it, and chooses their columns. */
public final class FieldSurvey {
  /** Limits the memory for an object with ever new field names, such as a map by user id. */
  private static final int MAX_FIELDS = 5_000;

  private enum Kind {
    NUMBER,
    DATE,
    TEXT,
    BOOLEAN,
    OBJECT
  }

  private record Shape(Kind kind, int dimensions) {}

  private final JsonMode mode;
  private final boolean isId;
  private final Map<Shape, Long> counts = new LinkedHashMap<>();
  private final Map<String, FieldSurvey> children = new LinkedHashMap<>();
  private boolean allLongs = true;
  private boolean allDoubles = true;
  private boolean hasLargeInteger;
  private boolean hasDecimal;

  public FieldSurvey(JsonMode mode, String name) {
    // Numbers inside an Extended JSON wrapper, such as $timestamp, are integers by definition.
    // Survey them in canonical mode, so that they get an integer column.
    this.mode = Names.isWrapper(name) ? JsonMode.CANONICAL : mode;
    this.isId = name.equals("_id") || name.equals("$id");
  }

  public void add(Value value) {
    add(value, 0, 1);
  }

  /**
   * Adds a value of a soft-deleted document. It affects which number type a column gets, but not
   * whether the column is for numbers, text or another kind.
   */
  public void addSoftDeleted(Value value) {
    add(value, 0, 0);
  }

  private void add(Value value, int dimensions, long votes) {
    if (value instanceof Value.Elements(var elements)) {
      elements.forEach(element -> add(element, dimensions + 1, votes));
    } else if (!(value instanceof Value.Null)) {
      counts.merge(new Shape(examine(value, votes), dimensions), votes, Long::sum);
    }
  }

  private Kind examine(Value value, long votes) {
    boolean readsWrappers = mode == JsonMode.RELAXED;
    if (readsWrappers && Dates.of(value).isPresent()) {
      return Kind.DATE;
    }
    if (value instanceof Value.Numeral || (readsWrappers && Numerals.of(value).isPresent())) {
      String number = Numerals.of(value).orElseThrow();
      allLongs &= Numerals.isLong(number);
      allDoubles &= Numerals.isDouble(number);
      hasLargeInteger |= Numerals.isLarge(number) && !Numerals.isFraction(number);
      hasDecimal |= value instanceof Value.Fields;
      return Kind.NUMBER;
    }
    if (value instanceof Value.Fields(var fields)) {
      ColumnForms.fieldsByColumn(fields.keySet())
          .forEach((column, field) ->
              addChild(column, Objects.requireNonNull(fields.get(field)), votes));
      return Kind.OBJECT;
    }
    return value instanceof Value.Text ? Kind.TEXT : Kind.BOOLEAN;
  }

  private void addChild(String name, Value value, long votes) {
    if (children.size() < MAX_FIELDS || children.containsKey(name)) {
      children.computeIfAbsent(name, any -> new FieldSurvey(mode, name)).add(value, 0, votes);
    }
  }

  /** The column for the most frequent kind of value. */
  public Column column() {
    return counts.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(it -> column(it.getKey()))
        .orElse(new Column(Column.Type.UNDEFINED, 0, Map.of()));
  }

  /** Like {@link #column()}, but a numeric column stays numeric if such a type holds all values. */
  public Column columnToReplace(Column old) {
    Column bare =
        new Column(
            allDoubles ? Column.Type.DOUBLE : Column.Type.BIGINT, old.dimensions(), Map.of());
    return ((old.type() == Column.Type.BIGINT || old.type() == Column.Type.DOUBLE) && suits(bare))
        ? bare
        : column();
  }

  private Column column(Shape shape) {
    int dimensions = shape.dimensions();
    return switch (shape.kind()) {
      case NUMBER -> numberColumn(dimensions);
      case DATE -> wrapper(Dates.DATE, dimensions);
      case TEXT -> new Column(Column.Type.TEXT, dimensions, Map.of());
      case BOOLEAN -> new Column(Column.Type.BOOLEAN, dimensions, Map.of());
      case OBJECT -> {
        Map<String, Column> columns = new HashMap<>();
        children.forEach((name, child) -> columns.put(name, child.column()));
        yield new Column(Column.Type.DYNAMIC, dimensions, columns);
      }
    };
  }

  /**
   * Chooses the column for a numeric field. CrateDB cannot widen a column later, so even a field
   * with only whole numbers so far usually gets a type that accepts fractions.
   */
  private Column numberColumn(int dimensions) {
    if (hasDecimal || (mode == JsonMode.RELAXED && !allLongs && !allDoubles)) {
      return wrapper(Numerals.DECIMAL, dimensions);
    }
    boolean staysWhole = allLongs && (hasLargeInteger || isId || mode == JsonMode.CANONICAL);
    return new Column(staysWhole ? Column.Type.BIGINT : Column.Type.DOUBLE, dimensions, Map.of());
  }

  private static Column wrapper(String name, int dimensions) {
    return new Column(
        Column.Type.DYNAMIC, dimensions, Map.of(name, new Column(Column.Type.TEXT, 0, Map.of())));
  }

  /** Returns the surveys of the nested fields, by column name. */
  public Map<String, FieldSurvey> children() {
    return children;
  }

  /** Whether the column's type suits every value. Fields of objects have their own surveys. */
  public boolean suits(Column column) {
    return counts.entrySet().stream()
        .filter(it -> it.getValue() > 0)
        .map(Map.Entry::getKey)
        .allMatch(it -> it.dimensions() == column.dimensions() && suits(it.kind(), column));
  }

  private boolean suits(Kind kind, Column column) {
    return switch (kind) {
      case NUMBER ->
          column.wraps(Numerals.DECIMAL)
              || (column.type() == Column.Type.BIGINT && allLongs)
              || (column.type() == Column.Type.DOUBLE && allDoubles);
      case DATE, OBJECT -> column.isObject();
      case TEXT -> column.type() == Column.Type.TEXT;
      case BOOLEAN -> column.type() == Column.Type.BOOLEAN;
    };
  }
}
