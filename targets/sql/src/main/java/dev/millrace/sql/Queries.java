package dev.millrace.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Statements that are run once, with texts as their parameters. */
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

  private static ResultSet run(PreparedStatement select, String... parameters) throws SQLException {
    for (int i = 0; i < parameters.length; i++) {
      select.setString(i + 1, parameters[i]);
    }
    return select.executeQuery();
  }
}
