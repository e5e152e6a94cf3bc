package dev.millrace.migrations;

import dev.millrace.lab.Lab;
import dev.millrace.testing.Patience;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The target, as an analyst's session sees it. */
final class Database implements AutoCloseable {
  enum Product {
    POSTGRES,
    SQLITE
  }

  private final Product product;
  private final String sink;
  private final Connection connection;

  Database(Product product, String name, Path file) throws SQLException {
    this.product = product;
    if (product == Product.POSTGRES) {
      Lab.postgres().createDatabase(name);
      sink = "type: postgres, url: '%s'".formatted(Lab.postgres().uri(name));
      connection = DriverManager.getConnection(Lab.postgres().url(name));
      // The driver's prepared statements would fail after a column has changed its type.
      connection.unwrap(org.postgresql.PGConnection.class).setPrepareThreshold(0);
    } else {
      sink = "type: sqlite, file: '%s'".formatted(file);
      connection = DriverManager.getConnection("jdbc:sqlite:" + file);
      query("PRAGMA busy_timeout = " + Patience.LIMIT.toMillis());
    }
  }

  Product product() {
    return product;
  }

  /** The settings that name this target in a configuration. */
  String sink() {
    return sink;
  }

  /** Returns the first column of the result, if there is one. */
  List<String> query(String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        ResultSet rows = statement.getResultSet();
        while (rows.next()) {
          values.add(rows.getString(1));
        }
      }
    }
    return values;
  }

  /** Returns the type of each column, by its name. */
  Map<String, String> columns(String table) throws SQLException {
    String sql =
        product == Product.POSTGRES
            ? "SELECT attname || ' ' || format_type(atttypid, NULL) FROM pg_attribute WHERE attrelid = '%s'::regclass AND attnum > 0 AND NOT attisdropped"
            : "SELECT name || ' ' || type FROM pragma_table_info('%s')";
    return query(sql.formatted(table)).stream()
        .map(it -> it.split(" ", 2))
        .collect(Collectors.toMap(it -> it[0], it -> it[1]));
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
