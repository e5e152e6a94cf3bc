package dev.millrace.lab;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** A question that people ask of the workload's documents, and its answer. */
public final class ExampleQuery {
  private static final String TABLE =
      "SELECT table_name FROM millrace_columns WHERE field_path = 'price' ORDER BY 1 LIMIT 1";

  private ExampleQuery() {}

  /**
   * Asks it.
   *
   * @param connection finds the tables of Millrace without a schema before their names
   * @return empty if there are no documents
   */
  public static Optional<String> ask(Connection connection) throws SQLException {
    List<List<String>> tables = rows(connection, TABLE);
    if (tables.size() < 2) {
      return Optional.empty();
    }
    String sql =
        "SELECT kind, count(*) AS number, max(at) AS last, round(avg(price)) AS price FROM \"%s\" GROUP BY kind ORDER BY number DESC"
            .formatted(tables.get(1).getFirst());
    return Optional.of(sql + ";\n" + text(rows(connection, sql)));
  }

  /** The names of the columns first. */
  private static List<List<String>> rows(Connection connection, String sql) throws SQLException {
    List<List<String>> rows = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      int columns = row.getMetaData().getColumnCount();
      List<String> names = new ArrayList<>();
      for (int i = 1; i <= columns; i++) {
        names.add(row.getMetaData().getColumnLabel(i));
      }
      rows.add(names);
      while (row.next()) {
        List<String> values = new ArrayList<>();
        for (int i = 1; i <= columns; i++) {
          String value = row.getString(i);
          values.add(value == null ? "" : value);
        }
        rows.add(values);
      }
    }
    return rows;
  }

  /** Aligns rows as a table. */
  public static String text(List<List<String>> rows) {
    List<Integer> widths = new ArrayList<>(Collections.nCopies(rows.getFirst().size(), 0));
    for (List<String> row : rows) {
      for (int i = 0; i < row.size(); i++) {
        widths.set(i, Math.max(widths.get(i), row.get(i).length()));
      }
    }
    StringBuilder text = new StringBuilder();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < row.size(); i++) {
        line.append(i == 0 ? " " : " | ")
            .append(("%-" + widths.get(i) + "s").formatted(row.get(i)));
      }
      text.append(line.toString().stripTrailing()).append('\n');
    }
    return text.toString().stripTrailing();
  }
}
