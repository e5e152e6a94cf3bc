package dev.millrace.targets.sqlite;

import dev.millrace.model.Finding;
import dev.millrace.sql.ExistingRowsCases;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.table.TableOptions;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;

class SqliteExistingRowsTest extends ExistingRowsCases {
  @TempDir Path folder;

  @Override
  protected FreshDatabase place() {
    return new SqliteFolder(folder);
  }

  @Override
  protected Optional<Finding> found(String pipeline) {
    return new SqliteTarget(folder.resolve("sink.db"), TableOptions.USUAL).existingRows(pipeline);
  }
}
