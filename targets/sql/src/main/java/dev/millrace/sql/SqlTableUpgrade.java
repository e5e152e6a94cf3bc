package dev.millrace.sql;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.model.Reason;
import dev.millrace.model.Term;
import dev.millrace.owner.Owners;
import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SkippedWrites;
import dev.millrace.sql.retype.RetypeUpgrade;
import dev.millrace.sql.state.ColumnSettings;
import dev.millrace.sql.state.CommitTable;
import dev.millrace.sql.state.PostponedChanges;
import dev.millrace.sql.state.SqlOwnerStore;
import dev.millrace.sql.state.StateTable;
import dev.millrace.sql.state.SuspendedTables;
import dev.millrace.sql.state.TableNames;
import dev.millrace.sql.table.ColumnWarnings;
import dev.millrace.sql.table.DeclaredTables;
import dev.millrace.sql.table.TableRows;
import dev.millrace.sql.table.TypedTables;
import dev.millrace.table.CellReader;
import dev.millrace.table.Row;
import dev.millrace.table.RowFields;
import dev.millrace.table.RowVersion;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TypeChanges;
import dev.millrace.writer.columns.Layout;
import dev.millrace.writer.columns.OptionalColumns;
import dev.millrace.writer.columns.RowCells;
import dev.millrace.writer.columns.StoredDocuments;
import dev.millrace.writer.columns.TableShape;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bson.BsonInvalidOperationException;
import org.bson.json.JsonParseException;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code millrace tables upgrade}. It adds columns for fields to the tables of an older
 * pipeline, and fills them from the stored documents. It also applies changed types and names.
 */
public final class SqlTableUpgrade implements TableUpgrade {
  private static final int ROWS_AT_ONCE = 1_000;

  private static final long BYTES_AT_ONCE = 8L << 20;

  /** The fetch size, so that the driver does not hold a whole result in memory. */
  private static final int FETCHED = 100;

  /** How often a transaction is tried while other sessions use its tables. */
  private static final int ATTEMPTS = 10;

  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** The placeholder version for rows of a table without the column {@code version}. */
  private static final String UNKNOWN = RowVersion.afterAll(1);

  private final Database database;
  private final TableOptions config;
  private final StateTable state;
  private final String pipeline;
  private final SuspendedTables suspended;
  private final CellReader cells;
  private final RestUpgrade rest;
  private final RetypeUpgrade retypes;

  /** The parts that change the types of columns. */
  private List<Part> retyped = List.of();

  /** The parts of {@link #retyped} whose snapshots are not requested yet. */
  private final Set<Part> unbegun = new HashSet<>();

  /** The parts that convert the column {@code document}. */
  private List<Part> conversions = List.of();

  /**
   * The parts that {@link #complete} applies together, so that readers see all names change at
   * once.
   */
  private List<Part> renames = List.of();

  /** The last id that was read from each table. */
  private final Map<String, String> lastIds = new HashMap<>();

  private List<String> joined = List.of();
  private Predicate<Namespace> isReplicated = any -> true;
  private BiPredicate<Namespace, CopyState.Edits> getsSnapshots = (any, edits) -> true;

  /**
   * Closing the upgrade closes the database.
   *
   * @param pipeline the pipeline's name, which identifies its row in {@code millrace_state}
   */
  public SqlTableUpgrade(Database database, TableOptions config, String pipeline) {
    this.database = database;
    this.config = config;
    this.state = new StateTable(database.dialect(), pipeline);
    this.suspended = new SuspendedTables(database.dialect(), pipeline, false);
    this.pipeline = pipeline;
    this.rest = new RestUpgrade(database, config, state);
    this.retypes =
        new RetypeUpgrade(
            database, config, state, InstantSource.system(), it -> typedTables(it, true));
    this.cells = CellReader.withOptionalCells(config.columns().rules());
  }

  private Dialect dialect() {
    return database.dialect();
  }

  @Override
  public void limitTo(Predicate<Namespace> collections) {
    isReplicated = collections;
  }

  @Override
  public void limitSnapshotsTo(BiPredicate<Namespace, CopyState.Edits> collections) {
    getsSnapshots = collections;
  }

  @Override
  public boolean join(List<String> columns) {
    joined = List.copyOf(columns);
    return database.read(
        "reading tables in",
        connection -> {
          TableNames tables = new TableNames(dialect(), connection, config.name());
          boolean isTyped = tables.exists() && changesOnlyTypes(state.layout(connection));
          joins(connection)
              .requireKnown(isTyped ? own(connection, tables) : Map.of(), config.columns().rules());
          return true;
        });
  }

  private ColumnJoins joins(Connection connection) {
    return new ColumnJoins(new DeclaredTables(dialect(), connection, pipeline), joined);
  }

  @Override
  public String printed(String statement) {
    return dialect().printed(statement);
  }

