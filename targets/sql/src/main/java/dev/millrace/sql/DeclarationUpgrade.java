package dev.millrace.sql;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.table.ColumnType;
import dev.millrace.table.TableUpgrade.Part;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Gives the columns of older versions the SQL types of new columns. Their values stay, so they need
 * no snapshot. Every method works inside the open transaction.
 *
 * @param tables the collections' tables; their child tables and histories change with them
 */
record DeclarationUpgrade(Dialect dialect, Connection connection, Map<Namespace, String> tables) {
  List<Part> left() throws SQLException {
    List<Part> parts = new ArrayList<>();
    for (Map.Entry<String, Namespace> table : withRelated().entrySet()) {
      List<String> statements = statements(table.getKey());
      if (!statements.isEmpty()) {
        parts.add(new Part(table.getValue(), table.getKey(), 0, 0, statements));
      }
    }
    return parts;
  }

  void apply() throws SQLException {
    // Each table's statements depend on the schema that those before them leave.
    for (String table : withRelated().keySet()) {
      for (String sql : statements(table)) {
        Queries.execute(connection, sql);
      }
    }
  }

  private Map<String, Namespace> withRelated() throws SQLException {
    Map<String, Namespace> all = new TreeMap<>();
    tables.forEach((namespace, table) -> all.put(table, namespace));
    RelatedTables related = new RelatedTables(dialect, connection);
    for (RelatedTables.Related each :
        related.exists() ? related.all() : List.<RelatedTables.Related>of()) {
      all.computeIfAbsent(each.name(), any -> all.get(each.table()));
    }
    return all;
  }

  private List<String> statements(String table) throws SQLException {
    Map<String, ColumnType> columns = new HashMap<>();
    List.of(TableShape.CHANGED_AT, "deleted_at", "valid_from", "valid_to")
        .forEach(own -> columns.put(own, ColumnType.TIMESTAMP));
    new ColumnCatalog(dialect, connection)
        .of(table).stream()
            .filter(it -> !it.isDeclared())
            .forEach(it -> columns.put(it.name(), it.type()));
    return dialect.ddl().upgradeDeclarationsSql(connection, table, columns);
  }
}
