package dev.millrace.sql.database;

import static dev.millrace.writer.columns.TableShape.CHANGED_AT;

import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * SQL for the columns {@code changed_at} and {@code deleted_at}, which get a new value only if the
 * row's content changes. The surrounding statement must give the stored row the alias {@code held}.
 * As usual in an upsert, {@code excluded} is the new row.
 */
public final class RowTimes {
  private RowTimes() {}

  /**
   * Returns the {@code SET} list of an upsert. It keeps the stored {@code changed_at} if the
   * content is the same. The column {@code version} only orders the writes, and is not content.
   *
   * @param columns the columns that the upsert writes; {@code id} must be the first
   */
  public static String upsertAssignments(SqlDml dml, TableShape table, Collection<String> columns) {
    return upsertAssignments(dml, table, columns, it -> "excluded." + it);
  }

  /**
   * @param newValue returns the expression to assign to a column
   */
  public static String upsertAssignments(
      SqlDml dml, TableShape table, Collection<String> columns, UnaryOperator<String> newValue) {
    List<String> content = columns.stream().skip(1).filter(it -> !it.equals("version")).toList();
    String isSame = dml.areSame(compared("held.", content), compared("excluded.", content));
    if (table.columns().documentType().equals("jsonb")) {
      // areSame compares the documents as text, which is slow. Compare them as jsonb first: most
      // documents differ, and then need no conversion to text.
      isSame = dml.mayBeSameJson("held.document", "excluded.document") + " AND " + isSame;
    }
    String time =
        "CASE WHEN %s THEN held.changed_at ELSE excluded.changed_at END".formatted(isSame);
    return columns.stream()
        .skip(1)
        .map(it -> it + " = " + (it.equals(CHANGED_AT) ? time : newValue.apply(it)))
        .collect(Collectors.joining(", "));
  }

  /**
   * Returns the expressions that decide whether a row has changed.
   *
   * @param prefix the row's alias with a dot, such as "held."
   */
  public static List<String> compared(String prefix, Collection<String> columns) {
    return columns.stream().map(it -> compared(it, prefix + it)).toList();
  }

  /**
   * Returns the expression by which one column is compared. For {@code changed_at}, it only tests
   * for null. So two rows that differ only in that time count as equal, but a stored row without a
   * time counts as changed, and gets one.
   *
   * @param value the SQL expression for the column's value
   */
  public static String compared(String column, String value) {
    return column.equals(CHANGED_AT) ? "(%s IS NULL)".formatted(value) : value;
  }

  /**
   * Returns the {@code SET} list of a soft delete, which marks a row as deleted by setting {@code
   * deleted_at}. A row that is already marked keeps its {@code deleted_at} and {@code changed_at}.
   *
   * @param isTyped whether the table has columns for the documents' fields; only such a table has
   *     {@code changed_at}
   */
  public static String softDeleteAssignments(boolean isTyped, String deletedAt, String changedAt) {
    return "deleted_at = coalesce(held.deleted_at, %s)".formatted(deletedAt)
        + (isTyped
            ? ", changed_at = CASE WHEN held.deleted_at IS NULL THEN %s ELSE held.changed_at END"
                .formatted(changedAt)
            : "");
  }

  /** Reads a table's highest {@code changed_at}, in microseconds; empty if it has no valid one. */
  public static OptionalLong latest(Connection connection, Dialect dialect, String table)
      throws SQLException {
    if (!dialect.metadata().exists(connection, table)
        || !dialect.metadata().hasColumn(connection, table, CHANGED_AT)) {
      return OptionalLong.empty();
    }
    // Millrace's PostgreSQL sessions use UTC. So PostgreSQL prints a time as SQLite does, except
    // for the suffix "+00".
    String sql = "SELECT coalesce(CAST(max(changed_at) AS TEXT), '') FROM " + dialect.quoted(table);
    String text = Queries.texts(connection, sql).getFirst().replace("+00", "").replace(' ', 'T');
    try {
      Instant time = LocalDateTime.parse(text).toInstant(ZoneOffset.UTC);
      return OptionalLong.of(ChronoUnit.MICROS.between(Instant.EPOCH, time));
    } catch (DateTimeParseException e) {
      return OptionalLong.empty();
    }
  }
}
