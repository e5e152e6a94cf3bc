package dev.millrace.sql.state;

import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.table.RowKey;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Records the rows that a repeated snapshot has found unchanged. Unchanged rows are not written, so
 * their versions stay older than the snapshot, and the sweep would delete them. To prevent that,
 * each gets a note: a row in {@code millrace_unchanged_rows} with its new version. {@code
 * millrace_sweeps} lists the collections with such notes.
 *
 * <p>While a sweep depends on notes, the format version in {@code millrace_state} is raised, so
 * that older versions of Millrace, which ignore notes, refuse to start.
 *
 * <p>Every method works inside the open transaction.
 */
public final class UnchangedRows {
  static final String SWEEPS = "millrace_sweeps";
  static final String SWEEP_COLUMNS =
      "collection_key BIGINT NOT NULL PRIMARY KEY, pipeline TEXT NOT NULL, swept_version TEXT";
  static final String NOTES = "millrace_unchanged_rows";

  /** The id of an extra note. If it is missing, another program has emptied the table of notes. */
  private static final String SENTINEL = "";

  private static final String REPLACING =
      " ON CONFLICT (collection_key, id) DO UPDATE SET version = excluded.version";

  private final Dialect dialect;
  private final Connection connection;
  private final String pipeline;
  private final StateTable state;
  private final OwnTable sweeps;
  private final OwnTable notes;

  /** Whether a snapshot has ended since the state's format was last lowered. */
  private boolean mayLowerFormat;

  /** The information from which a sweep can tell which rows the snapshot has found. */
  public enum Evidence {
    /** The snapshot has skipped no row, so the versions of the rows are enough. */
    VERSIONS,
    VERSIONS_AND_NOTES,
    /** Another program has deleted the notes. */
    LOST,
    /**
     * Neither table mentions the snapshot, although the pipeline has written notes. Either this
     * snapshot needed none, or another program has emptied both tables.
     */
    UNKNOWN,
    /** The same sweep has already run, and has deleted the notes. */
    USED
  }

  public UnchangedRows(Dialect dialect, Connection connection, String pipeline) {
    this.dialect = dialect;
    this.connection = connection;
    this.pipeline = pipeline;
    this.state = new StateTable(dialect, pipeline);
    this.sweeps = new OwnTable(dialect, connection, SWEEPS);
    this.notes = new OwnTable(dialect, connection, NOTES);
  }

  private void create() throws SQLException {
    sweeps.createLate(SWEEP_COLUMNS);
    notes.createLate(noteColumns(dialect));
  }

  static String noteColumns(Dialect dialect) {
    return "collection_key BIGINT NOT NULL, id %s NOT NULL, %s, PRIMARY KEY (collection_key, id)"
        .formatted(dialect.dml().bytewise("TEXT"), dialect.ddl().versionColumn());
  }

  /**
   * Identifies the collection by a hash, which keeps each note small. It hashes the collection's
   * name, because the table's name can change during the snapshot.
   */
  private long key(Namespace collection) {
    return HexFormat.fromHexDigitsToLong(RowKey.sha256(pipeline + "\0" + collection), 0, 15);
  }

  private String of(Namespace collection) {
    return "collection_key = " + key(collection);
  }

  /** Records the start of a snapshot that may skip unchanged rows. */
  public void begin(Namespace collection) throws SQLException {
    create();
    sweeps.enqueue(
        "INSERT INTO %s VALUES (?, ?, NULL) ON CONFLICT (collection_key) DO UPDATE SET swept_version = NULL",
        key(collection), pipeline);
    add(collection, "", List.of(SENTINEL));
    state.raiseFormat(connection);
  }

  /** Whether a snapshot of the collection is between {@link #begin} and its sweep. */
  public boolean isSweepDue(Namespace collection) throws SQLException {
    return sweptVersion(collection).filter(String::isEmpty).isPresent();
  }

  /** Returns the version of the collection's sweep, or the empty text if the sweep is still due. */
  private Optional<String> sweptVersion(Namespace collection) throws SQLException {
    if (!sweeps.exists()) {
      return Optional.empty();
    }
    return sweeps
        .texts("SELECT coalesce(swept_version, '') FROM %s WHERE " + of(collection))
        .stream()
        .findFirst();
  }

  /** Records that these rows equalled their documents at this version. */
  public void add(Namespace collection, String version, Collection<String> ids)
      throws SQLException {
    ManyIds.insert(
        connection,
        values ->
            "INSERT INTO %s SELECT DISTINCT %s, column1, ? FROM (%s) AS ids WHERE TRUE%s"
                .formatted(notes.quoted(), key(collection), values, REPLACING),
        ids,
        version);
  }

  public Evidence evidence(Namespace collection, String version) throws SQLException {
    mayLowerFormat = true;
    if (notes.exists() && lockSentinel(collection)) {
      return Evidence.VERSIONS_AND_NOTES;
    }
    Optional<String> swept = sweptVersion(collection);
    if (swept.filter(String::isEmpty).isPresent()) {
      return Evidence.LOST;
    }
    if (swept.filter(version::equals).isPresent()) {
      return Evidence.USED;
    }
    return state.isFormatRaised(connection) ? Evidence.UNKNOWN : Evidence.VERSIONS;
  }

  /**
   * Locks the collection's {@code SENTINEL} note, and returns false if that note is missing. The
   * lock keeps other programs from emptying the table of notes during the sweep.
   */
  private boolean lockSentinel(Namespace collection) throws SQLException {
    return notes.any(
        "SELECT 1 FROM %s WHERE "
            + of(collection)
            + " AND id = ? "
            + dialect.locks().forUpdateClause(),
        SENTINEL);
  }

  /** An expression for the noted version of a table's row. It is the empty text without a note. */
  public String notedVersion(Namespace collection, String table) {
    return "coalesce((SELECT version FROM %s AS millrace_note WHERE %s AND millrace_note.id = %s), '')"
        .formatted(
            notes.quoted(), of(collection), dialect.dml().bytewise(dialect.quoted(table) + ".id"));
  }

  /** Deletes the notes after their sweep. */
  public void swept(Namespace collection, String version) throws SQLException {
    create();
    sweeps.enqueue("UPDATE %s SET swept_version = ? WHERE " + of(collection), version);
    deleteNotes(collection);
  }

  /** Deletes everything about a snapshot that will have no sweep. */
  public void discard(Namespace collection) throws SQLException {
    if (sweptVersion(collection).isPresent()) {
      sweeps.enqueue("DELETE FROM %s WHERE " + of(collection));
      deleteNotes(collection);
    }
  }

  private void deleteNotes(Namespace collection) throws SQLException {
    if (notes.exists()) {
      new KeyRanges(connection, dialect, notes.name()).within(of(collection)).deleteAll();
    }
    mayLowerFormat = true;
  }

  /**
   * Restores the state's usual format once no sweep is due. Call it at the end of each batch. It
   * asks the checkpoint too, because a user may have emptied {@code millrace_sweeps}.
   */
  public void lowerFormatIfDone(CopyState snapshots) throws SQLException {
    if (mayLowerFormat
        && snapshots.collections().values().stream()
            .noneMatch(it -> it.isPending() && it.replaces())) {
      mayLowerFormat = false;
      state.lowerFormat(
          connection,
          !sweeps.exists()
              ? "TRUE"
              : "NOT EXISTS (SELECT 1 FROM %s WHERE pipeline = %s AND swept_version IS NULL)"
                  .formatted(sweeps.quoted(), dialect.dml().literal(pipeline)));
    }
  }
}
