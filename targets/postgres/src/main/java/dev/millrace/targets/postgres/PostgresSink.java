package dev.millrace.targets.postgres;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.RawValue;
import dev.millrace.sink.Sink;
import dev.millrace.sql.Database;
import dev.millrace.sql.Dialect;
import dev.millrace.sql.ExistingRows;
import dev.millrace.sql.SqlCheckpointStore;
import dev.millrace.sql.SqlDeadLetterStore;
import dev.millrace.sql.SqlSink;
import dev.millrace.sql.SqlTableUpgrade;
import dev.millrace.sql.SqlTableView;
import dev.millrace.table.RowKey;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableView;
import java.sql.Connection;
import java.util.Optional;
import java.util.function.Function;

/** A PostgreSQL database, as a sink and as the place of its checkpoint. */
public final class PostgresSink {
  /** An index row takes 2,704 bytes (a third of a page, by the server's documentation). */
  private static final int KEY_BYTES = 2_000;

  private PostgresSink() {}

  /**
   * Connects.
   *
   * @param pipeline the name of its row in {@code millrace_state}
   * @throws MillraceException when that fails
   */
  public static Sink open(PostgresTarget config, String pipeline) {
    PostgresDatabase database = PostgresDatabase.open(config, pipeline);
    return new SqlSink(database, config.tables(), key(database), pipeline);
  }

  /**
   * A connection beside the sink's, for the caller to close.
   *
   * @throws MillraceException when that fails
   */
  public static Connection connect(PostgresTarget config) {
    return PostgresDatabase.connect(PostgresUrl.of(config, "look"));
  }

  /**
   * The pipeline's dead letters in the schema.
   *
   * @throws MillraceException when the server cannot be reached
   */
  public static DeadLetterStore letters(PostgresTarget config, String pipeline) {
    return new SqlDeadLetterStore(PostgresDatabase.open(config, pipeline), pipeline);
  }

  /**
   * Connects to look at what is there.
   *
   * @throws MillraceException when that fails
   */
  public static TableView view(PostgresTarget config, String pipeline) {
    PostgresDatabase database = PostgresDatabase.open(config, pipeline);
    return new SqlTableView(database, config.tables(), key(database), pipeline);
  }

  /**
   * Connects to add columns to tables.
   *
   * @throws MillraceException when that fails
   */
  static TableUpgrade upgrade(PostgresTarget config, String pipeline) {
    return new SqlTableUpgrade(PostgresDatabase.open(config, pipeline), config.tables(), pipeline);
  }

  static Function<RawValue, String> key(PostgresDatabase database) {
    return RowKey.within(KEY_BYTES, database.encoding()::canStore);
  }

  /**
   * Warns of rows that the pipeline would delete at its first start.
   *
   * @throws MillraceException when the server cannot be reached
   */
  public static Optional<Finding> existingRows(PostgresTarget config, String pipeline) {
    try (PostgresDatabase database = PostgresDatabase.open(config, pipeline)) {
      return ExistingRows.look(database, config.tables(), pipeline);
    }
  }

  /** The store over the same row of {@code millrace_state}. */
  public static CheckpointStore store(PostgresTarget config, String pipeline) {
    return new SqlCheckpointStore(new Place(config, pipeline), pipeline);
  }

  private record Place(PostgresTarget config, String pipeline) implements SqlCheckpointStore.Place {
    @Override
    public Dialect dialect() {
      // Asked before there is a connection that could tell.
      return new PostgresDialect(config.schema(), ServerEncoding.ASCII);
    }

    @Override
    public boolean isThere() {
      return true;
    }

    @Override
    public Database open() {
      return PostgresDatabase.open(config, pipeline);
    }

    @Override
    public MillraceException closed() {
      return PostgresDatabase.closed(PostgresUrl.of(config, pipeline).shown(), null);
    }
  }
}
