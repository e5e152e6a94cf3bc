package dev.millrace.sql;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.NamingChoice;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.TableNames;
import dev.millrace.sql.table.ChildTables;
import dev.millrace.sql.table.HistoryTable;
import dev.millrace.table.FieldRules;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.table.UnexpectedNames;
import dev.millrace.writer.columns.FieldColumn;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Compares the recorded names of tables and columns with those that a reader expects. */
final class RecordedNames {
  private final TableOptions config;
  private final UnexpectedNames found;
  private final Map<String, Namespace> owners = new HashMap<>();
  private Map<String, List<FieldColumn>> columns = Map.of();

  private RecordedNames(TableOptions config) {
    this.config = config;
    this.found = new UnexpectedNames(config);
  }

  static UnexpectedNames unexpected(
      Database database, TableOptions config, String pipeline, Predicate<Namespace> isOwn) {
    return database.read(
        "reading the names of tables in",
        connection -> {
          TableNames tables = new TableNames(database.dialect(), connection, config.name());
          Map<Namespace, String> own = new LinkedHashMap<>(tables.knownIfAny());
          own.keySet().removeIf(isOwn.negate());
          TableName template =
              new NamingChoice(database, connection, config.name(), pipeline).read(own.keySet());
          RecordedNames names = new RecordedNames(config.named(template));
          if (tables.exists()) {
            names.columns = new ColumnCatalog(database.dialect(), connection).all();
            own.forEach(names::addTable);
            new RelatedTables(database.dialect(), connection).all().forEach(names::addRelated);
          }
          return names.found;
        });
  }

  private void addTable(Namespace collection, String table) {
    owners.put(table, collection);
    found.table(collection, table);
    addColumns(collection, table, "");
  }

  private void addRelated(RelatedTables.Related table) {
    Namespace collection = owners.get(table.table());
    if (collection == null || !table.isCurrent()) {
      return;
    }
    FieldRules rules = config.columns().rules().of(collection);
    if (table.path().equals(RelatedTables.HISTORY)) {
      found.table(
          "the history of " + collection, HistoryTable.wantedName(table.table()), table.name());
      addColumns(collection, table.name(), "");
    } else {
      found.table(
          "array %s of %s".formatted(table.path(), collection),
          ChildTables.wantedName(table.table(), table.path(), rules),
          table.name());
      addColumns(collection, table.name(), table.path() + ".");
    }
  }

  private void addColumns(Namespace collection, String table, String prefix) {
    for (FieldColumn column : columns.getOrDefault(table, List.of())) {
      found.column(collection, table, prefix, column.field(), column.name());
    }
  }
}
