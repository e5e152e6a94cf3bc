package dev.millrace.sql.state;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.database.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists in {@code millrace_unfilled} the documents whose rows were written before a column that
 * they need could be added. Filling the column later reads only these rows, not the whole table.
 *
 * <p>Every method works inside the transaction that is open.
 */
public final class UnfilledRows {
  static final String NAME = "millrace_unfilled";

  /** Ids in one statement. */
  public static final int PAGE = 500;

  private final Dialect dialect;
  private final Connection connection;
  private final OwnTable own;

  UnfilledRows(Dialect dialect, Connection connection) {
    this.dialect = dialect;
    this.connection = connection;
    this.own = new OwnTable(dialect, connection, NAME);
  }

  void create() throws SQLException {
    own.create("table_name TEXT NOT NULL, id TEXT NOT NULL, PRIMARY KEY (table_name, id)");
  }

  public void add(String table, List<String> ids) throws SQLException {
    for (int at = 0; at < ids.size(); at += PAGE) {
      List<String> some = ids.subList(at, Math.min(ids.size(), at + PAGE));
      own.enqueue(
          "INSERT INTO %s VALUES "
              + String.join(", ", Collections.nCopies(some.size(), "(?, ?)"))
              + " ON CONFLICT DO NOTHING",
          some.stream().flatMap(id -> Stream.of(table, id)).toArray());
    }
  }

  /** Lists every id of the table {@code source} as still to be filled in {@code table}. */
  public void addAllOf(String source, String table) throws SQLException {
    String select = "SELECT id FROM " + dialect.quoted(source) + " WHERE id ";
    String page = " ORDER BY id LIMIT " + PAGE;
    List<String> ids = Queries.texts(connection, select + "IS NOT NULL" + page);
    while (!ids.isEmpty()) {
      add(table, ids);
      ids = Queries.texts(connection, select + "> ?" + page, ids.getLast());
    }
  }

  public List<String> page(String table, @Nullable String after, int limit) throws SQLException {
    return own.texts(
        "SELECT id FROM %s WHERE table_name = ? AND id "
            + (after == null ? ">=" : ">")
            + " ? ORDER BY id LIMIT "
            + limit,
        table,
        after == null ? "" : after);
  }

  public void remove(String table, List<String> ids) throws SQLException {
    ManyIds.update(
        connection, own.sql("DELETE FROM %s WHERE table_name = ? AND id IN"), ids, table);
  }

  void rename(String table, String name) throws SQLException {
    own.enqueue("DELETE FROM %s WHERE table_name = ?", name);
    List<String> ids = page(table, null, PAGE);
    while (!ids.isEmpty()) {
      add(name, ids);
      remove(table, ids);
      ids = page(table, ids.getLast(), PAGE);
    }
  }
}
