package dev.millrace.sql.state;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.owner.Claim;
import dev.millrace.owner.EarlierPipeline;
import dev.millrace.owner.OwnerMessages;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.Owners;
import dev.millrace.owner.Writer;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.database.TableError;
import dev.millrace.table.TableName;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The owners of the tables in one schema or file.
 *
 * <p>A takeover locks the loser's row in {@code millrace_state}, which each batch updates first. So
 * a batch either commits before the takeover, or sees it in {@link #requireNoLoss}.
 */
public final class SqlOwnerStore implements OwnerStore {
  private static final String SAVEPOINT = "SAVEPOINT millrace_owners";

  private final Database database;
  private final Dialect dialect;
  private final TableName template;
  private final String pipeline;
  private volatile Access access = Access.UNKNOWN;

  /** The pipeline's losses when it registered; empty before that. */
  private volatile OptionalLong losses = OptionalLong.empty();

  private enum Access {
    UNKNOWN,
    GRANTED,
    /** The user may not use the {@link OwnerTables}, so the checkpoints alone show the owners. */
    DENIED
  }

  public SqlOwnerStore(Database database, TableName template, String pipeline) {
    this.database = database;
    this.dialect = database.dialect();
    this.template = template;
    this.pipeline = pipeline;
  }

  /** Creates the tables. A missing privilege must not keep an upgraded pipeline from starting. */
  public void create(Connection connection) throws SQLException {
    Optional<String> refusal = refusalOf(connection, in(connection)::create);
    access = refusal.isEmpty() ? Access.GRANTED : Access.DENIED;
    refusal.ifPresent(it ->
        Warning.of(
                "MR-TABLE-UNCLAIMED",
                "pipeline {} can neither record nor notice the takeover of a table, because it may not use the tables {} ({})",
                pipeline,
                shownTables(),
                it)
            .advice(
                "Grant CREATE on their schema, or SELECT, INSERT, UPDATE and DELETE on both tables, and restart the pipeline")
            .log(SqlOwnerStore.class));
  }

  private String shownTables() {
    return dialect.shown(OwnerTables.CLAIMS) + " and " + dialect.shown(OwnerTables.WRITERS);
  }

  private Optional<String> refusalOf(Connection connection, StatementQueue.Task task)
      throws SQLException {
    Queries.execute(connection, SAVEPOINT);
    try {
      StatementQueue.of(connection)
          .hold(() -> {
            task.run();
            Queries.enqueue(connection, "RELEASE " + SAVEPOINT);
          });
      return Optional.empty();
    } catch (SQLException e) {
      TableError kind = dialect.errors().classify(e);
      if (!kind.mayAffectOnlyOneTable()
          || kind == TableError.LOCK
          || kind == TableError.TIME_LIMIT) {
        throw e;
      }
      Queries.execute(connection, "ROLLBACK TO " + SAVEPOINT);
      Queries.execute(connection, "RELEASE " + SAVEPOINT);
      return Optional.of(dialect.errors().reason(e));
    }
  }

  private OwnerTables in(Connection connection) {
    return new OwnerTables(dialect, connection);
  }

  @Override
  public String pipeline() {
    return pipeline;
  }

  @Override
  public String otherPlace() {
    return dialect.otherPlace();
  }

  @Override
  public OwnerStore.Records read() {
    return database.read("reading the owners of tables in", this::records);
  }

  /** Reads the owners inside an open transaction. */
  public Owners owners(Connection connection) throws SQLException {
    return Owners.of(this, records(connection));
  }

  private OwnerStore.Records records(Connection connection) throws SQLException {
    List<Writer> writers = new ArrayList<>();
    Map<String, Claim> claims = new HashMap<>();
    StatementQueue.Task read =
        () -> {
          writers.addAll(in(connection).writers());
          claims.putAll(in(connection).claims());
        };
    if (access == Access.GRANTED) {
      read.run();
    } else if (in(connection).exist() && refusalOf(connection, read).isPresent()) {
      writers.clear();
    }
    Set<String> registered = writers.stream().map(Writer::pipeline).collect(Collectors.toSet());
    List<EarlierPipeline> earlier = new ArrayList<>();
    for (String name : new StateTable(dialect, pipeline).pipelines(connection)) {
      if (!registered.contains(name)) {
        Set<Namespace> present = names(connection).knownIfAny().keySet();
        new StateTable(dialect, name)
            .read(connection)
            .flatMap(row ->
                row.checkpoint()
                    .map(it ->
                        EarlierPipeline.of(name, it, row.holder().isEmpty(), this::tableOf)
                            .alsoWriting(
                                EarlierPipeline.streamedAmong(present, it), this::tableOf)))
            .ifPresent(earlier::add);
      }
    }
    if (writers.isEmpty() && earlier.size() == 1 && earlier.getFirst().tables().isEmpty()) {
      // The only writer also has the tables that it no longer follows.
      earlier.set(
          0,
          earlier.getFirst().alsoWriting(names(connection).knownIfAny().keySet(), this::tableOf));
    }
    return new OwnerStore.Records(writers, claims, earlier);
  }

  private TableNames names(Connection connection) {
    return new TableNames(dialect, connection, template);
  }

  @Override
  public boolean hasTable(Namespace collection) {
    return database.read(
        "looking for a table in",
        connection -> {
          TableName chosen =
              new NamingChoice(database, connection, template, pipeline).known().orElse(template);
          TableNames names = new TableNames(dialect, connection, chosen);
          Optional<String> known = names.exists() ? names.of(collection) : Optional.empty();
          return dialect
              .metadata()
              .exists(connection, known.isPresent() ? known.get() : names.expected(collection));
        });
  }

  @Override
  public Optional<Boolean> isConnected(String otherPipeline) {
    return database.isConnected(otherPipeline);
  }

  @Override
  public Optional<Checkpoint> checkpointOf(String otherPipeline) {
    return database
        .read("reading the owners of tables in", new StateTable(dialect, otherPipeline)::read)
        .flatMap(CheckpointStore.Stored::checkpoint);
  }

  @Override
  public void register(Writer self) {
    if (access == Access.GRANTED) {
      losses =
          OptionalLong.of(
              database.write("registering the pipeline in", it -> in(it).register(self)));
    }
  }

  @Override
  public void amend(String run, Writer next) {
    if (access != Access.DENIED) {
      database.write(
          "updating the record of the pipeline in",
          connection -> {
            in(connection).amend(run, next);
            return true;
          });
    }
  }

  /** Call it in each transaction that changes tables, after locking the pipeline's state. */
  public void requireNoLoss(Connection connection) throws SQLException {
    if (losses.isPresent()) {
      in(connection).requireLosses(pipeline, losses.getAsLong());
    }
  }

  @Override
  public boolean replace(List<OwnerStore.Transfer> transfers) {
    if (access != Access.GRANTED
        && transfers.stream().anyMatch(it -> it.before() != null && !it.losers().isEmpty())) {
      throw Failure.fatal(
          OwnerMessages.FOREIGN,
          "pipeline %s cannot take over a table, because it may not write %s. Grant SELECT, INSERT, UPDATE and DELETE on both, and start it again"
              .formatted(pipeline, shownTables()));
    }
    return access != Access.GRANTED
        || database.write(
            "claiming tables in",
            connection -> {
              OwnerTables tables = in(connection);
              tables.lock();
              Map<String, Claim> stored = tables.claimsOf(transfers);
              if (!transfers.stream()
                  .allMatch(it -> Objects.equals(it.before(), stored.get(it.table())))) {
                return false;
              }
              tables.store(transfers);
              for (String loser :
                  transfers.stream().flatMap(it -> it.losers().stream()).distinct().toList()) {
                dispossess(
                    connection,
                    loser,
                    transfers.stream().filter(it -> it.losers().contains(loser)).toList());
              }
              return true;
            });
  }

  private void dispossess(Connection connection, String loser, List<OwnerStore.Transfer> lost)
      throws SQLException {
    Optional<Checkpoint> stored =
        new StateTable(dialect, loser)
            .readToWrite(connection)
            .flatMap(CheckpointStore.Stored::checkpoint);
    Set<Namespace> collections =
        lost.stream().map(it -> Namespace.parse(it.table())).collect(Collectors.toSet());
    in(connection).countLoss(loser);
    if (stored.filter(it -> it.copy().isMissingAny(collections)).isPresent()) {
      new CommitTable(dialect, loser).markInconsistent(connection, OwnerMessages.takenBy(pipeline));
    }
    FreshnessTable.forget(dialect, connection, loser, collections);
    Map<Namespace, String> tables = names(connection).known();
    tables.keySet().retainAll(collections);
    new PostponedChanges(dialect, connection, pipeline).takeOver(tables);
  }
}
