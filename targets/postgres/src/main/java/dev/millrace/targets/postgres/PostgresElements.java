package dev.millrace.targets.postgres;

import dev.millrace.sql.ElementRow;
import dev.millrace.sql.FieldColumn;
import dev.millrace.sql.FieldValues;
import dev.millrace.sql.Queries;
import dev.millrace.sql.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Inserts the rows of a child table with one statement, as arrays. */
final class PostgresElements {
  private PostgresElements() {}

  /**
   * @param table as statements name it
   */
  static void insert(
      Connection connection, String table, List<FieldColumn> columns, List<ElementRow> rows)
      throws SQLException {
    List<FieldValues.Fitted> fields = rows.stream().map(ElementRow::values).toList();
    ArrayParameters parameters = new ArrayParameters(connection);
    parameters.addTexts(rows.stream().map(ElementRow::parent).toList());
    parameters.addTexts(rows.stream().map(row -> Integer.toString(row.position())).toList());
    parameters.addFields(columns, fields);
    parameters.addMismatches(fields);
    StringBuilder names = new StringBuilder(ElementRow.KEY_COLUMNS);
    StringBuilder values = new StringBuilder("u.parent, u.place::integer");
    StringBuilder arrays = new StringBuilder("?::text[], ?::text[]");
    StringBuilder given = new StringBuilder("parent, place");
    for (int i = 0; i < columns.size(); i++) {
      FieldColumn column = columns.get(i);
      names.append(", ").append(PostgresDialect.quote(column.name()));
      values.append(", ").append(PostgresValues.cast(column.type(), "u.f" + i));
      arrays.append(column.type().isBytes() ? ", ?::bytea[]" : ", ?::text[]");
      given.append(", f").append(i);
    }
    Queries.enqueue(
        connection,
        "INSERT INTO %s (%s, %s) SELECT %s, %s FROM unnest(%s, ?::text[]) AS u(%s, mismatches)"
            .formatted(
                table,
                names,
                TableShape.MISMATCHES,
                values,
                PostgresRows.MISMATCHES,
                arrays,
                given),
        parameters.all());
  }
}
