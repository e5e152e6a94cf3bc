package dev.millrace.targets.sqlite;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.NoDeadLetters;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.sink.Sink;
import dev.millrace.sql.Database;
import dev.millrace.sql.Dialect;
import dev.millrace.sql.ExistingRows;
import dev.millrace.sql.SqlCheckpointStore;
import dev.millrace.sql.SqlDeadLetterStore;
import dev.millrace.sql.SqlSink;
import dev.millrace.sql.SqlTableView;
import dev.millrace.sql.SqlTrial;
import dev.millrace.table.TableView;
import dev.millrace.targets.Trial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A SQLite file: as a sink, and as a place for checkpoints alone. */
public final class SqliteSink {
  private SqliteSink() {}

  /**
   * Opens the file.
   *
   * @param pipeline the name of its row in {@code millrace_state}
   * @throws MillraceException {@code Fatal} when it cannot be opened
   */
  public static Sink open(SqliteTarget config, String pipeline) {
    return new SqlSink(
        SharedFile.openForSink(config.file(), pipeline),
        config.tables(),
        CanonicalKey::of,
        pipeline);
  }

  /**
   * Writes what a start would write, and undoes it; where there is no file yet, in another one
   * beside it, which is removed.
   *
   * @return what is wrong, and the columns that tables would get
   */
  public static List<Finding> check(SqliteTarget config, Trial trial) {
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

  /**
   * The pipeline's dead letters in the file, which is not made.
   *
   * @throws MillraceException {@code Fatal} when it cannot be opened
   */
  public static DeadLetterStore letters(SqliteTarget config, String pipeline) {
    return Files.exists(config.file())
        ? new SqlDeadLetterStore(SqliteFile.open(config.file()), pipeline)
        : new NoDeadLetters();
  }

  /**
   * Opens the file to look at what is there.
   *
   * @throws MillraceException {@code Fatal} when there is none, or it cannot be opened
   */
  public static TableView view(SqliteTarget config, String pipeline) {
    return new SqlTableView(
        SqliteFile.openToRead(config.file()), config.tables(), CanonicalKey::of, pipeline);
  }

  /**
   * Warns of rows that the pipeline would delete at its first start.
   *
   * @throws MillraceException {@code Fatal} when the file cannot be opened
   */
  public static Optional<Finding> existingRows(SqliteTarget config, String pipeline) {
    if (!Files.exists(config.file())) {
      return Optional.empty();
    }
    try (SqliteFile file = SqliteFile.openToRead(config.file())) {
      return ExistingRows.look(file, config.tables(), pipeline);
    }
  }

  /** Only instances that share the file see each other's terms: on one machine, not across. */
  public static CheckpointStore store(Path file, String pipeline) {
    return new SqlCheckpointStore(new Place(file, pipeline), pipeline);
  }

  private record Place(Path file, String pipeline) implements SqlCheckpointStore.Place {
    @Override
    public Dialect dialect() {
      return SqliteDialect.INSTANCE;
    }

    @Override
    public boolean isThere() {
      return Files.exists(file);
    }

    @Override
    public Database open() {
      return new SharedFile(file, pipeline);
    }

    @Override
    public MillraceException closed() {
      return SqliteFile.closed(file, null);
    }
  }
}
