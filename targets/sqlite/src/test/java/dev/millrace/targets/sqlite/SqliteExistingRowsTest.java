package dev.millrace.targets.sqlite;

import dev.millrace.sql.ExistingRowsCases;
import dev.millrace.sql.FreshDatabase;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

class SqliteExistingRowsTest extends ExistingRowsCases {
  @TempDir Path folder;

  @Override
  protected FreshDatabase place() {
    return new SqliteFolder(folder);
  }
}
