package dev.millrace.targets.crate.values;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A column of a table, or a field of an object column, with its nested fields.
 *
 * @param dimensions the depth of array nesting; 0 if the column is not an array
 */
public record Column(Type type, int dimensions, Map<String, Column> children) {
  private static final String ARRAY = "_array";

  /** Which values a column accepts. */
  public enum Type {
    BIGINT,
    INTEGER,
    SMALLINT,
    BYTE,
    DOUBLE,
    REAL,
    NUMERIC,
    TIMESTAMP,
    TEXT,
    BOOLEAN,
    /** {@code OBJECT(DYNAMIC)}: new fields become columns. */
    DYNAMIC,
    /** {@code OBJECT(STRICT)}: accepts only declared fields. */
    STRICT,
    /** {@code OBJECT(IGNORED)}: accepts any field. */
    IGNORED,
    /** No type yet, because only nulls or empty arrays were written. */
    UNDEFINED,
    /**
     * Any other scalar type that a user has declared. Millrace sends it every value except objects,
     * unchecked.
     */
    SCALAR,
    /**
     * A declared type that also accepts objects, such as {@code GEO_SHAPE}. Millrace sends it every
     * value, unchecked.
     */
    OTHER
  }

  /** A dynamic object that has no fields yet. */
  public static final Column NEW = new Column(Type.DYNAMIC, 0, Map.of());

  /**
   * Converts an entry of {@code information_schema.columns}.
   *
   * @param dataType for example {@code bigint_array}
   * @param policy for an object: {@code dynamic}, {@code strict} or {@code ignored}
   */
  public static Column of(String dataType, String policy) {
    String bare = dataType;
    int dimensions = 0;
    while (bare.endsWith(ARRAY)) {
      bare = bare.substring(0, bare.length() - ARRAY.length());
      dimensions++;
    }
    return new Column(type(bare, policy), dimensions, new HashMap<>());
  }

  private static Type type(String bare, String policy) {
    return switch (bare) {
      case "bigint" -> Type.BIGINT;
      case "double precision" -> Type.DOUBLE;
      case "integer" -> Type.INTEGER;
      case "smallint" -> Type.SMALLINT;
      case "byte", "\"char\"" -> Type.BYTE;
      case "real" -> Type.REAL;
      case "numeric" -> Type.NUMERIC;
      case "timestamp with time zone", "timestamp without time zone" -> Type.TIMESTAMP;
      case "text" -> Type.TEXT;
      case "boolean" -> Type.BOOLEAN;
      case "undefined" -> Type.UNDEFINED;
      case "object" ->
          switch (policy) {
            case "dynamic" -> Type.DYNAMIC;
            case "ignored" -> Type.IGNORED;
            default -> Type.STRICT;
          };
      case "geo_shape" -> Type.OTHER;
      default -> Type.SCALAR;
    };
  }

  public @Nullable Column child(String name) {
    return children.get(name);
  }

  /** Whether this object has a field for the Extended JSON wrapper, such as {@code $date}. */
  boolean wraps(String wrapper) {
    return children.containsKey(wrapper);
  }

  /**
   * Returns this column with the additions of {@code planned}, at every depth: a dynamic object
   * gains the nested columns that it lacks, and a column without a type becomes the planned one.
   * Does not modify this column.
   */
  public Column completedBy(Column planned) {
    if (type != Type.DYNAMIC) {
      return (type == Type.UNDEFINED && planned.type != Type.UNDEFINED) ? planned : this;
    }
    Map<String, Column> all = new HashMap<>(children);
    planned.children.forEach((name, child) -> all.merge(name, child, Column::completedBy));
    return new Column(type, dimensions, all);
  }

  /** Counts this column and all nested ones. */
  public int count() {
    return 1 + children.values().stream().mapToInt(Column::count).sum();
  }

  public boolean isObject() {
    return type == Type.DYNAMIC || type == Type.STRICT || type == Type.IGNORED;
  }

  /** Adds a nested column. Its parents may be added earlier or later. */
  public void put(JsonNode path, Column column) {
    Column at = this;
    for (int i = 0; i < path.size() - 1; i++) {
      at =
          at.children.computeIfAbsent(
              path.get(i).asString(), any -> new Column(Type.DYNAMIC, 0, new HashMap<>()));
    }
    String last = path.get(path.size() - 1).asString();
    Column before = at.children.get(last);
    at.children.put(
        last,
        before == null ? column : new Column(column.type, column.dimensions, before.children));
  }
}
