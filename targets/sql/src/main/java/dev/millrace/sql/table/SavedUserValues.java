package dev.millrace.sql.table;

import dev.millrace.sql.database.ColumnDefinition;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.Queries;
import dev.millrace.writer.columns.FieldColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * As {@link UserValues}, for all rows of a table, whose values need not fit into memory. Both steps
 * must be in one transaction.
 *
 * @param copy an unused name for the table that has the values in between
 */
public record SavedUserValues(Dialect dialect, Connection connection, String table, String copy) {

  /**
   * The table's columns that store neither a field nor a value of Millrace.
   *
   * @param fields the columns that store fields
   */
  private List<ColumnDefinition> userColumns(List<FieldColumn> fields) throws SQLException {
    return UserValues.possibleColumns(dialect, connection, table).stream()
        .filter(it -> fields.stream().noneMatch(field -> field.name().equals(it.name())))
        .toList();
  }

  /** Whether documents can exchange unique values, so that their rows cannot be updated in turn. */
  public boolean areNeeded(List<FieldColumn> fields) throws SQLException {
    return !userColumns(fields).stream()
        .map(ColumnDefinition::name)
        .toList()
        .containsAll(dialect.constraints().uniqueColumns(connection, table));
  }

  public void save(List<FieldColumn> fields) throws SQLException {
    String own = writableColumns(fields);
    String columns = own.isEmpty() ? "id" : "id, " + own;
    dialect.ddl().createPrivateCopy(connection, table, copy, "1 = 0");
    new KeyRanges(connection, dialect, table)
        .execute(
            "INSERT INTO %1$s (%2$s) SELECT %2$s FROM %3$s WHERE %4$s"
                .formatted(dialect.quoted(copy), columns, dialect.quoted(table), TableRows.ALL));
    Queries.execute(
        connection,
        "CREATE INDEX %s ON %s (id)"
            .formatted(dialect.quotedColumn(copy + "_id"), dialect.quoted(copy)));
  }

  /** Leaves out a column that a field has begun to use since {@link #save}. */
  public void restore(List<FieldColumn> fields) throws SQLException {
    String own = writableColumns(fields);
    String saved =
        "FROM %s AS millrace_saved WHERE millrace_saved.id = %s.id %s"
            .formatted(dialect.quoted(copy), dialect.quoted(table), KeyRanges.ROW_BY_ROW);
    if (!own.isEmpty()) {
      new KeyRanges(connection, dialect, table)
          .execute(
              "UPDATE %1$s SET (%2$s) = (SELECT %2$s %3$s) WHERE EXISTS (SELECT 1 %3$s)"
                  .formatted(dialect.quoted(table), own, saved));
    }
    Queries.execute(connection, "DROP TABLE " + dialect.quoted(copy));
  }

  private String writableColumns(List<FieldColumn> fields) throws SQLException {
    return userColumns(fields).stream()
        .filter(ColumnDefinition::isWritable)
        .map(it -> dialect.quotedColumn(it.name()))
        .collect(Collectors.joining(", "));
  }
}
