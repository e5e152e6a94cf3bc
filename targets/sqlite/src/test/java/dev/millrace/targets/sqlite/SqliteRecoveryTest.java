package dev.millrace.targets.sqlite;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.RecoveryCases;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

class SqliteRecoveryTest extends RecoveryCases {
  @TempDir Path folder;

  @Override
  protected FreshDatabase place() {
    return new SqliteFolder(folder);
  }

  @Override
  protected void breakTable(String table) {
    reading()
        .execute(
            "CREATE TRIGGER fail_%1$s BEFORE INSERT ON %1$s WHEN new.document ->> 'value' = 'bad' BEGIN SELECT json('{' || new.id); END"
                .formatted(table));
  }

  @Override
  protected void repairTable(String table) {
    reading().execute("DROP TRIGGER fail_" + table);
  }
}
