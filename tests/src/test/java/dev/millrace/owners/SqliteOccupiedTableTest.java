package dev.millrace.owners;

import dev.millrace.testing.Patience;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

class SqliteOccupiedTableTest extends SqlOccupiedTableCases {
  @Override
  String sink() {
    return "type: sqlite, file: '%s'".formatted(folder.resolve("shop.db"));
  }

  @Override
  Connection connect() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:sqlite:%s?busy_timeout=%d"
            .formatted(folder.resolve("shop.db"), Patience.LIMIT.toMillis()));
  }
}