  @Override
  public Optional<TypeChanges> typeChanges() {
    return Optional.of(retypes);
  }

  @Override
  public List<Part> left() {
    retyped = retypes.left();
    unbegun.addAll(retyped);
    if (retypes.isLeftToPipeline()) {
      return retyped;
    }
    conversions =
        database.read(
            "reading tables in",
            connection -> {
              TableNames tables = new TableNames(dialect(), connection, config.name());
              return tables.exists() ? rest.left(connection, own(connection, tables)) : List.of();
            });
    renames =
        database.read(
            "reading tables in",
            connection ->
                Stream.concat(
                        declarations(connection).left().stream(), names(connection).left().stream())
                    .toList());
    // With `columns: none`, apply the renames without adding columns for fields.
    boolean onlyRenames =
        !renames.isEmpty()
            && !config.columns().allowsColumns()
            && !database.read("reading tables in", state::layout).hasColumns();
    return onlyRenames
        ? renames
        : Stream.of(conversions, retyped, rewrites(), renames).flatMap(List::stream).toList();
  }

  private NameUpgrade names(Connection connection) throws SQLException {
    return new NameUpgrade(database, connection, config, state, pipeline);
  }

  private DeclarationUpgrade declarations(Connection connection) throws SQLException {
    TableNames tables = new TableNames(dialect(), connection, config.name());
    boolean isTyped = tables.exists() && state.layout(connection).hasColumns();
    return new DeclarationUpgrade(
        dialect(), connection, isTyped ? own(connection, tables) : Map.of());
  }

  private List<Part> rewrites() {
    return database.read(
        "reading tables in",
        connection -> {
          Layout layout = state.layout(connection);
          List<Part> parts = new ArrayList<>();
          TableNames tables = new TableNames(dialect(), connection, config.name());
          if (!tables.exists()) {
            return parts;
          }
          if (changesOnlyTypes(layout)) {
            return joinUpgrade(connection).left(toJoin(connection, true));
          }
          for (Map.Entry<Namespace, String> entry : own(connection, tables).entrySet()) {
            if (dialect().metadata().optionalColumns(connection, entry.getValue()).isPresent()) {
              parts.add(part(connection, entry.getKey(), entry.getValue()));
            }
          }
          return parts;
        });
  }

  @Override
  public boolean needsSnapshot() {
    return changesOnlyTypes(database.read("reading tables in", state::layout))
        && !rewrites().isEmpty();
  }

  @Override
  public List<String> skippedTables() {
    return database.read(
        "reading tables in",
        it -> {
          Set<String> skipped = new TreeSet<>(toJoin(it, false).values());
          skipped.addAll(retypes.differing(it, typedTables(it, false)));
          return List.copyOf(skipped);
        });
  }

  @Override
  public List<String> documentReaders() {
    return database.read("reading tables in", it -> rest.documentReaders(it, conversions));
  }

  @Override
  public List<String> unfilledRows() {
    return database.read(
        "reading tables in", it -> joinUpgrade(it).unfilledRows(toJoin(it, true), pipeline));
  }

  private Map<Namespace, String> toJoin(Connection connection, boolean isFollowed)
      throws SQLException {
    return joinUpgrade(connection).differing(typedTables(connection, isFollowed));
  }

  /**
   * Returns the pipeline's tables, if they have columns for fields.
   *
   * @param isFollowed whether to return those that the pipeline still writes, or the others
   */
  private Map<Namespace, String> typedTables(Connection connection, boolean isFollowed)
      throws SQLException {
    TableNames tables = new TableNames(dialect(), connection, config.name());
    if (!changesOnlyTypes(state.layout(connection)) || !tables.exists()) {
      return Map.of();
    }
    CopyState snapshots =
        state
            .read(connection)
            .flatMap(Stored::checkpoint)
            .map(Checkpoint::copy)
            .orElse(CopyState.NEW);
    Map<Namespace, String> own = own(connection, tables);
    own.keySet().removeIf(it -> isFollowed(it, snapshots) != isFollowed);
    return own;
  }

  /** Asks the settings too, because the checkpoint knows only those of the last start. */
  private boolean isFollowed(Namespace collection, CopyState snapshots) {
    CollectionCopy copy = snapshots.collections().get(collection);
    return getsSnapshots.test(collection, snapshots.edits())
        && (copy == null || copy.isPending() || copy.status() == CollectionCopy.Status.DONE);
  }

  private static boolean changesOnlyTypes(Layout layout) {
    return layout == Layout.TYPED || layout == Layout.UPGRADED || layout.hasRest();
  }

