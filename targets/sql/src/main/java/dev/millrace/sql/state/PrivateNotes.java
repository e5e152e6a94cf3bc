package dev.millrace.sql.state;

import dev.millrace.sql.database.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Which fields were private when the rows of a table were written: the rows of {@code
 * millrace_private_fields}.
 *
 * <p>Every method works inside the transaction that is open.
 */
public final class PrivateNotes {
  static final String NAME = "millrace_private_fields";

  private final Dialect dialect;
  private final OwnTable own;

  /**
   * @param clearUntil for a history, a time: states that ended by then can still have clear values
   *     of these fields. Otherwise empty
   */
  public record Note(List<String> paths, String clearUntil) {
    public static final Note NONE = new Note(List.of(), "");
  }

  public PrivateNotes(Dialect dialect, Connection connection) {
    this.dialect = dialect;
    this.own = new OwnTable(dialect, connection, NAME);
  }

  public void create() throws SQLException {
    own.create(
        "table_name TEXT NOT NULL PRIMARY KEY, paths TEXT NOT NULL, clear_until TEXT NOT NULL");
  }

  /** Empty if the table's private fields are unknown: older versions did not record them. */
  public Optional<Note> of(String table) throws SQLException {
    return own
        .rows(
            "SELECT paths, clear_until FROM %s WHERE table_name = ?",
            row -> new Note(dialect.original(row.get(0)).lines().toList(), row.get(1)), table)
        .stream()
        .findFirst();
  }

  public void set(String table, Note note) throws SQLException {
    remove(table);
    own.enqueue(
        "INSERT INTO %s VALUES (?, ?, ?)",
        table, dialect.storable(String.join("\n", note.paths())), note.clearUntil());
  }

  public void remove(String table) throws SQLException {
    own.enqueue("DELETE FROM %s WHERE table_name = ?", table);
  }

  /** Copies the note to a new table that starts with the rows of another one. */
  public void copy(String from, String to) throws SQLException {
    Optional<Note> note = of(from);
    if (note.isPresent()) {
      set(to, note.get());
    } else {
      remove(to);
    }
  }
}
