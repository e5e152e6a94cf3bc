package dev.millrace.sql.state;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.database.TableNumbering;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Records in {@code millrace_table_numbers} the {@linkplain TableNumbering number} of each table
 * that Millrace writes. A record counts only while its {@code origin} is that of {@code
 * millrace_table_numbers} itself. So a restore of the whole database, which includes the resume
 * position, replaces no table.
 *
 * <p>Every method works inside the open transaction.
 */
public final class TableNumbers {
  public static final String NAME = "millrace_table_numbers";

  private final Connection connection;
  private final TableNumbering numbering;
  private final OwnTable own;

  /** How a table's number relates to its record. */
  public enum State {
    RECORDED,
    /** There is no record, or the database has renumbered all tables. */
    UNKNOWN,
    REPLACED
  }

  public TableNumbers(Dialect dialect, Connection connection) {
    this.connection = connection;
    this.numbering = dialect.metadata().tableNumbering();
    this.own = new OwnTable(dialect, connection, NAME);
  }

  /** Returns false if the database refuses the table. */
  public boolean create() throws SQLException {
    return own.createIfAllowed(
        "table_name TEXT NOT NULL PRIMARY KEY, table_number BIGINT NOT NULL, origin TEXT NOT NULL");
  }

  /** Call it when Millrace has created or adopted the table. */
  public void record(String table) throws SQLException {
    if (own.exists()) {
      Queries.enqueue(
          connection,
          "INSERT INTO %s SELECT name, number, %s FROM (%s) AS t WHERE name = ? ORDER BY number DESC LIMIT 1 ON CONFLICT (table_name) DO UPDATE SET table_number = excluded.table_number, origin = excluded.origin"
              .formatted(own.quoted(), numbering.originSql(NAME), numbering.tablesSql()),
          table);
    }
  }

  public void rename(String table, String name) throws SQLException {
    if (own.exists()) {
      own.enqueue("DELETE FROM %s WHERE table_name = ?", name);
      own.enqueue("UPDATE %s SET table_name = ? WHERE table_name = ?", name, table);
    }
  }

  public void remove(String table) throws SQLException {
    if (own.exists()) {
      own.enqueue("DELETE FROM %s WHERE table_name = ?", table);
    }
  }

  /** See {@link TableNumbering#reserveNumbers}. */
  public void reserve() throws SQLException {
    numbering.reserveNumbers(connection, NAME);
  }

  /** Returns the state of each existing table. */
  public Map<String, State> states() throws SQLException {
    Map<String, State> states = new HashMap<>();
    Queries.select(
        connection,
        statesSql("LEFT JOIN"),
        row -> states.put(row.getString(1), State.valueOf(row.getString(2))));
    return states;
  }

  /** Asks, with the next round trip, for the tables whose records are outdated. */
  public void addQueryForOutdated(Consumer<String> receiver) throws SQLException {
    StatementQueue.of(connection)
        .addQuery(
            "SELECT name FROM (%s) AS s WHERE state <> 'RECORDED'".formatted(statesSql("JOIN")),
            row -> receiver.accept(row.getString(1)));
  }

  private String statesSql(String join) {
    return """
    SELECT name, CASE WHEN origin <> %s THEN 'UNKNOWN' WHEN number = table_number THEN 'RECORDED'
      WHEN %s THEN 'REPLACED' ELSE 'UNKNOWN' END AS state
    FROM (%s) AS t %s %s ON table_name = name
    """
        .formatted(
            numbering.originSql(NAME),
            numbering.isReplacedSql("table_number", "number"),
            numbering.tablesSql(),
            join,
            own.quoted());
  }
}
