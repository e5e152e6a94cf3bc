package dev.millrace.targets.crate.values;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A column of a table, or a field of an object column, with its nested fields.
 *
 * @param dimensions the depth of array nesting; 0 if the column is not an array
 * @param isDeclared whether the column was in the table before Millrace first used it. Its type is
 *     then the user's choice, and values of other types are converted to it
 */
public record Column(
    Type type, int dimensions, Map<String, Column> children, Size size, boolean isDeclared) {
  private static final String ARRAY = "_array";

  /** CrateDB allows 100 levels of nested columns, and {@code data} itself is the first. */
  static final int MAX_DEPTH = 99;

  /** The numbers in a type such as {@code NUMERIC(10, 2)} or {@code VARCHAR(5)}. */
  public record Size(int length, int scale) {
    public static final Size NONE = new Size(0, 0);
  }

  public Column(Type type, int dimensions, Map<String, Column> children) {
    this(type, dimensions, children, Size.NONE, false);
  }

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
    GEO_POINT,
    GEO_SHAPE,
    FLOAT_VECTOR,
    /**
     * Any other type, such as {@code IP}. Millrace sends it every value except objects, unchecked.
     */
    SCALAR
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
      case "geo_point" -> Type.GEO_POINT;
      case "geo_shape" -> Type.GEO_SHAPE;
      case "float_vector" -> Type.FLOAT_VECTOR;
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
    return with(type, all);
  }

  public Column with(Type otherType, Map<String, Column> otherChildren) {
    return new Column(otherType, dimensions, otherChildren, size, isDeclared);
  }

  /** Whether this column or one inside it meets the condition. */
  public boolean contains(Predicate<Column> condition) {
    return condition.test(this)
        || children.values().stream().anyMatch(it -> it.contains(condition));
  }

  /**
   * Returns the paths of the nested columns that meet the condition, and whose objects are dynamic.
   */
  public List<List<String>> pathsOf(Predicate<Column> condition) {
    List<List<String>> paths = new ArrayList<>();
    collectPaths(List.of(), condition, paths);
    return paths;
  }

  private void collectPaths(
      List<String> path, Predicate<Column> condition, List<List<String>> paths) {
    if (type == Type.DYNAMIC) {
      children.forEach((name, it) -> {
        List<String> inner = Names.append(path, name);
        if (condition.test(it)) {
          paths.add(inner);
        }
        it.collectPaths(inner, condition, paths);
      });
    }
  }

  /** Whether a native table replaces this column when a fraction arrives. */
  public boolean mayWiden() {
    return type == Type.BIGINT && !isDeclared;
  }

  /** Whether the column stores a wrapper of Extended JSON, such as {@code $date}. */
  public boolean isWrapper() {
    return children.keySet().stream().anyMatch(Names::isWrapper);
  }

  /**
   * Whether only the server knows which values the type accepts, and in which form it returns them.
   */
  public boolean isSpecial() {
    return switch (type) {
      case GEO_POINT, GEO_SHAPE, FLOAT_VECTOR, SCALAR -> true;
      default -> false;
    };
  }

  /** Returns the SQL type of a column that Millrace has chosen, without the nested columns. */
  public String sql() {
    String element =
        switch (type) {
          case DOUBLE -> "DOUBLE PRECISION";
          case TIMESTAMP -> "TIMESTAMP WITH TIME ZONE";
          case NUMERIC -> "NUMERIC(%s, %s)".formatted(size.length(), size.scale());
          case DYNAMIC, STRICT, IGNORED -> "OBJECT(%s)".formatted(type);
          default -> type.name();
        };
    return "ARRAY(".repeat(dimensions) + element + ")".repeat(dimensions);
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
    at.children.put(last, before == null ? column : column.with(column.type, before.children));
  }

  /** Returns the nested column at this path. */
  public Optional<Column> at(List<String> path) {
    return path.isEmpty()
        ? Optional.of(this)
        : Optional.ofNullable(child(path.getFirst()))
            .flatMap(it -> it.at(path.subList(1, path.size())));
  }

  /** Whether the object that has, or would have, the column at this path accepts new columns. */
  public boolean hasDynamicParentOf(List<String> path) {
    return at(path.subList(0, path.size() - 1)).filter(it -> it.type == Type.DYNAMIC).isPresent();
  }
}
