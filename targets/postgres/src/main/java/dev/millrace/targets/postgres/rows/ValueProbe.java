package dev.millrace.targets.postgres.rows;

import dev.millrace.sql.database.Queries;
import dev.millrace.targets.postgres.connection.PostgresFailures;
import dev.millrace.targets.postgres.types.PostgresConversion;
import dev.millrace.writer.columns.FieldColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a type's parser rejects values. The SQLSTATE of a failed write does not show
 * that: {@code ltree} reports a syntax error, as for a wrong statement, and PostGIS an internal
 * error. Values are the cause if their cast alone fails, while the same cast of no values succeeds.
 */
public record ValueProbe(Connection connection) {
  /** See {@code SqlConstraints.rejectedValue}. */
  public Optional<SQLException> rejection(List<FieldColumn> columns, List<@Nullable Object[]> rows)
      throws SQLException {
    for (int i = 0; i < columns.size(); i++) {
      FieldColumn column = columns.get(i);
      if (PostgresConversion.of(column).filter(PostgresConversion::mayBeRejected).isEmpty()) {
        continue;
      }
      List<String> values = texts(rows, i);
      Optional<SQLException> error = values.isEmpty() ? Optional.empty() : cast(column, values);
      if (error.isPresent() && cast(column, List.of()).isEmpty()) {
        return Optional.of(PostgresFailures.rejectedValue(column.name(), error.get()));
      }
    }
    return Optional.empty();
  }

  private static List<String> texts(List<@Nullable Object[]> rows, int column) {
    List<String> texts = new ArrayList<>();
    for (@Nullable Object[] row : rows) {
      if (row[column] instanceof String text) {
        texts.add(text);
      }
    }
    return texts;
  }

  /**
   * Returns the error of the cast. Throws one that says nothing about a type, such as a timeout.
   */
  private Optional<SQLException> cast(FieldColumn column, List<String> values) throws SQLException {
    ArrayParameters parameters = new ArrayParameters();
    parameters.addTexts(values);
    String sql =
        "SELECT count(%s) FROM unnest(?::text[]) AS given"
            .formatted(PostgresValues.cast(column, "given"));
    Optional<SQLException> error = Optional.empty();
    Queries.execute(connection, "SAVEPOINT millrace_probe");
    try {
      Queries.select(connection, sql, _ -> {}, parameters.on(connection));
    } catch (SQLException e) {
      error =
          switch (PostgresFailures.classify(e)) {
            case DOCUMENT, DUPLICATE, TABLE, UNKNOWN -> Optional.of(e);
            case TIME_LIMIT, LOCK, PASSING, DATABASE -> throw e;
          };
      Queries.execute(connection, "ROLLBACK TO millrace_probe");
    }
    Queries.execute(connection, "RELEASE millrace_probe");
    return error;
  }
}