  /**
   * Returns this pipeline's tables. If it has no checkpoint that lists its collections, as with
   * {@code snapshot: never}, {@link #limitTo} shows which it replicates.
   */
  private Map<Namespace, String> own(Connection connection, TableNames tables) throws SQLException {
    Optional<Checkpoint> checkpoint = state.read(connection).flatMap(Stored::checkpoint);
    boolean listsTables =
        checkpoint.isPresent() && !checkpoint.get().copy().collections().isEmpty();
    Map<Namespace, String> own = listsTables ? tables.ofPipeline(checkpoint.get()) : tables.known();
    Owners owners = new SqlOwnerStore(database, config.name(), state.pipeline()).owners(connection);
    own.keySet().removeIf(it -> owners.isForeign(it) || !(listsTables || isReplicated.test(it)));
    return own;
  }

  private JoinUpgrade joinUpgrade(Connection connection) {
    return new JoinUpgrade(dialect(), connection, config.columns().rules(), joins(connection));
  }

  private Part part(Connection connection, Namespace namespace, String table) throws SQLException {
    long rows =
        new KeyRanges(connection, dialect(), table)
            .count(unfilledCondition(connection, table), Long.MAX_VALUE);
    Collection<Row> sample = page(connection, namespace, table, "").rows().values();
    long bytes = 0;
    for (Row row : sample) {
      bytes += row instanceof Row.Put put ? put.json().length : 0;
    }
    TypedTables typed =
        new TypedTables(
            database,
            connection,
            config,
            new TableNames(dialect(), connection, config.name()),
            new ColumnWarnings(database, (collection, reason) -> {}),
            new PostponedChanges(dialect(), connection, pipeline),
            new SkippedWrites(connection, database.dialect()),
            pipeline);
    return new Part(
        namespace,
        table,
        rows,
        bytes / Math.max(1, sample.size()) * rows,
        typed.upgradeSql(namespace, table, RowCells.of(sample)));
  }

  /** Returns the SQL condition for rows whose field columns are not filled yet. */
  private String unfilledCondition(Connection connection, String table) throws SQLException {
    return dialect().metadata().hasColumn(connection, table, TableShape.CHANGED_AT)
        ? TableShape.CHANGED_AT + " IS NULL"
        : TableRows.ALL;
  }

  @Override
  public long step(Term term, Part part) {
    if (renames.contains(part)) {
      return 0;
    }
    if (conversions.contains(part)) {
      return convert(term, part.table());
    }
    if (retyped.contains(part)) {
      return retype(term, part);
    }
    return retryWhileLocked(
        "upgrading a table in",
        connection -> {
          Optional<Stored> stored = lockState(connection, term);
          Layout layout = state.layout(connection);
          if (changesOnlyTypes(layout)) {
            if (!joinUpgrade(connection).apply(part, layout.hasRest())) {
              return 0L;
            }
            requestSnapshot(connection, stored, part);
            return Math.max(1, part.rows());
          }
          if (layout == Layout.DOCUMENTS) {
            state.setLayout(connection, Layout.PARTLY_UPGRADED);
            new ColumnSettings(dialect(), pipeline).replace(connection, config.columns().rules());
          }
          return write(connection, part);
        });
  }

  private long retype(Term term, Part part) {
    if (unbegun.remove(part) && retypes.needsSnapshot(part)) {
      retryWhileLocked(
          "upgrading a table in",
          connection -> {
            requestSnapshot(connection, lockState(connection, term), part);
            return true;
          });
    }
    return retypes.step(
        new RetypeUpgrade.Transactions() {
          @Override
          public <T> T run(Database.Work<T> work) {
            return database.write(
                "upgrading a table in",
                connection -> {
                  lockState(connection, term);
                  return work.on(connection);
                });
          }
        },
        part);
  }

  private void requestSnapshot(Connection connection, Optional<Stored> stored, Part part)
      throws SQLException {
    Checkpoint at = stored.flatMap(Stored::checkpoint).orElseThrow();
    if (!at.copy().active()) {
      throw Failure.fatal(
          dialect().code("COLUMNS"),
          "the columns of table %s cannot change with `snapshot: never`, because only a snapshot has their values. Set `snapshot: initial`, and start the pipeline once"
              .formatted(part.table()));
    }
    String reason = "columns of table %s have new types".formatted(part.table());
    suspended.load(connection);
    suspended.awaitSnapshot(connection, part.namespace(), Reason.other(reason), at);
    new CommitTable(dialect(), pipeline).withdraw(connection, reason);
  }

  private long convert(Term term, String table) {
    List<String> ids =
        retryWhileLocked(
            "converting a table in",
            connection -> {
              lockState(connection, term);
              return rest.step(connection, table, lastIds.get(table));
            });
    if (!ids.isEmpty()) {
      lastIds.put(table, ids.getLast());
    }
    return ids.size();
  }

