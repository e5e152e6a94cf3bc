package dev.millrace.bench.anything;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.Document;

/** A target with tables. */
interface SqlTarget extends Target {
  Connection connect() throws SQLException;

  static Document settingsOfTables(Setup setup) {
    Document settings = new Document();
    if (setup.has(Setup.Feature.NO_COLUMNS)) {
      settings.append("columns", "none");
    }
    Document ofEach = new Document();
    if (setup.has(Setup.Feature.CHILD_TABLES)) {
      ofEach.append("child_tables", List.of("items"));
    }
    if (setup.has(Setup.Feature.HISTORY)) {
      ofEach.append("history", true);
    }
    if (setup.has(Setup.Feature.FLATTEN)) {
      ofEach.append("flatten", 2);
    }
    return ofEach.isEmpty() ? settings : settings.append("collections", new Document("*", ofEach));
  }

  default String typeOf(String table, String column) throws SQLException {
    try (Connection connection = connect();
        ResultSet found =
            connection.getMetaData().getColumns(null, connection.getSchema(), table, column)) {
      return found.next() ? found.getString("TYPE_NAME") : "";
    }
  }

  default void execute(String sql) throws SQLException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Override
  default List<String> everything() throws SQLException {
    List<String> values = new ArrayList<>();
    try (Connection connection = connect();
        Statement statement = connection.createStatement();
        ResultSet tables =
            connection
                .getMetaData()
                .getTables(null, connection.getSchema(), "%", new String[] {"TABLE"})) {
      while (tables.next()) {
        String table = tables.getString("TABLE_NAME");
        try (ResultSet row = statement.executeQuery("SELECT * FROM \"%s\"".formatted(table))) {
          while (row.next()) {
            for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
              Object value = row.getObject(i);
              values.add(
                  table
                      + ": "
                      + (value instanceof byte[] bytes
                          ? new String(bytes, StandardCharsets.UTF_8)
                          : value));
            }
          }
        }
      }
    }
    return values;
  }

  @Override
  default Optional<String> difference(Setup setup, String collection, List<BsonDocument> expected)
      throws SQLException {
    if (setup.has(Setup.Feature.NO_COLUMNS)) {
      return Optional.empty();
    }
    try (Connection connection = connect()) {
      return Columns.difference(connection, setup, collection, expected);
    }
  }
}
