package dev.millrace.sql.state;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.database.Queries;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds in the records the tables that other databases have for a collection of the same name.
 *
 * <p>Every method works inside the open transaction.
 */
public record NamesakeTables(Dialect dialect, Connection connection) {
  /** A collection's table, or one of its child tables. */
  public record Namesake(Namespace collection, String table) {}

  /**
   * Returns the tables that correspond to this one, of all pipelines. The oldest comes first, as
   * far as {@link TableNumbers} shows that.
   */
  public List<Namesake> of(TableColumns table) throws SQLException {
    return withItself(table).stream()
        .filter(it -> !it.collection().equals(table.namespace()))
        .toList();
  }

  /** As {@link #of}, without the tables that are newer than this one. */
  public List<Namesake> olderThan(TableColumns table) throws SQLException {
    return withItself(table).stream()
        .takeWhile(it -> !it.collection().equals(table.namespace()))
        .toList();
  }

  private List<Namesake> withItself(TableColumns table) throws SQLException {
    List<Object> parameters = new ArrayList<>();
    String name = "c.table_name";
    String joins = "";
    if (table.isChildTable()) {
      String prefix = table.path("");
      name = "r.related_name";
      joins +=
          " JOIN %s AS r ON r.table_name = c.table_name AND r.field_path = ?"
              .formatted(dialect.quoted(RelatedTables.NAME));
      parameters.add(dialect.storable(prefix.substring(0, prefix.length() - 1)));
    }
    String age = "";
    if (new OwnTable(dialect, connection, TableNumbers.NAME).exists()) {
      joins +=
          " LEFT JOIN %s AS n ON n.table_name = %s"
              .formatted(dialect.quoted(TableNumbers.NAME), name);
      age = "COALESCE(n.table_number, 0), ";
    }

    parameters.add(dialect.storable(table.namespace().collection()));
    OwnTable collections = new OwnTable(dialect, connection, TableNames.NAME);
    return Queries.rows(
        connection,
        "SELECT c.database_name, c.collection_name, %s FROM %s AS c%s WHERE c.collection_name = ? ORDER BY %sc.database_name"
            .formatted(name, collections.quoted(), joins, age),
        row -> new Namesake(collections.collection(row), row.get(2)),
        parameters.toArray());
  }

  /** Returns the recorded columns of these tables, by table. */
  public Map<String, List<FieldColumn>> columnsOf(List<Namesake> tables) throws SQLException {
    return columnsWhere(tables, "");
  }

  /** As {@link #columnsOf(List)}, for these fields alone. */
  public Map<String, List<FieldColumn>> columnsOf(List<Namesake> tables, Set<String> fields)
      throws SQLException {
    return columnsWhere(
        tables,
        "field_path IN (%s) AND"
            .formatted(String.join(", ", Collections.nCopies(fields.size(), "?"))),
        fields.stream().map(dialect::storable).toArray());
  }

  private Map<String, List<FieldColumn>> columnsWhere(
      List<Namesake> tables, String condition, Object... parameters) throws SQLException {
    ColumnCatalog catalog = new ColumnCatalog(dialect, connection);
    Map<String, List<FieldColumn>> columns = new HashMap<>();
    ManyIds.select(
        connection,
        "SELECT field_path, column_name, type, is_map, table_name FROM %s WHERE %s table_name IN"
            .formatted(dialect.quoted(ColumnCatalog.NAME), condition),
        tables.stream().map(Namesake::table).toList(),
        "ORDER BY position",
        row ->
            columns
                .computeIfAbsent(row.getString(5), _ -> new ArrayList<>())
                .add(row.getBoolean(4) ? catalog.column(row).asMap() : catalog.column(row)),
        parameters);
    return columns;
  }
}
