package dev.millrace.targets.postgres.dialect;

import dev.millrace.sql.database.ElementWriter;
import dev.millrace.sql.database.RowWriter;
import dev.millrace.sql.database.SqlDml;
import dev.millrace.table.internal.rules.ChangeClock;
import dev.millrace.targets.postgres.rows.PostgresElements;
import dev.millrace.targets.postgres.rows.PostgresRows;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Writes rows to PostgreSQL. */
record PostgresDml(PostgresDialect dialect) implements SqlDml {
  @Override
  public RowWriter rowWriter(Connection connection, TableShape shape, ChangeClock clock)
      throws SQLException {
    return new PostgresRows(connection, dialect, shape, clock);
  }

  @Override
  public ElementWriter elementWriter(
      Connection connection, String table, List<FieldColumn> columns) {
    return new PostgresElements(connection, dialect, table, columns);
  }

  /**
   * Returns the condition that two lists of values are equal as text. Comparing by type would not
   * do, because 1.0 equals 1.00 as a number, and a user can change a column's type.
   */
  @Override
  public String areSame(List<String> some, List<String> others) {
    return IntStream.range(0, some.size())
        .mapToObj(i ->
            bytewise(some.get(i) + "::text") + " IS NOT DISTINCT FROM " + others.get(i) + "::text")
        .collect(Collectors.joining(" AND ", "(", ")"));
  }

  /** Compares the bytes. The operator {@code =} would compare each key and text by collation. */
  @Override
  public String mayBeSameJson(String one, String other) {
    return "record_image_eq(ROW(%s), ROW(%s))".formatted(one, other);
  }

  @Override
  public String bytewise(String text) {
    return text + " COLLATE \"C\"";
  }

  @Override
  public String timestampParameter() {
    return "CAST(? AS TIMESTAMPTZ)";
  }

  @Override
  public String changeTime(long micros) {
    return "TIMESTAMPTZ '%s'".formatted(ChangeClock.instant(micros));
  }

  @Override
  public String wholeSeconds(String time) {
    return "date_trunc('second', %s)".formatted(time);
  }

  @Override
  public String laterOf(String one, String other) {
    return "greatest(%s, %s)".formatted(one, other);
  }

  /**
   * Quotes the text as an escape string ({@code E'...'}), whose meaning does not depend on {@code
   * standard_conforming_strings}.
   */
  @Override
  public String hasElementsSql(String column, List<String> path) {
    String keys = String.join(", ", path.stream().map(this::literal).toList());
    return "(jsonb_typeof(%1$s) = 'array' AND %1$s <> '[]')"
        .formatted("%s::jsonb #> ARRAY[%s]".formatted(column, keys));
  }

  @Override
  public String asLiteral(String column) {
    return "quote_nullable(" + column + ")";
  }

  @Override
  public String literal(String text) {
    return "E'" + text.replace("\\", "\\\\").replace("'", "\\047") + "'";
  }

  /** A statement that has no index to use then seems so costly that the server would compile it. */
  @Override
  public List<String> forcingIndexes(boolean isForced) {
    String value = isForced ? "off" : "DEFAULT";
    return List.of("SET LOCAL enable_seqscan TO " + value, "SET LOCAL jit TO " + value);
  }

  @Override
  public boolean canLimitStatementTime() {
    return true;
  }
}
