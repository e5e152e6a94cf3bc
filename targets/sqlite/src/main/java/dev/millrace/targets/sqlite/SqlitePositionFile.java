package dev.millrace.targets.sqlite;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.sql.SqlCheckpointStore;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.PositionFile;
import dev.millrace.targets.Trial;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Stores checkpoints in a SQLite file. Terms fence only the instances that share this file. */
public final class SqlitePositionFile implements PositionFile {
  @Override
  public CheckpointStore open(Path file, String pipeline) {
    return new SqlCheckpointStore(new Place(file, pipeline, false), pipeline);
  }

  /** Opens the store in the file that the pipeline's sink writes to. */
  static CheckpointStore inTarget(Path file, String pipeline) {
    return new SqlCheckpointStore(new Place(file, pipeline, true), pipeline);
  }

  @Override
  public List<Finding> check(Path file, Trial trial) {
    // Leave out the checkpoint. It identifies the data in the pipeline's target, and the check
    // below treats this file as the target, so it would reject the file for lacking that data.
    Optional<CheckpointStore.Stored> termOnly =
        trial
            .stored()
            .map(it -> new CheckpointStore.Stored(it.term(), Optional.empty(), it.holder()));
    return SqliteCheck.run(
        new SqliteTarget(file, TableOptions.USUAL),
        new Trial(trial.pipeline(), termOnly, trial.documents()));
  }

  private record Place(Path file, String pipeline, boolean isTarget)
      implements SqlCheckpointStore.Place {
    @Override
    public Dialect dialect() {
      return SqliteDialect.INSTANCE;
    }

    @Override
    public boolean exists() {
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
