package dev.millrace.targets.postgres;

import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.lab.ByValue;
import dev.millrace.lab.Lab;
import dev.millrace.lab.PostgresServer;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.Reading;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableView;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.postgres.dialect.PostgresDialect;
import dev.millrace.targets.postgres.rows.ServerEncoding;
import dev.millrace.testing.Postgres18;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bson.BsonDocument;

/** A schema of its own in a server that all tests share. */
final class PostgresSchema implements FreshDatabase {
  private static final DateTimeFormatter INSTANT =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss'+00'").withZone(ZoneOffset.UTC);

  private static final Map<PostgresServer, Deque<Connection>> IDLE = new ConcurrentHashMap<>();

  private final String name = Lab.freshName("schema");
  private final Supplier<PostgresServer> server;
  private final String searchPath;
  private final String records;

  PostgresSchema() {
    this(false);
  }

  private PostgresSchema(boolean hasSeparateRecords) {
    server = Lab::postgres;
    records = hasSeparateRecords ? name + "_records" : name;
    searchPath = hasSeparateRecords ? name + ", " + records : name;
  }

  /** In another server than the usual one. */
  PostgresSchema(PostgresServer other) {
    server = () -> other;
    searchPath = name + ", public";
    records = name;
  }

  /** In {@link Postgres18}, with the types of its extensions on the search path. */
  static PostgresSchema onVersion18() {
    return new PostgresSchema(Postgres18.server());
  }

  /** With {@code records_schema}. A query of {@code millrace_state} must name that schema. */
  static PostgresSchema withSeparateRecords() {
    return new PostgresSchema(true);
  }

  String records() {
    return records;
  }

  PostgresServer server() {
    return server.get();
  }

  String name() {
    return name;
  }

  PostgresTarget config(TableOptions tables) {
    return new PostgresTarget(
        new Secret(server().uri()),
        Optional.empty(),
        name,
        tables,
        OptionalInt.empty(),
        records,
        OptionalInt.empty());
  }

  @Override
  public Sink open(TableOptions tables, SinkContext context) {
    return config(tables).open(context.withTypes(tables.columns().declared()));
  }

  @Override
  public DeadLetterStore letters(String pipeline) {
    return config(TableOptions.USUAL).parts().deadLetters().orElseThrow().open(pipeline);
  }

  @Override
  public TableView view(TableOptions tables, String pipeline) {
    return config(tables).parts().tables().orElseThrow().open(pipeline);
  }

  @Override
  public TableUpgrade upgrade(TableOptions tables, String pipeline) {
    return config(tables)
        .parts()
        .upgrades()
        .orElseThrow()
        .open(pipeline, tables.columns().rules().retyped());
  }

  /**
   * Over a connection that is used again: a new one takes fifty times as long as a query, and most
   * tests ask several.
   */
  @Override
  public <T> T with(Database.Work<T> work) throws SQLException {
    Deque<Connection> idle = IDLE.computeIfAbsent(server(), any -> new ConcurrentLinkedDeque<>());
    Connection connection = idle.poll();
    if (connection == null) {
      connection = connect();
    } else {
      enter(connection);
    }
    try {
      T result = work.on(connection);
      idle.push(connection);
      return result;
    } catch (SQLException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  /** Makes the schema, so that a person may be there before the sink. */
  @Override
  public Connection connect() throws SQLException {
    Connection connection = DriverManager.getConnection(server().url());
    enter(connection);
    return connection;
  }

  private void enter(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          "SET client_min_messages = error; SET TimeZone = 'UTC'; CREATE SCHEMA IF NOT EXISTS %s; SET search_path = %s"
              .formatted(name, searchPath));
    }
  }

  @Override
  public Dialect dialect() {
    return new PostgresDialect(name, records, ServerEncoding.UNICODE);
  }

  @Override
  public boolean exists() {
    return tables().contains("millrace_collections");
  }

  @Override
  public void lose() {
    new Reading(this).execute("DROP SCHEMA " + name + " CASCADE");
  }

  /** Somebody else holds the lock of every table there is. */
  @Override
  public void whileStalled(ThrowingCallable body) throws Throwable {
    try (Connection other = connect();
        Statement statement = other.createStatement()) {
      other.setAutoCommit(false);
      statement.execute("LOCK TABLE millrace_state IN ACCESS EXCLUSIVE MODE");
      body.call();
      other.rollback();
    }
  }

  @Override
  public String instant(String iso) {
    return INSTANT.format(Instant.parse(iso));
  }

  @Override
  public String truth(boolean value) {
    return value ? "t" : "f";
  }

  @Override
  public BsonDocument asHeld(BsonDocument document) {
    return ByValue.of(document);
  }

  @Override
  public BsonDocument parse(String json) {
    return ByValue.parse(json);
  }

  @Override
  public String documentType() {
    return "JSONB";
  }

  @Override
  public void narrow(String table, int characters) {
    retype(table, "VARCHAR(%d)".formatted(characters));
  }

  @Override
  public void widen(String table) {
    retype(table, "JSONB");
  }

  private void retype(String table, String type) {
    new Reading(this)
        .execute(
            "ALTER TABLE %1$s ALTER COLUMN document TYPE %2$s USING document::text::%2$s"
                .formatted(table, type));
  }

  @Override
  public List<String> tables() {
    return new Reading(this)
        .lines("SELECT tablename FROM pg_tables WHERE schemaname = '%s'".formatted(name));
  }
}
