package dev.millrace.targets.sqlite;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.LostRecordCases;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

class SqliteLostRecordsTest extends LostRecordCases {
  @TempDir Path folder;

  @Override
  protected FreshDatabase place() {
    return new SqliteFolder(folder);
  }
}
