package dev.millrace.sql;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements.Refusal;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.PostponedChanges;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.TypeNote;
import dev.millrace.sql.state.TypeNotes;
import dev.millrace.sql.table.PostponedMessages;
import dev.millrace.table.FieldRules;
import dev.millrace.table.MissingPart;
import dev.millrace.table.RowFields;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TableColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The columns and child tables that a collection's table should have, but lacks. A column counts
 * only for documents with a value for it, so a user may drop the column of a removed field.
 */
final class MissingParts {
  private final Dialect dialect;
  private final Namespace namespace;
  private final FieldRules rules;

  /** Each missing part, with a test for whether a document needs it. */
  private final Map<MissingPart, Predicate<RowFields>> parts = new LinkedHashMap<>();

  MissingParts(Dialect dialect, Namespace namespace, FieldRules rules) {
    this.dialect = dialect;
    this.namespace = namespace;
    this.rules = rules;
  }

  /**
   * Returns the tables that lack a recorded column, themselves or in a child table. The number of
   * queries does not grow with the tables.
   */
  static Set<String> incompleteTables(Dialect dialect, Connection connection) throws SQLException {
    Map<String, List<FieldColumn>> recorded = new ColumnCatalog(dialect, connection).all();
    Set<String> tables = new HashSet<>();
    dialect
        .metadata()
        .columnNamesByTable(connection)
        .forEach((table, present) -> {
          if (recorded.getOrDefault(table, List.of()).stream()
              .anyMatch(it -> !present.contains(it.name()))) {
            tables.add(table);
          }
        });
    for (RelatedTables.Related each : new RelatedTables(dialect, connection).all()) {
      if (tables.contains(each.name())) {
        tables.add(each.table());
      }
    }
    return tables;
  }

  /** Finds the missing parts of a table with columns for fields, and of its child tables. */
  void find(Connection connection, String table) throws SQLException {
    findColumns(connection, table, "");
    for (String path : rules.childTables()) {
      Optional<RelatedTables.Related> child =
          new RelatedTables(dialect, connection).of(table, path);
      String name = "child table of " + path;
      if (child.isEmpty() || !child.get().isCurrent()) {
        String advice =
            "the pipeline writes no child table for %s of %s. Start it with these settings, or run `millrace reload`"
                .formatted(path, namespace);
        parts.put(new MissingPart(name, Optional.of(advice)), any -> true);
      } else if (dialect.metadata().exists(connection, child.get().name())) {
        findColumns(connection, child.get().name(), path + ".");
      } else {
        parts.put(new MissingPart(name, Optional.empty()), any -> true);
      }
    }
  }

  private void findColumns(Connection connection, String name, String prefix) throws SQLException {
    ColumnCatalog catalog = new ColumnCatalog(dialect, connection);
    Set<String> present = Set.copyOf(dialect.metadata().columnNames(connection, name));
    TableColumns table = new TableColumns(namespace, name, prefix, rules, List.of(), present);
    Map<String, Refusal> late = lateFields(connection, name);
    for (FieldColumn column : catalog.withMaps(name)) {
      String path = table.path(column.field());
      if (present.contains(column.name()) || !rules.hasColumn(path)) {
        continue;
      }
      Refusal why = late.get(column.field());
      String advice =
          why != null
              ? new PostponedMessages(dialect, name)
                  .waiting(List.of(column), why, catalog.addSql(name, List.of(column)))
                  .message()
              : "table %s lacks column %s. To restore it, run `%s`, then `millrace restart` and `millrace verify --repair`. To do without it, add %s to `exclude` for %s in `sink.collections`"
                  .formatted(
                      name,
                      column.name(),
                      String.join(
                          "; ",
                          dialect.ddl().addColumnsSql(name, List.of(catalog.definition(column)))),
                      path,
                      namespace);
      FieldValues values = new FieldValues(dialect.columnValues(), List.of(column));
      parts.put(
          new MissingPart("column " + table.path(column.name()), Optional.of(advice)),
          document -> table.rowsOf(document).anyMatch(row -> values.of(row).stored()[0] != null));
    }
  }

  private Map<String, Refusal> lateFields(Connection connection, String table) throws SQLException {
    PostponedChanges postponed = new PostponedChanges(dialect, connection, "");
    return postponed.exists() && postponed.hasColumns(table) ? postponed.fields(table) : Map.of();
  }

  /**
   * Whether one of these tables has a postponed column that Millrace will add or fill later,
   * without any action by a user.
   */
  boolean awaitsPostponedColumns(Connection connection, List<String> tables) throws SQLException {
    for (String table : tables) {
      if (lateFields(connection, table).values().stream().anyMatch(it -> !it.needsPerson())) {
        return true;
      }
    }
    return false;
  }

  /** Whether a retype has yet to correct {@code _mismatches} in one of the tables. */
  boolean awaitsRetype(Connection connection, List<String> tables) throws SQLException {
    TypeNotes notes = new TypeNotes(dialect, connection);
    for (String table : tables) {
      if (notes.ofTable(table).values().stream().anyMatch(TypeNote::hasUntidyRows)) {
        return true;
      }
    }
    return false;
  }

  boolean isEmpty() {
    return parts.isEmpty();
  }

  List<MissingPart> all() {
    return List.copyOf(parts.keySet());
  }

  List<MissingPart> neededBy(RowFields document) {
    return parts.entrySet().stream()
        .filter(it -> it.getValue().test(document))
        .map(Map.Entry::getKey)
        .toList();
  }
}
