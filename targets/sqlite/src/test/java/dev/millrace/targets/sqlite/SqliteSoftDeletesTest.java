package dev.millrace.targets.sqlite;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.SoftDeletesCases;
import dev.millrace.testing.GuardsData;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

@GuardsData
class SqliteSoftDeletesTest extends SoftDeletesCases {
  @TempDir Path folder;

  @Override
  protected FreshDatabase place() {
    return new SqliteFolder(folder);
  }
}
