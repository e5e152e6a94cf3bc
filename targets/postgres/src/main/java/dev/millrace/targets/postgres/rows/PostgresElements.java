package dev.millrace.targets.postgres.rows;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ElementRange;
import dev.millrace.sql.database.ElementRow;
import dev.millrace.sql.database.ElementWriter;
import dev.millrace.sql.database.Queries;
import dev.millrace.targets.postgres.transaction.PipelinedStatements;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads and writes a child table, which has a row for each element of an array in the documents.
 * Each statement handles many rows, which it receives as one SQL array per column.
 */
public final class PostgresElements implements ElementWriter {
  /**
   * Finds the table if an update has the same result as a delete and an insert. A trigger or a
   * foreign key can tell them apart, and a unique index can reject an element that moves.
   */
  private static final String ALLOWS_UPDATES =
      """
      SELECT 1 FROM pg_class c
      WHERE c.oid = ?::regclass AND c.relkind = 'r' AND has_table_privilege(c.oid, 'UPDATE')
        AND NOT (c.relhastriggers OR c.relhasrules OR c.relrowsecurity)
        AND NOT EXISTS (SELECT 1 FROM pg_index i WHERE i.indrelid = c.oid AND (i.indisunique OR i.indisexclusion)
          AND (pg_get_indexdef(i.indexrelid, 1, false), pg_get_indexdef(i.indexrelid, 2, false)) <> ('parent_id', '"position"'))
      """;

  private final Connection connection;
  private final Dialect dialect;
  private final String name;
  private final String table;
  private final List<FieldColumn> columns;
  private final ArrayRows given = new ArrayRows();

  public PostgresElements(
      Connection connection, Dialect dialect, String table, List<FieldColumn> columns) {
    this.connection = connection;
    this.dialect = dialect;
    this.name = table;
    this.table = dialect.quoted(table);
    this.columns = columns;
    given.add("parent_id", "text");
    given.add("position", "integer");
    given.addFields(columns);
    given.addMismatches();
  }

  @Override
  public List<ElementRow> unchanged(List<ElementRow> rows) throws SQLException {
    Set<List<String>> keys =
        given.findUnchanged(connection, dialect.dml(), table, 2, parameters(rows));
    return rows.stream()
        .filter(it -> keys.contains(List.of(it.parent(), Integer.toString(it.position()))))
        .toList();
  }

  /** Updates large rows, because only an update can keep their {@link LargeValues}. */
  @Override
  public List<ElementRow> updateInPlace(List<ElementRow> rows) throws SQLException {
    List<ElementRow> large = rows.stream().filter(it -> LargeValues.mayBeIn(it.values())).toList();
    if (large.isEmpty()
        || PipelinedStatements.isRecording(connection)
        || !Queries.any(connection, ALLOWS_UPDATES, table)) {
      return List.of();
    }
    LargeValues values =
        LargeValues.among(columns, dialect, dialect.metadata().columnTypes(connection, name));
    String sets =
        given.names().stream()
            .skip(2)
            .map(it -> it + " = " + values.newValue(it))
            .collect(Collectors.joining(", "));
    Queries.enqueue(
        connection,
        "UPDATE %s AS held SET %s FROM (%s) AS excluded WHERE held.parent_id = excluded.parent_id AND held.position = excluded.position"
            .formatted(table, sets, given.query()),
        parameters(large).on(connection));
    return unchanged(large);
  }

  @Override
  public void insert(List<ElementRow> rows) throws SQLException {
    Queries.enqueue(
        connection,
        "INSERT INTO %s (%s) %s".formatted(table, String.join(", ", given.names()), given.query()),
        parameters(rows).on(connection));
  }

  private ArrayParameters parameters(List<ElementRow> rows) {
    List<FieldValues.Fitted> fields = rows.stream().map(ElementRow::values).toList();
    ArrayParameters parameters = new ArrayParameters();
    parameters.addTexts(rows.stream().map(ElementRow::parent).toList());
    parameters.addTexts(rows.stream().map(row -> Integer.toString(row.position())).toList());
    parameters.addFields(columns, fields);
    parameters.addMismatches(fields);
    return parameters;
  }

  @Override
  public void delete(List<ElementRange> ranges) throws SQLException {
    Queries.enqueue(
        connection,
        """
        DELETE FROM %s AS held USING unnest(?::text[], ?::integer[], ?::integer[]) AS u(parent, first, last)
        WHERE held.parent_id = u.parent AND held.position BETWEEN u.first AND u.last
        """
            .formatted(table),
        ranges.stream().map(ElementRange::parent).toArray(String[]::new),
        ranges.stream().mapToInt(ElementRange::first).toArray(),
        ranges.stream().mapToInt(ElementRange::last).toArray());
  }
}
