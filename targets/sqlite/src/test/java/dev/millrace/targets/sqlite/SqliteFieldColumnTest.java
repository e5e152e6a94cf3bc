package dev.millrace.targets.sqlite;

import dev.millrace.sql.FieldColumnCases;
import dev.millrace.sql.FreshDatabase;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

class SqliteFieldColumnTest extends FieldColumnCases {
  @TempDir Path folder;

  @Override
  protected FreshDatabase place() {
    return new SqliteFolder(folder);
  }

  @Override
  protected String yesterday() {
    return "datetime('now', '-1 day')";
  }
}
