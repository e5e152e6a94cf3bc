package dev.millrace.table;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The rules that map a collection's fields to columns. A path consists of field names separated by
 * dots. A dot or a backslash inside a name is escaped with a backslash.
 *
 * @param flatten how many levels of objects become columns of their own, such as {@code
 *     address__city}; 0 gives each object one column with JSON
 * @param snakeCase whether {@code createdAt} becomes {@code created_at}
 * @param include if not empty, only these paths get columns, apart from {@code _id} and the fields
 *     of child tables
 * @param exclude paths of fields without columns
 * @param names the configured column names, by path
 * @param types the configured column types, by path
 * @param key the fields of an {@code _id} that is an object; each gets a column named after it
 * @param childTables paths of arrays whose elements are rows of another table
 * @param history whether each state of a document has a row in another table
 * @param maxColumns the limit of fields with columns; further fields are stored only in the
 *     document
 * @param sqlTypes the configured types that only the database knows, such as {@code vector(384)},
 *     by path. In {@code types} these paths have JSON, so that their values arrive whole
 */
public record FieldRules(
    int flatten,
    boolean snakeCase,
    List<String> include,
    List<String> exclude,
    Map<String, String> names,
    Map<String, ColumnType> types,
    List<String> key,
    List<String> childTables,
    boolean history,
    int maxColumns,
    Map<String, String> sqlTypes) {
  static final int USUAL_MAX_COLUMNS = 300;

  /** The defaults: each top-level field gets a column of the same name. */
  public static final FieldRules USUAL =
      new FieldRules(
          0, false, List.of(), List.of(), Map.of(), Map.of(), List.of(), List.of(), false);

  /** The path of a document's key. */
  public static final String ID = "_id";

  /**
   * A pseudo-path for the {@code _id} in the form that a text column of another table would store.
   * No real field has this path.
   */
  public static final String ID_AS_TEXT = "\\_id";

  /** Separates the names of an object and its field in a column name. */
  private static final String LEVEL = "__";

  private static final Pattern WORD_END =
      Pattern.compile(
          "(?<=[\\p{Ll}\\p{N}])(?=\\p{Lu})|(?<=\\p{Lu})(?=\\p{Lu}\\p{Ll})|[^\\p{L}\\p{M}\\p{N}_]+");

  /** Creates rules with the default limit of columns. */
  public FieldRules(
      int flatten,
      boolean snakeCase,
      List<String> include,
      List<String> exclude,
      Map<String, String> names,
      Map<String, ColumnType> types,
      List<String> key,
      List<String> childTables,
      boolean history) {
    this(
        flatten,
        snakeCase,
        include,
        exclude,
        names,
        types,
        key,
        childTables,
        history,
        USUAL_MAX_COLUMNS);
  }

  /** Creates rules without types that only the database knows. */
  public FieldRules(
      int flatten,
      boolean snakeCase,
      List<String> include,
      List<String> exclude,
      Map<String, String> names,
      Map<String, ColumnType> types,
      List<String> key,
      List<String> childTables,
      boolean history,
      int maxColumns) {
    this(
        flatten,
        snakeCase,
        include,
        exclude,
        names,
        types,
        key,
        childTables,
        history,
        maxColumns,
        Map.of());
  }

  public FieldRules {
    sqlTypes = Map.copyOf(sqlTypes);
    include = List.copyOf(include);
    exclude = List.copyOf(exclude);
    names = Map.copyOf(names);
    types = Map.copyOf(types);
    key = List.copyOf(key);
    childTables = List.copyOf(childTables);
  }

  /** Returns a copy with further types, which take precedence. */
  public FieldRules withTypes(Map<String, ColumnType> further) {
    Map<String, ColumnType> all = new HashMap<>(types);
    all.putAll(further);
    Map<String, String> remaining = new HashMap<>(sqlTypes);
    remaining.keySet().removeAll(further.keySet());
    return new FieldRules(
        flatten,
        snakeCase,
        include,
        exclude,
        names,
        all,
        key,
        childTables,
        history,
        maxColumns,
        remaining);
  }

  /** Whether the collection has child tables or a history table. */
  public boolean hasRelatedTables() {
    return history || !childTables.isEmpty();
  }

  /** Escapes a field name for use in a path. */
  public static String escaped(String name) {
    return name.indexOf('.') < 0 && name.indexOf('\\') < 0
        ? name
        : name.replace("\\", "\\\\").replace(".", "\\.");
  }

  /**
   * Whether the values of a field reach a column, in the collection's table or in a child table.
   */
  public boolean hasColumn(String path) {
    return node(path).filter(it -> it.isColumn).isPresent();
  }

  /** Whether the fields of an object at this path have columns instead of the object. */
  public boolean flattens(String path) {
    return node(path).filter(it -> it.isFlattened).isPresent();
  }

  /**
   * Whether this is a field of a compound {@code _id} for which no setting asks. Some tables give
   * it a column beside that of the whole id.
   */
  public boolean isBesideId(String path) {
    return path.startsWith(ID + ".") && node(path).filter(it -> it.isBesideId).isPresent();
  }

  private Optional<FieldNode> node(String path) {
    FieldNode node = new FieldNode(this);
    for (String name : steps(path)) {
      if (!node.isOpened && !node.isChildTable) {
        return Optional.empty();
      }
      node = new FieldNode(node, name.getBytes(StandardCharsets.UTF_8), name);
    }
    return Optional.of(node);
  }

  /**
   * Whether {@code include}, {@code names}, {@code types} or {@code key} names exactly this field.
   */
  public boolean isNamed(String path) {
    return include.contains(path)
        || names.containsKey(path)
        || types.containsKey(path)
        || isKey(path);
  }

  /**
   * Whether {@code include}, {@code names}, {@code types} or {@code childTables} names a field
   * inside this one.
   */
  boolean isAnyNamedIn(String path) {
    String before = path + ".";
    return include.stream().anyMatch(it -> it.startsWith(before))
        || names.keySet().stream().anyMatch(it -> it.startsWith(before))
        || types.keySet().stream().anyMatch(it -> it.startsWith(before))
        || childTables.stream().anyMatch(it -> it.startsWith(before));
  }

  private boolean isKey(String path) {
    return !key.isEmpty()
        && path.startsWith(ID + ".")
        && key.contains(path.substring(ID.length() + 1));
  }

  /** The paths of the fields in {@code key}. */
  public List<String> keyPaths() {
    return key.stream().map(field -> ID + "." + field).toList();
  }

  /**
   * The name that a field's column should have.
   *
   * @param prefix in a child table, the array's path and a dot; otherwise empty
   */
  public String columnName(String path, String prefix) {
    String given = names.get(prefix + path);
    if (given != null) {
      return given;
    }
    List<String> steps = steps(path);
    String name = String.join(LEVEL, isKey(prefix + path) ? steps.subList(1, steps.size()) : steps);
    return snakeCase ? WORD_END.matcher(name).replaceAll("_").toLowerCase(Locale.ROOT) : name;
  }

  /** Splits a path into its unescaped field names. */
  public static List<String> steps(String path) {
    List<String> steps = new ArrayList<>();
    StringBuilder name = new StringBuilder();
    for (int i = 0; i < path.length(); i++) {
      char c = path.charAt(i);
      if (c == '.') {
        steps.add(name.toString());
        name.setLength(0);
      } else {
        name.append(c == '\\' && i + 1 < path.length() ? path.charAt(++i) : c);
      }
    }
    steps.add(name.toString());
    return steps;
  }

  /**
   * Returns the configured type of a field's column, or else the detected one.
   *
   * @param found the type that was detected in the documents
   */
  public ColumnType type(String path, ColumnType found) {
    return types.getOrDefault(path, found);
  }
}