  private long write(Connection connection, Part part) throws SQLException {
    Catalog tables = new Catalog(database, connection, config, true, pipeline);
    tables.create();
    tables.skipPrivateFieldUpdates();
    String table = part.table();
    // Opening the table adds Millrace's own columns.
    tables.table(part.namespace());
    Page page = page(connection, part.namespace(), table, lastIds.getOrDefault(table, ""));
    if (!page.rows().isEmpty()) {
      tables.table(part.namespace(), page.rows().values()).write(page.rows());
    }
    tables.forget();
    lastIds.put(table, page.last());
    return page.read();
  }

  @Override
  public void complete(Term term) {
    retryWhileLocked(
        "upgrading tables in",
        connection -> {
          lockState(connection, term);
          if (state.layout(connection) == Layout.PARTLY_UPGRADED) {
            state.setLayout(connection, Layout.UPGRADED);
          }
          rest.complete(connection);
          declarations(connection).apply();
          names(connection).apply();
          return true;
        });
  }

  /**
   * Runs a transaction, and repeats it after a pause if it cannot get a lock. One long wait for the
   * lock would block the table's readers.
   */
  private <T> T retryWhileLocked(String doing, Database.Work<T> work) {
    for (int attempt = 1; ; attempt++) {
      try {
        return database.write(doing, work);
      } catch (MillraceException e) {
        if (attempt == ATTEMPTS || !ExclusiveStatements.isCausedByLock(dialect(), e)) {
          throw e;
        }
        if (attempt == 1) {
          Warning.of(
                  "MR-UPGRADE-WAITS",
                  "{}: another session uses a table that must change",
                  database.name())
              .advice("Millrace tries {} times", ATTEMPTS)
              .log(SqlTableUpgrade.class);
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }

  /**
   * Locks and returns the pipeline's state row, and sets a short lock timeout for the rest of the
   * transaction. Fails if another process has taken over the pipeline with a newer term.
   */
  private Optional<Stored> lockState(Connection connection, Term term) throws SQLException {
    Optional<Stored> stored = state.readToWrite(connection);
    if (stored.isPresent() && stored.get().term().compareTo(term) > 0) {
      throw state.fencingError(term, stored.get().term());
    }
    Queries.execute(connection, dialect().locks().timeoutSql(ExclusiveStatements.SHORT_WAIT));
    return stored;
  }

  /**
   * A page of rows whose field columns are not filled yet.
   *
   * @param last the last id that was read
   * @param read the number of rows read. This includes rows that another program wrote, which
   *     {@code rows} leaves out
   */
  private record Page(Map<String, Row> rows, String last, long read) {}

  private Page page(Connection connection, Namespace namespace, String table, String after)
      throws SQLException {
    OptionalColumns columns = dialect().metadata().optionalColumns(connection, table).orElseThrow();
    Map<String, Row> rows = new LinkedHashMap<>();
    String last = after;
    long read = 0;
    long bytes = 0;
    try (PreparedStatement select =
        connection.prepareStatement(
            "SELECT id, CAST(document AS TEXT), %s, %s FROM %s WHERE %s AND id > ? ORDER BY id LIMIT %s"
                .formatted(
                    columns.versioned() ? "version" : "NULL",
                    columns.hasDeletedAt() ? "deleted_at" : "NULL",
                    dialect().quoted(table),
                    new KeyRanges(connection, dialect(), table)
                        .forPage(unfilledCondition(connection, table), after, ROWS_AT_ONCE),
                    ROWS_AT_ONCE))) {
      select.setFetchSize(FETCHED);
      select.setString(1, after);
      try (ResultSet row = select.executeQuery()) {
        while (bytes < BYTES_AT_ONCE && row.next()) {
          read++;
          last = row.getString(1);
          String version = columns.versioned() ? row.getString(3) : UNKNOWN;
          byte[] document = row.getBytes(2);
          Row converted = row(namespace, document, version, row.getString(4) != null);
          if (converted != null) {
            rows.put(last, converted);
            bytes += document.length;
          }
        }
      }
    }
    return new Page(rows, last, read);
  }

  /**
   * Converts a stored row to one that also has the values for its field columns. Returns null if
   * its document or version is missing or invalid, as in a row that another program wrote.
   *
   * @param marked whether the row is marked as deleted
   */
  private @Nullable Row row(
      Namespace namespace, byte @Nullable [] document, @Nullable String version, boolean marked) {
    if (document == null || RowVersion.time(version) == ClusterTime.NONE || version == null) {
      return null;
    }
    RowFields fields;
    try {
      RawValue bson =
          RawValue.of(StoredDocuments.extended(new String(document, StandardCharsets.UTF_8)));
      fields = cells.read(namespace, bson.bytes(), bson.offset());
    } catch (JsonParseException | BsonInvalidOperationException | MalformedBsonException e) {
      return null;
    }
    return marked
        ? new Row.Marked(version, document, fields)
        : new Row.Put(version, document, fields);
  }

  @Override
  public void close() {
    database.close();
  }
}
