package dev.millrace.targets.postgres;

import static dev.millrace.targets.TargetTraits.Flag.LIMITS_CONNECTIONS;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.model.Probe;
import dev.millrace.owner.OwnedTables;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.settings.DatabaseLogin;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sql.SqlCheckpointStore;
import dev.millrace.sql.SqlDeadLetterStore;
import dev.millrace.sql.SqlSink;
import dev.millrace.sql.SqlTableUpgrade;
import dev.millrace.sql.SqlTableView;
import dev.millrace.sql.SqlTarget;
import dev.millrace.sql.state.SqlRecords;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.TargetParts;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.Trial;
import dev.millrace.targets.postgres.connection.PostgresUrl;
import dev.millrace.targets.postgres.dialect.PostgresDialect;
import dev.millrace.targets.postgres.rows.ServerEncoding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A schema of a PostgreSQL database.
 *
 * @param url {@code postgresql://host:5432/database}; a user and password in it are secrets
 * @param login overrides the one in the URL
 * @param snapshotConnections how many connections write a snapshot at most; empty for the default
 * @param recordsSchema the schema of Millrace's own tables
 * @param readAheadConnections how many connections read ahead at most; empty for the default
 */
public record PostgresTarget(
    Secret url,
    Optional<DatabaseLogin> login,
    String schema,
    TableOptions tables,
    OptionalInt snapshotConnections,
    String recordsSchema,
    OptionalInt readAheadConnections)
    implements SqlTarget {
  static final int USUAL_SNAPSHOT_CONNECTIONS = 4;

  /** With Millrace's own tables beside those of the collections. */
  public PostgresTarget(
      Secret url,
      Optional<DatabaseLogin> login,
      String schema,
      TableOptions tables,
      int snapshotConnections) {
    this(
        url,
        login,
        schema,
        tables,
        OptionalInt.of(snapshotConnections),
        schema,
        OptionalInt.empty());
  }

  /** With the default number of connections. */
  public PostgresTarget(
      Secret url, Optional<DatabaseLogin> login, String schema, TableOptions tables) {
    this(url, login, schema, tables, OptionalInt.empty(), schema, OptionalInt.empty());
  }

  /** How many connections write a snapshot in addition to the main one. */
  int sideConnections() {
    return snapshotConnections.orElse(USUAL_SNAPSHOT_CONNECTIONS) - 1;
  }

  /** The user's limit for the connections that a snapshot and reading ahead share. */
  OptionalInt sharedConnections() {
    return snapshotConnections.isPresent()
        ? OptionalInt.of(sideConnections())
        : OptionalInt.empty();
  }

  PostgresDialect dialect(ServerEncoding encoding) {
    return new PostgresDialect(schema, recordsSchema, encoding);
  }

  PostgresUrl driverUrl(String pipeline) {
    return PostgresUrl.of(url, login, pipeline);
  }

  @Override
  public PostgresTarget with(DeclaredTypes types) {
    return new PostgresTarget(
        url,
        login,
        schema,
        tables.with(types),
        snapshotConnections,
        recordsSchema,
        readAheadConnections);
  }

  @Override
  public String type() {
    return PostgresType.NAME;
  }

  @Override
  public Sink open(SinkContext context) {
    PostgresTarget typed = with(context.types());
    PostgresDatabase database = PostgresDatabase.openForSink(typed, context.pipeline());
    return new SqlSink(database, typed.tables, database.rowKey(), context);
  }

  @Override
  public List<Finding> check(Trial trial) {
    return PostgresCheck.run(this, trial);
  }

  @Override
  public TargetTraits traits() {
    return SqlTarget.super.traits().with(LIMITS_CONNECTIONS);
  }

  @Override
  public TargetParts parts() {
    return SqlTarget.super
        .parts()
        .withPositions(this::positions)
        .withDeadLetters(this::deadLetters)
        .withOwners(this::openTables)
        .withUpgrades(this::upgrade)
        .withRemovals(this::recordsToRemove);
  }

  @Override
  public Probe probe() {
    return new PostgresPing(this, Probe.TIMEOUT_MILLIS / 1_000);
  }

  private CheckpointStore positions(String pipeline) {
    return new SqlCheckpointStore(new PostgresCheckpointPlace(this, pipeline), pipeline);
  }

  private DeadLetterStore deadLetters(String pipeline) {
    return new SqlDeadLetterStore(PostgresDatabase.open(this, pipeline), pipeline);
  }

  private OwnedTables openTables(String pipeline) {
    PostgresDatabase database = PostgresDatabase.open(this, pipeline);
    return new SqlTableView(
        database, tables, database.rowKey(), pipeline, () -> Optional.of(openTables(pipeline)));
  }

  private TableUpgrade upgrade(String pipeline, Map<Namespace, Map<String, ColumnType>> types) {
    return new SqlTableUpgrade(
        PostgresDatabase.open(this, pipeline), tables.withTypes(types), pipeline);
  }

  private Optional<TargetRecords> recordsToRemove(String pipeline) {
    return Optional.of(
        new SqlRecords(PostgresDatabase.open(this, pipeline), tables.name(), pipeline));
  }
}
