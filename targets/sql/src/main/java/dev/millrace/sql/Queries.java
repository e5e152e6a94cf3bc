package dev.millrace.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Runs single SQL statements with string parameters. */
public final class Queries {
  private Queries() {}

  /** Runs a statement; an empty one does nothing. */
  public static void execute(Connection connection, String sql) throws SQLException {
    if (!sql.isEmpty()) {
      try (Statement statement = connection.createStatement()) {
        statement.execute(sql);
      }
    }
  }

  /** Runs a statement that changes rows, and returns their number. */
  static int update(Connection connection, String sql, String... parameters) throws SQLException {
    try (PreparedStatement update = connection.prepareStatement(sql)) {
      bind(update, parameters);
      return update.executeUpdate();
    }
  }

  /** Whether the query finds a row. */
  public static boolean any(Connection connection, String sql, String... parameters)
      throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(sql);
        ResultSet row = run(select, parameters)) {
      return row.next();
    }
  }

  /** The first column of all rows. */
  public static List<String> texts(Connection connection, String sql, String... parameters)
      throws SQLException {
    List<String> texts = new ArrayList<>();
    try (PreparedStatement select = connection.prepareStatement(sql);
        ResultSet row = run(select, parameters)) {
      while (row.next()) {
        texts.add(row.getString(1));
      }
    }
    return texts;
  }

  /** The second column of all rows, by the first. */
  public static Map<String, String> pairs(Connection connection, String sql, String... parameters)
      throws SQLException {
    Map<String, String> pairs = new LinkedHashMap<>();
    try (PreparedStatement select = connection.prepareStatement(sql);
        ResultSet row = run(select, parameters)) {
      while (row.next()) {
        pairs.put(row.getString(1), row.getString(2));
      }
    }
    return pairs;
  }

  /** Maps each row. The mapper gets its values as texts; NULL is the empty text. */
  static <R> List<R> rows(
      Connection connection, String sql, Function<List<String>, R> mapper, String... parameters)
      throws SQLException {
    List<R> rows = new ArrayList<>();
    try (PreparedStatement select = connection.prepareStatement(sql);
        ResultSet row = run(select, parameters)) {
      while (row.next()) {
        List<String> values = new ArrayList<>();
        for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
          values.add(Objects.requireNonNullElse(row.getString(i), ""));
        }
        rows.add(mapper.apply(values));
      }
    }
    return rows;
  }

  private static ResultSet run(PreparedStatement select, String... parameters) throws SQLException {
    bind(select, parameters);
    return select.executeQuery();
  }

  private static void bind(PreparedStatement statement, String... parameters) throws SQLException {
    for (int i = 0; i < parameters.length; i++) {
      statement.setString(i + 1, parameters[i]);
    }
  }
}
