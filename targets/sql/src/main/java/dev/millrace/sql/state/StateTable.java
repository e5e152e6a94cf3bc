package dev.millrace.sql.state;

import dev.millrace.checkpoint.CheckpointStore.Holder;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.internal.BatchChain;
import dev.millrace.checkpoint.internal.Continuity;
import dev.millrace.checkpoint.internal.StoredHolder;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Format;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.writer.columns.Layout;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A pipeline's row in {@code millrace_state}: its term, its checkpoint, and the instance that runs
 * it. The table is in a separate database, or in the target, where each batch updates it.
 *
 * <p>Every method works inside the open transaction.
 *
 * <p>Only the instance with the stored term may write.
 *
 * <p>The column {@code format} holds the <em>format version</em> of the stored data. A release of
 * Millrace refuses to start if that number is higher than its own {@code NEWEST_FORMAT}.
 */
public final class StateTable {
  static final String NAME = "millrace_state";
  private static final String LAYOUT_COLUMN = "columns";

  /**
   * The format version while a snapshot does not rewrite unchanged rows, and only lists them in
   * {@link UnchangedRows}. The entries of that list are called <em>notes</em>. This version keeps
   * older releases, which ignore the notes, from starting: see {@code raiseFormat}.
   */
  public static final int FORMAT_WITH_NOTES = 3;

  /**
   * The number that is added to the format version if the tables have {@code document: rest}, where
   * the column {@code document} omits the values of other columns. Older versions of Millrace would
   * mistake that for the whole document, and the higher version makes them refuse to start.
   */
  private static final int ADDED_FOR_REST = 2;

  private static final int HIGHEST_WITHOUT_RETYPE = FORMAT_WITH_NOTES + ADDED_FOR_REST;

  /**
   * The number that is added to the format version while a retype is unfinished. Older versions
   * would leave its second column in the table, with values that nothing updates or removes.
   */
  private static final int ADDED_FOR_RETYPE = 4;

  public static final int NEWEST_FORMAT = HIGHEST_WITHOUT_RETYPE + ADDED_FOR_RETYPE;

  /** As {@code REST_OFFSET_SQL}, for {@code ADDED_FOR_RETYPE}. */
  private static final String RETYPE_OFFSET_SQL =
      "CASE WHEN format > %s THEN %s ELSE 0 END"
          .formatted(HIGHEST_WITHOUT_RETYPE, ADDED_FOR_RETYPE);

  /**
   * An SQL expression that gives {@code ADDED_FOR_REST} if the stored format version includes it,
   * and otherwise 0.
   */
  private static final String REST_OFFSET_SQL =
      "CASE WHEN format - %s > %s THEN %s ELSE 0 END"
          .formatted(RETYPE_OFFSET_SQL, FORMAT_WITH_NOTES, ADDED_FOR_REST);

  private static final String OFFSETS_SQL = REST_OFFSET_SQL + " + " + RETYPE_OFFSET_SQL;

  private final Dialect dialect;
  private final String pipeline;

  /** Stores a large checkpoint in several rows of {@code millrace_state_parts}. */
  private final StateParts parts;

  public StateTable(Dialect dialect, String pipeline) {
    this.dialect = dialect;
    this.pipeline = pipeline;
    this.parts = new StateParts(dialect, pipeline);
  }

  private String table() {
    return dialect.quoted(NAME);
  }

  private OwnTable tableIn(Connection connection) {
    return new OwnTable(dialect, connection, NAME);
  }

  /** Creates the table. No other process can take over a pipeline until this transaction ends. */
  public void create(Connection connection) throws SQLException {
    dialect.locks().lockSetup(connection);
    dialect.ddl().claimPlaceOfRecords(connection);
    tableIn(connection)
        .create(
            """
            pipeline TEXT NOT NULL PRIMARY KEY,
            term BIGINT NOT NULL,
            checkpoint TEXT,
            owner_instance TEXT,
            owner_address TEXT,
            format INTEGER NOT NULL,
            columns TEXT
            """);
  }

  /**
   * Reads the pipeline's row; empty if the row or the table does not exist.
   *
   * @throws MillraceException {@code Fatal} if a newer Millrace wrote it
   */
  public Optional<Stored> read(Connection connection) throws SQLException {
    return read(connection, "", text -> parts.read(connection, table(), text));
  }

  /**
   * Reads the pipeline's row without the checkpoint's progress for each collection, which can be
   * large.
   *
   * @param toWrite whether to lock the row until this transaction ends
   */
  public Optional<Stored> readHead(Connection connection, boolean toWrite) throws SQLException {
    return read(connection, toWrite ? dialect.locks().forUpdateClause() : "", StateParts::headIn);
  }

