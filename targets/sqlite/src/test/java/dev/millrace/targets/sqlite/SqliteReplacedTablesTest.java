package dev.millrace.targets.sqlite;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.ReplacedTableCases;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.io.TempDir;

class SqliteReplacedTablesTest extends ReplacedTableCases {
  @TempDir Path folder;

  @Override
  protected FreshDatabase place() {
    return new SqliteFolder(folder);
  }

  @Override
  protected void restore(String table) {
    String definition =
        lines("SELECT sql FROM sqlite_schema WHERE name = '%s'".formatted(table)).getFirst();
    String script =
        "CREATE TEMP TABLE dump AS SELECT * FROM %1$s; DROP TABLE %1$s; %2$s; INSERT INTO %1$s SELECT * FROM dump; DROP TABLE dump"
            .formatted(table, definition);
    try (Connection connection = place().connect();
        Statement statement = connection.createStatement()) {
      statement.executeUpdate(script);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  protected void vacuum() {
    execute("VACUUM");
  }
}
