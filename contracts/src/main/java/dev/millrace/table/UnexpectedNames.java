package dev.millrace.table;

import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Lists the tables and columns that have neither the name of their collection or field, nor the one
 * that the settings ask for. A query with the expected name fails, or reads another column.
 */
public final class UnexpectedNames {
  private static final int SHOWN_LINES = 10;
  private static final int SHOWN_TABLES = 3;

  private final TableOptions settings;
  private final Set<String> tables = new TreeSet<>();

  /** The tables to which each sentence applies. Many collections have a field such as id. */
  private final Map<String, Set<String>> columns = new TreeMap<>();

  public UnexpectedNames(TableOptions settings) {
    this.settings = settings;
  }

  public void table(Namespace collection, String table) {
    table("collection " + collection, settings.name().of(collection), table);
  }

  /**
   * @param content what the table stores, such as the history of a collection
   */
  public void table(String content, String expected, String table) {
    if (!table.equals(expected)) {
      tables.add("%s is in table %s".formatted(content, table));
    }
  }

  /**
   * @param prefix in a child table, the array's path and a dot; otherwise empty
   */
  public void column(Namespace collection, String table, String prefix, String field, String name) {
    if (!field.equals(FieldRules.ID_AS_TEXT)
        && !name.equals(settings.columns().rules().of(collection).columnName(field, prefix))) {
      column(table, prefix + field, name);
    }
  }

  /** Adds a column whose name is known to be unexpected. */
  public void column(String table, String path, String name) {
    String field = String.join(".", FieldRules.steps(path));
    columns
        .computeIfAbsent(
            "field %s is in column %s".formatted(field.isBlank() ? '"' + field + '"' : field, name),
            any -> new TreeSet<>())
        .add(table);
  }

  /** A few lines to print; none if all names are as expected. */
  public List<String> lines() {
    List<String> all = new ArrayList<>();
    columns.forEach((sentence, in) ->
        all.add(
            sentence
                + (in.size() == 1 ? " of table " : " of tables ")
                + String.join(", ", first(SHOWN_TABLES, in, "and %d more"))));
    List<String> lines = first(SHOWN_LINES, tables, "%d more tables have other names");
    lines.addAll(first(SHOWN_LINES, all, "%d more fields are in columns with other names"));
    lines.replaceAll(line -> line.replaceAll("\\p{Cc}", "?"));
    return lines;
  }

  /** The lines as results of {@code millrace check}. */
  public List<Finding> findings() {
    return lines().stream().map(line -> Finding.ok("another name: " + line)).toList();
  }

  private static List<String> first(int limit, Collection<String> all, String rest) {
    List<String> shown = new ArrayList<>(all.stream().limit(limit).toList());
    if (all.size() > limit) {
      shown.add(rest.formatted(all.size() - limit));
    }
    return shown;
  }
}