  /** The names of all pipelines that have a row here. */
  List<String> pipelines(Connection connection) throws SQLException {
    return tableIn(connection).exists()
        ? tableIn(connection).texts("SELECT pipeline FROM %s")
        : List.of();
  }

  /** Whether the stored term equals this one. Does not read the checkpoint, which can be large. */
  public boolean hasTerm(Connection connection, Term term) throws SQLException {
    return tableIn(connection)
        .any("SELECT 1 FROM %s WHERE pipeline = ? AND term = ?", pipeline, term.number());
  }

  /** Like {@link #read}, and locks the row until this transaction ends. */
  public Optional<Stored> readToWrite(Connection connection) throws SQLException {
    return read(
        connection,
        dialect.locks().forUpdateClause(),
        text -> parts.read(connection, table(), text));
  }

  /** Converts the column {@code checkpoint}. */
  private interface CheckpointReader {
    Checkpoint read(String text) throws SQLException;
  }

  private Optional<Stored> read(Connection connection, String clause, CheckpointReader reader)
      throws SQLException {
    if (!tableIn(connection).exists()) {
      return Optional.empty();
    }
    String sql =
        "SELECT term, checkpoint, owner_instance, owner_address, format FROM %s WHERE pipeline = ? ";
    try (PreparedStatement select =
        connection.prepareStatement(tableIn(connection).sql(sql + clause))) {
      select.setString(1, pipeline);
      try (ResultSet row = select.executeQuery()) {
        return row.next() ? Optional.of(stored(row, reader)) : Optional.empty();
      }
    }
  }

  /**
   * Fails if a newer release of Millrace wrote the state. The format version in this row applies to
   * all of the pipeline's tables.
   */
  public void requireKnownFormat(Connection connection) throws SQLException {
    if (tableIn(connection).exists()) {
      List<Integer> formats = new ArrayList<>();
      tableIn(connection)
          .select(
              "SELECT format FROM %s WHERE pipeline = ?",
              row -> formats.add(row.getInt(1)), pipeline);
      formats.forEach(it -> Format.demand("the tables of pipeline " + pipeline, it, NEWEST_FORMAT));
    }
  }

  private Stored stored(ResultSet row, CheckpointReader reader) throws SQLException {
    Format.demand("the state of pipeline " + pipeline, row.getInt("format"), NEWEST_FORMAT);
    String text = row.getString("checkpoint");
    String instance = row.getString("owner_instance");
    String address = row.getString("owner_address");
    return new Stored(
        new Term(row.getLong("term")),
        text == null ? Optional.empty() : Optional.of(reader.read(text)),
        instance == null
            ? Optional.empty()
            : Optional.of(new StoredHolder(instance, address == null ? "" : address).parse()));
  }

  /**
   * Returns the stored layout, which shows whether the tables have columns for fields. Older
   * releases stored no layout. That means {@code DOCUMENTS}: the tables hold only whole documents.
   */
  public Layout layout(Connection connection) throws SQLException {
    if (!tableIn(connection).exists() || !tableIn(connection).hasColumn(LAYOUT_COLUMN)) {
      return Layout.DOCUMENTS;
    }
    List<String> words =
        Queries.texts(
            connection,
            "SELECT columns FROM %s WHERE pipeline = ?".formatted(dialect.quoted(NAME)),
            pipeline);
    return Layout.of(words.isEmpty() ? null : words.getFirst());
  }

  /**
   * Stores the layout, and includes {@code ADDED_FOR_REST} in the format version only if the layout
   * has {@code document: rest}.
   */
  public void setLayout(Connection connection, Layout layout) throws SQLException {
    tableIn(connection).addMissingColumns(List.of(LAYOUT_COLUMN + " TEXT"));
    tableIn(connection)
        .update(
            "UPDATE %s SET columns = ?, format = format - "
                + REST_OFFSET_SQL
                + " + ? WHERE pipeline = ?",
            layout.word(),
            layout.hasRest() ? ADDED_FOR_REST : 0,
            pipeline);
  }

  /** Includes {@code ADDED_FOR_RETYPE} in the format version, or removes it. */
  void setRetyping(Connection connection, boolean isRetyping) throws SQLException {
    Queries.enqueue(
        connection,
        "UPDATE %1$s SET format = format - %2$s + %3$s WHERE pipeline = ? AND %2$s <> %3$s"
            .formatted(table(), RETYPE_OFFSET_SQL, isRetyping ? ADDED_FOR_RETYPE : 0),
        pipeline);
  }

  /** Stores this term without comparing it with the stored one. */
  public void setTerm(Connection connection, Term term) throws SQLException {
    tableIn(connection)
        .update(
            """
            INSERT INTO %s AS held (pipeline, term, format) VALUES (?, ?, ?)
            ON CONFLICT (pipeline) DO UPDATE SET term = excluded.term,
              format = CASE WHEN held.format > excluded.format THEN held.format ELSE excluded.format END
            """,
            pipeline, term.number(), Checkpoint.FORMAT);
  }

