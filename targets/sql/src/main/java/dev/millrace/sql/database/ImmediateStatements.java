package dev.millrace.sql.database;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs each statement when it is added. */
record ImmediateStatements(Connection connection) implements StatementQueue {
  @Override
  public void add(String sql, @Nullable Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      Queries.bind(statement, 1, parameters);
      statement.execute();
    }
  }

  @Override
  public void addAll(String sql, List<@Nullable Object[]> parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (@Nullable Object[] each : parameters) {
        Queries.bind(statement, 1, each);
        statement.addBatch();
      }
      statement.executeBatch();
    }
  }

  @Override
  public boolean addUpdateOfRow(String sql, @Nullable Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      Queries.bind(statement, 1, parameters);
      return statement.executeUpdate() > 0;
    }
  }

  @Override
  public void addQuery(String sql, RowReader reader, @Nullable Object... parameters)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      Queries.bind(statement, 1, parameters);
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          reader.take(row);
        }
      }
    }
  }
}
