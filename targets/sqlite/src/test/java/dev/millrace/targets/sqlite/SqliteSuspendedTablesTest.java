package dev.millrace.targets.sqlite;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.SuspendedTableCases;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

class SqliteSuspendedTablesTest extends SuspendedTableCases {
  @TempDir Path folder;

  @Override
  protected FreshDatabase place() {
    return new SqliteFolder(folder);
  }
}