  public String pipeline() {
    return pipeline;
  }

  /**
   * Records that a snapshot may skip unchanged rows. Older versions of Millrace, which would delete
   * these rows as outdated at the end of the snapshot, then refuse to start.
   */
  void raiseFormat(Connection connection) throws SQLException {
    setFormat(connection, FORMAT_WITH_NOTES, "TRUE");
  }

  /** Undoes {@link #raiseFormat} if the SQL condition holds. */
  void lowerFormat(Connection connection, String condition) throws SQLException {
    setFormat(connection, Checkpoint.FORMAT, condition);
  }

  boolean isFormatRaised(Connection connection) throws SQLException {
    return tableIn(connection)
        .any(
            "SELECT 1 FROM %s WHERE pipeline = ? AND format = "
                + FORMAT_WITH_NOTES
                + " + "
                + OFFSETS_SQL,
            pipeline);
  }

  private void setFormat(Connection connection, int format, String condition) throws SQLException {
    Queries.enqueue(
        connection,
        "UPDATE %1$s SET format = %2$s WHERE pipeline = ? AND format <> %2$s AND %3$s"
            .formatted(table(), format + " + " + OFFSETS_SQL, condition),
        pipeline);
  }

  /** Records the instance that runs the pipeline. Does nothing if the stored term differs. */
  public void setHolder(Connection connection, Term term, Optional<Holder> holder)
      throws SQLException {
    Optional<StoredHolder> owner = holder.map(StoredHolder::of);
    tableIn(connection)
        .update(
            "UPDATE %s SET owner_instance = ?, owner_address = ? WHERE pipeline = ? AND term = ?",
            owner.map(StoredHolder::instance).orElse(null),
            owner.map(StoredHolder::address).orElse(null),
            pipeline,
            term.number());
  }

  /**
   * Stores a batch's checkpoint, but only if the stored row has the same term and the previous
   * batch's mark. Each batch has its own {@linkplain dev.millrace.table.DataMark mark}, so a
   * different stored mark shows that the database has lost commits.
   *
   * @param link the new checkpoint, and the previous batch's mark. If that mark is empty, only the
   *     term is checked
   * @param database the database's name, for messages
   * @throws MillraceException {@code Fenced} after a takeover; {@code Transient} if the database
   *     has lost commits
   */
  public void save(Connection connection, BatchChain.Link link, String database)
      throws SQLException {
    Checkpoint checkpoint = link.checkpoint();
    Term term = checkpoint.term();
    String sql =
        "UPDATE %s SET checkpoint = ? WHERE pipeline = ? AND term = ? AND COALESCE(checkpoint, '') LIKE ?"
            .formatted(table());
    // The LIKE cannot match by accident: a mark is a random UUID and a number, so it contains no
    // wildcard and equals no other string in the JSON.
    String pattern = link.previousMark().isEmpty() ? "%" : "%\"" + link.previousMark() + "\"%";
    // link.base() is an earlier checkpoint, whose stored parts need not be written again.
    String json = dialect.storable(parts.textOf(connection, link.base(), checkpoint));
    if (!StatementQueue.of(connection)
        .addUpdateOfRow(sql, json, pipeline, term.number(), pattern)) {
      boolean hasLostCommits =
          readHead(connection, false).filter(it -> it.term().compareTo(term) <= 0).isPresent();
      throw hasLostCommits ? Continuity.broken(database) : fencingError(term);
    }
    parts.write(connection, link.base(), checkpoint);
  }

  /**
   * Deletes the checkpoint, and locks the row until this transaction ends.
   *
   * @throws MillraceException {@code Fenced} if the stored term differs
   */
  public void deleteCheckpoint(Connection connection, Term term) throws SQLException {
    if (readHead(connection, true).filter(it -> it.term().equals(term)).isEmpty()) {
      throw fencingError(term);
    }
    tableIn(connection).update("UPDATE %s SET checkpoint = NULL WHERE pipeline = ?", pipeline);
    OwnTable ofParts = new OwnTable(dialect, connection, StateParts.NAME);
    if (ofParts.exists()) {
      ofParts.update("DELETE FROM %s WHERE pipeline = ?", pipeline);
    }
  }

  /** Returns the fencing error: a newer leader has taken over the pipeline. */
  public MillraceException fencingError(Term term) {
    return fencingError(term, Term.NONE);
  }

  /**
   * Returns the fencing error for a caller that knows the new leader's term.
   *
   * @param by the newer term
   */
  public MillraceException fencingError(Term term, Term by) {
    return Failure.fenced(
        "another instance has taken over pipeline %s, so the database rejects the writes of this one (term %s)"
            .formatted(pipeline, term),
        by);
  }
}
