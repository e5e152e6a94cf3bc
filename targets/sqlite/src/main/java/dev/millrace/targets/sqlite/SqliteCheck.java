package dev.millrace.targets.sqlite;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.sql.SqlTrial;
import dev.millrace.targets.Trial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tries the writes of a start and rolls them back. Uses a temporary file if the target has none
 * yet.
 */
final class SqliteCheck {
  private SqliteCheck() {}

  /** Returns the problems, and the columns that the tables would get. */
  static List<Finding> run(SqliteTarget config, Trial trial) {
    SqlTrial writes = new SqlTrial(config.tables(), CanonicalKey::of, trial);
    List<Finding> faults =
        trial.run(use -> {
          Path scratch = Files.exists(config.file()) ? null : scratch(config.file());
          try (SqliteFile file = SqliteFile.open(scratch == null ? config.file() : scratch)) {
            writes.run(file, it -> true, use);
          } finally {
            remove(scratch);
          }
        });
    return Stream.concat(faults.stream(), writes.findings().stream()).toList();
  }

  private static Path scratch(Path file) {
    try {
      Path folder = file.toAbsolutePath().getParent();
      return Files.createTempFile(folder, ".millrace-check-", ".db");
    } catch (IOException e) {
      throw Failure.fatal(
          "MR-SQLITE-OPEN",
          "cannot create a file beside %s: %s".formatted(file, e.getMessage()),
          e);
    }
  }

  private static void remove(@Nullable Path scratch) {
    if (scratch != null) {
      for (String suffix : List.of("", "-journal", "-wal", "-shm")) {
        scratch.resolveSibling(scratch.getFileName() + suffix).toFile().delete();
      }
    }
  }
}
