package dev.millrace.sql.state;

import dev.millrace.checkpoint.internal.CheckpointDelta;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;

/**
 * The parts of a large checkpoint, one in each row of {@code millrace_state_parts}. The pipeline's
 * row in the {@link StateTable} then has only the checkpoint's {@linkplain CheckpointDelta head},
 * and that row's lock covers these rows too.
 */
final class StateParts {
  static final String NAME = "millrace_state_parts";
  static final String COLUMNS =
      "pipeline TEXT NOT NULL, name TEXT NOT NULL, part TEXT NOT NULL, PRIMARY KEY (pipeline, name)";
  private static final int ROWS_PER_STATEMENT = 1_000;

  private final Dialect dialect;
  private final String pipeline;

  /** Whether the table could not be created. Checkpoints are then stored whole, which is slower. */
  private boolean isRefused;

  StateParts(Dialect dialect, String pipeline) {
    this.dialect = dialect;
    this.pipeline = pipeline;
  }

  private String table() {
    return dialect.quoted(NAME);
  }

  /**
   * Returns the text for {@code millrace_state}: the whole checkpoint, or only the head of a large
   * one. Creates the table for the first large one.
   */
  String textOf(Connection connection, Optional<Checkpoint> base, Checkpoint next)
      throws SQLException {
    if (isSplit(next)
        && base.filter(this::isSplit).isEmpty()
        && !dialect.metadata().exists(connection, NAME)) {
      OwnTable table = new OwnTable(dialect, connection, NAME);
      String sql = table.createSql(COLUMNS);
      StatementQueue.of(connection)
          .alone(() ->
              isRefused =
                  new ExclusiveStatements(dialect, connection)
                      .attempt(NAME, List.of(sql))
                      .isPresent());
      if (!isRefused) {
        table.closeToAnonymous();
      }
    }
    return isSplit(next)
        ? new CheckpointDelta(CheckpointDelta.headOf(next), new BsonDocument()).toJson()
        : next.toJson();
  }

  private boolean isSplit(Checkpoint checkpoint) {
    return !isRefused && CheckpointDelta.isLarge(checkpoint);
  }

  static Checkpoint headIn(String text) {
    return CheckpointDelta.inJson(text)
        .map(CheckpointDelta::head)
        .orElseGet(() -> CheckpointDelta.headOf(Checkpoint.ofJson(text)));
  }

  /**
   * Returns the whole checkpoint for the text in {@code millrace_state}. The result is a later
   * checkpoint if a batch has committed meanwhile.
   */
  Checkpoint read(Connection connection, String stateTable, String text) throws SQLException {
    if (CheckpointDelta.inJson(text).isEmpty()) {
      return Checkpoint.ofJson(text);
    }
    // Read the head and the parts in one statement, because a batch may commit between two.
    List<String> texts =
        Queries.texts(
            connection,
            "SELECT checkpoint, 0 FROM %s WHERE pipeline = ? UNION ALL SELECT part, 1 FROM %s WHERE pipeline = ? ORDER BY 2"
                .formatted(stateTable, table()),
            pipeline,
            pipeline);
    String head = texts.isEmpty() ? text : texts.removeFirst();
    return CheckpointDelta.inJson(head)
        .map(it -> whole(it.withPartsOfJson(texts)))
        .orElseGet(() -> Checkpoint.ofJson(head));
  }

  private Checkpoint whole(CheckpointDelta all) {
    if (!all.parts().containsKey(CheckpointDelta.SCOPE)) {
      throw Failure.fatal(
          "MR-STATE-UNREADABLE",
          "Millrace cannot read the stored checkpoint: table %s lacks the rows of pipeline %s. Restore it together with %s"
              .formatted(dialect.shown(NAME), pipeline, dialect.shown(StateTable.NAME)));
    }
    return all.applyTo(all.head());
  }

  /**
   * Stores the parts of a large checkpoint that have changed.
   *
   * @param base the previously stored checkpoint; if empty, all parts are written
   */
  void write(Connection connection, Optional<Checkpoint> base, Checkpoint next)
      throws SQLException {
    boolean hadParts = base.filter(this::isSplit).isPresent();
    boolean hasParts = isSplit(next);
    if (hadParts != hasParts) {
      Queries.enqueue(connection, "DELETE FROM %s WHERE pipeline = ?".formatted(table()), pipeline);
    }
    if (hasParts) {
      write(
          connection,
          hadParts ? CheckpointDelta.between(base.orElseThrow(), next) : CheckpointDelta.all(next));
    }
  }

  private void write(Connection connection, CheckpointDelta delta) throws SQLException {
    List<List<String>> rows = new ArrayList<>();
    for (String name : delta.parts().keySet()) {
      String key = dialect.storable(name);
      if (delta.parts().isNull(name)) {
        Queries.enqueue(
            connection,
            "DELETE FROM %s WHERE pipeline = ? AND name = ?".formatted(table()),
            pipeline,
            key);
      } else {
        rows.add(List.of(pipeline, key, dialect.storable(delta.partToJson(name))));
      }
    }
    for (int from = 0; from < rows.size(); from += ROWS_PER_STATEMENT) {
      List<List<String>> some =
          rows.subList(from, Math.min(rows.size(), from + ROWS_PER_STATEMENT));
      Queries.enqueue(
          connection,
          "INSERT INTO %s (pipeline, name, part) VALUES %s ON CONFLICT (pipeline, name) DO UPDATE SET part = excluded.part"
              .formatted(table(), String.join(", ", Collections.nCopies(some.size(), "(?, ?, ?)"))),
          some.stream().flatMap(List::stream).toArray());
    }
  }
}
