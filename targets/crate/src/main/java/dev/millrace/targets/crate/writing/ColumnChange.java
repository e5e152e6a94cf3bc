package dev.millrace.targets.crate.writing;

import static dev.millrace.targets.crate.values.Names.append;
import static dev.millrace.targets.crate.values.Names.subscripts;

import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.ColumnForms;
import dev.millrace.targets.crate.values.FieldSurvey;
import dev.millrace.targets.crate.values.Names;
import dev.millrace.targets.crate.values.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Changes the type of a column in {@code data}. CrateDB cannot do that in place, so a second
 * column, the successor, is filled and then takes the name.
 */
public record ColumnChange(List<String> path, Column type) {
  public static final String SUCCESSOR = "__millrace_upgrade";
  private static final String PREDECESSOR = "__millrace_replaced";

  /** The types that CrateDB infers from values. All others were declared by a user. */
  private static final Set<Column.Type> INFERRED =
      Set.of(
          Column.Type.BIGINT,
          Column.Type.DOUBLE,
          Column.Type.TEXT,
          Column.Type.BOOLEAN,
          Column.Type.DYNAMIC,
          Column.Type.UNDEFINED);

  /**
   * Finds the columns that cannot hold all their field's values, although another type could.
   *
   * @param retypes the columns that may change to any type, which can break queries. Others only
   *     change between number types
   */
  public static List<ColumnChange> neededIn(
      List<String> parent, Column object, FieldSurvey survey, Set<List<String>> retypes) {
    List<ColumnChange> changes = new ArrayList<>();
    survey
        .children()
        .forEach((name, values) -> {
          Column column = object.child(name);
          if (column == null
              || column.type() == Column.Type.UNDEFINED
              || object.type() != Column.Type.DYNAMIC) {
            return;
          }
          List<String> path = append(parent, name);
          Column better = values.columnToReplace(column);
          if (!values.suits(column)
              && values.suits(better)
              && isInferred(column)
              && (retypes.contains(path) || areNumbers(column, better))) {
            changes.add(new ColumnChange(path, better));
          } else {
            changes.addAll(neededIn(path, column, values, retypes));
          }
        });
    return changes;
  }

  private static boolean isInferred(Column column) {
    return INFERRED.contains(column.type())
        && column.children().values().stream().allMatch(ColumnChange::isInferred);
  }

  private static boolean areNumbers(Column one, Column other) {
    return one.dimensions() == other.dimensions()
        && Set.of(Column.Type.BIGINT, Column.Type.DOUBLE)
            .containsAll(List.of(one.type(), other.type()));
  }

  /** Returns the paths of the temporary columns that an interrupted change has left. */
  public static List<List<String>> temporaryIn(List<String> parent, Column object) {
    List<List<String>> found = new ArrayList<>();
    object
        .children()
        .forEach((name, child) -> {
          List<String> path = append(parent, name);
          found.addAll(
              name.endsWith(SUCCESSOR) || name.endsWith(PREDECESSOR)
                  ? List.of(path)
                  : temporaryIn(path, child));
        });
    return found;
  }

  /** Returns the path that the column had, if this path is a {@link #predecessor}. */
  static Optional<List<String>> nameOfPredecessor(List<String> path) {
    return Optional.of(path.getLast())
        .filter(it -> it.endsWith(PREDECESSOR))
        .map(it -> sibling(path, it.substring(0, it.length() - PREDECESSOR.length())));
  }

  private static List<String> sibling(List<String> path, String name) {
    return append(path.subList(0, path.size() - 1), name);
  }

  /** The temporary path of the old column, while the successor takes its name. */
  List<String> predecessor() {
    return sibling(path, path.getLast() + PREDECESSOR);
  }

  public String column() {
    return "data" + subscripts(path);
  }

  public List<String> successor() {
    return sibling(path, path.getLast() + SUCCESSOR);
  }

  /** The statements that replace the column with its successor. */
  public List<String> statements(String table) {
    return List.of(
        "ALTER TABLE %s DROP COLUMN %s".formatted(table, column()),
        "ALTER TABLE %s RENAME COLUMN data%s TO %s"
            .formatted(table, subscripts(successor()), column()));
  }

  /**
   * Whether dropping the column would lose a user's index, constraint, option or generated column.
   * To be safe, it is also true if a column of the same name in another object has an option.
   *
   * @param definition the result of {@code SHOW CREATE TABLE}
   */
  public boolean isCustomizedIn(String definition) {
    Pattern declaration =
        Pattern.compile(
            "(?m)^( {4,})" + Pattern.quote(Names.quoted(path.getLast())) + "(.*(?:\n\\1[ )].*)*+)");
    Pattern option = Pattern.compile(" (NOT NULL|INDEX|STORAGE|DEFAULT|GENERATED|VARCHAR)\\b");
    return definition.contains(subscripts(path))
        || declaration
            .matcher(definition)
            .results()
            .anyMatch(it -> option.matcher(it.group(2)).find());
  }

  /** Adds a copy of the field to the document, with the successor's name. */
  public Value copiedIn(Value document) {
    return copiedIn(document, 0);
  }

  private Value copiedIn(Value value, int depth) {
    if (value instanceof Value.Elements(var elements)) {
      return new Value.Elements(elements.stream().map(it -> copiedIn(it, depth)).toList());
    }
    if (!(value instanceof Value.Fields(var fields))) {
      return value;
    }
    Map<String, Value> copy = new LinkedHashMap<>(fields);
    boolean isLast = depth == path.size() - 1;
    String name = ColumnForms.fieldsByColumn(fields.keySet()).get(path.get(depth));
    if (name != null) {
      Value field = Objects.requireNonNull(fields.get(name));
      copy.put(isLast ? successor().getLast() : name, isLast ? field : copiedIn(field, depth + 1));
    }
    return new Value.Fields(copy);
  }
}
