package dev.millrace.sql;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.internal.DeadLetterTable;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.state.StateTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.function.Function;

/** Lists and discards a pipeline's dead letters in a SQL database. Creates no table. */
public final class SqlDeadLetterStore extends DeadLetterTable {
  private final Database database;
  private final StateTable state;

  /** Closing the store closes the database. */
  public SqlDeadLetterStore(Database database, String pipeline) {
    super(database.dialect().quoted(NAME), pipeline);
    this.database = database;
    this.state = new StateTable(database.dialect(), pipeline);
  }

  private boolean exists(Connection connection) throws SQLException {
    state.requireKnownFormat(connection);
    return database.dialect().metadata().exists(connection, NAME);
  }

  @Override
  protected <R> List<R> query(
      String sql, List<String> parameters, Function<List<String>, R> mapper) {
    return database.read(
        "reading dead letters from",
        connection ->
            exists(connection)
                ? Queries.rows(connection, sql, mapper, parameters.toArray())
                : List.of());
  }

  @Override
  public List<DeadLetter> findAll(List<DeadLetterId> addresses) {
    return selectAll(addresses);
  }

  @Override
  protected void after(Condition condition, String database, String collection, String id) {
    condition.and(
        "(database_name, collection_name, id) > (?, ?, ?)", List.of(database, collection, id));
  }

  @Override
  protected String encode(String name) {
    return database.dialect().storable(name);
  }

  @Override
  protected String decode(String stored) {
    return database.dialect().original(stored);
  }

  @Override
  public int discard(List<DeadLetter> deadLetters) {
    return database.write(
        "removing dead letters from",
        connection -> exists(connection) ? delete(connection, deadLetters) : 0);
  }

  private int delete(Connection connection, List<DeadLetter> deadLetters) throws SQLException {
    String sql = "DELETE FROM %s WHERE %s AND version = ?".formatted(table, OF_DOCUMENT);
    int deleted = 0;
    for (DeadLetter it : deadLetters) {
      String source = encode(it.namespace().database());
      String collection = encode(it.namespace().collection());
      deleted +=
          Queries.update(connection, sql, pipeline, source, collection, it.id(), it.version());
    }
    return deleted;
  }

  @Override
  public void close() {
    database.close();
  }
}
