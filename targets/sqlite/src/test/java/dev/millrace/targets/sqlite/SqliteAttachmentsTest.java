package dev.millrace.targets.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SqliteAttachmentsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"users", "main.users", "\"main\".users", "[MAIN] .Users", "main.\"users\""})
  void findsAViewHoweverItNamesTheTable(String reference) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE TABLE users (id TEXT)");
      sql.execute("CREATE TABLE \"domain.users\" (id TEXT)");
      sql.execute("CREATE VIEW report AS SELECT id FROM " + reference);
      sql.execute("CREATE VIEW unrelated AS SELECT id FROM \"domain.users\"");

      assertThat(SqliteAttachments.of(connection, "users", List.of()))
          .containsExactly("view report");
    }
  }
}
