package dev.millrace.sql.state;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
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
  private static final String NAME = "millrace_private_fields";

  private final Dialect dialect;
  private final Connection connection;
  private final String notes;

  /**
   * @param clearUntil for a history, a time: states that ended by then can still have clear values
   *     of these fields. Otherwise empty
   */
  public record Note(List<String> paths, String clearUntil) {
    public static final Note NONE = new Note(List.of(), "");
  }

  public PrivateNotes(Dialect dialect, Connection connection) {
    this.dialect = dialect;
    this.connection = connection;
    this.notes = dialect.quoted(NAME);
  }

  public void create() throws SQLException {
    OwnTables.create(
        dialect,
        connection,
        NAME,
        "CREATE TABLE IF NOT EXISTS %s (table_name TEXT NOT NULL PRIMARY KEY, paths TEXT NOT NULL, clear_until TEXT NOT NULL)"
            .formatted(notes));
  }

  /** Empty if the table's private fields are unknown: older versions did not record them. */
  public Optional<Note> of(String table) throws SQLException {
    return Queries.pairs(
            connection,
            "SELECT paths, clear_until FROM %s WHERE table_name = ?".formatted(notes),
            table)
        .entrySet()
        .stream()
        .map(it -> new Note(dialect.original(it.getKey()).lines().toList(), it.getValue()))
        .findFirst();
  }

  public void set(String table, Note note) throws SQLException {
    remove(table);
    Queries.enqueue(
        connection,
        "INSERT INTO %s VALUES (?, ?, ?)".formatted(notes),
        table,
        dialect.storable(String.join("\n", note.paths())),
        note.clearUntil());
  }

  public void remove(String table) throws SQLException {
    Queries.enqueue(connection, "DELETE FROM %s WHERE table_name = ?".formatted(notes), table);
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
