package dev.millrace.targets.postgres.rows;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.ColumnType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Tables that a user has partitioned, also through an extension. Their unique indexes must include
 * the partition key, so none keeps {@code id} unique. Millrace does that itself, as fencing leaves
 * only one writer.
 */
public final class PartitionedTables {
  private static final Set<String> TIMES =
      Set.of("timestamptz", "timestamp without time zone", "date");

  /**
   * Asks whether a column is in the partition key. {@code pg_depend} lists each such column, even
   * if the key uses it in an expression.
   */
  private static final String ROLE_OF_COLUMN =
      """
      SELECT CASE WHEN EXISTS (
        SELECT 1 FROM pg_depend d WHERE d.classid = 'pg_class'::regclass AND d.objid = a.attrelid
          AND d.objsubid = a.attnum AND d.refobjid = a.attrelid AND d.deptype = 'i')
        THEN 'key' ELSE 'other' END
      FROM pg_attribute a JOIN pg_partitioned_table p ON p.partrelid = a.attrelid
      WHERE a.attrelid = ?::regclass AND a.attname = ? AND a.attgenerated = '' AND a.attidentity = ''
      """;

  private PartitionedTables() {}

  /**
   * Replaces {@code ON CONFLICT}. The update moves a row whose partition key has changed. The
   * insert sees the table as it was before the statement, so it skips that row too.
   *
   * @param rows a query for these columns, which {@code sets} and {@code guard} call {@code
   *     excluded}
   */
  static String upsert(String table, String columns, String rows, String sets, String guard) {
    return """
    WITH excluded (%2$s) AS (%3$s),
    updated AS (UPDATE %1$s AS held SET %4$s FROM excluded WHERE held.id = excluded.id AND %5$s)
    INSERT INTO %1$s (%2$s) SELECT * FROM excluded
    WHERE NOT EXISTS (SELECT 1 FROM %1$s AS held WHERE held.id = excluded.id)\
    """
        .formatted(table, columns, rows, sets, guard);
  }

  /**
   * Decides whether a field uses a column of a partitioned table that {@code DeclaredColumns}
   * leaves alone, such as one in a copy of Millrace's table. A field uses the column of its name if
   * that is in the partition key, or is empty and has the right type.
   *
   * @param found the type of the field's values
   * @return the type to write; empty if the field needs a new column
   */
  public static Optional<ColumnType> preparedType(
      Connection connection, Dialect dialect, String table, String column, ColumnType found)
      throws SQLException {
    List<String> role = Queries.texts(connection, ROLE_OF_COLUMN, dialect.quoted(table), column);
    if (role.isEmpty()) {
      return Optional.empty();
    }
    String declared = dialect.metadata().columnTypes(connection, table).getOrDefault(column, "");
    if (role.contains("key")) {
      return Optional.of(TIMES.contains(declared) ? ColumnType.TIMESTAMP : found);
    }
    boolean fits = dialect.columnValues().typeName(found).equalsIgnoreCase(declared);
    String hasValue = Identifiers.quote(column) + " IS NOT NULL";
    return fits && !new KeyRanges(connection, dialect, table).hasRowWhere(hasValue)
        ? Optional.of(found)
        : Optional.empty();
  }
}
