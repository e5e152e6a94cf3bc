package dev.millrace.sql.catalog;

import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.SkippedWrites;
import dev.millrace.sql.state.ColumnNumbers;
import dev.millrace.sql.state.PostponedChanges;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.TableNames;
import dev.millrace.sql.state.TableNumbers;
import dev.millrace.sql.state.UnchangedRows;
import dev.millrace.sql.table.ColumnWarnings;
import dev.millrace.sql.table.HistoryTable;
import dev.millrace.sql.table.MismatchCounts;
import dev.millrace.sql.table.MismatchedRows;
import dev.millrace.sql.table.PrivateRows;
import dev.millrace.sql.table.RelatedRows;
import dev.millrace.sql.table.Table;
import dev.millrace.sql.table.TableRows;
import dev.millrace.sql.table.TypedTables;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.Row;
import dev.millrace.table.TableOptions;
import dev.millrace.table.internal.rules.ChangeClock;
import dev.millrace.writer.columns.ColumnOrder;
import dev.millrace.writer.columns.ColumnPlan;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.OptionalColumns;
import dev.millrace.writer.columns.RowCells;
import dev.millrace.writer.columns.TableColumns;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds or creates the table of each collection, and caches the open tables. A table is
 * <em>open</em> once its columns have been read and a {@code Table} object exists to write to it.
 *
 * <p>Every method works inside the open transaction. A rollback makes the cache invalid, so call
 * {@link #forget} after it.
 */
public final class Catalog {
  private static final Logger LOG = LoggerFactory.getLogger(Catalog.class);

  /**
   * The interval between two rounds of {@code reviewColumns} is this time multiplied by the number
   * of open tables.
   */
  private static final long REVIEW_NANOS_PER_TABLE = TimeUnit.MILLISECONDS.toNanos(500);

  private final Dialect dialect;
  private final Connection connection;
  private final TableOptions config;

  /** The collections that get a new snapshot, because a user has dropped their tables. */
  private final Set<Namespace> droppedByUser = new HashSet<>();

  /**
   * The collections in {@code droppedByUser} whose tables the open transaction has created again.
   */
  private final Set<Namespace> recreated = new HashSet<>();

  private final TableNames names;
  private final ColumnWarnings warnings;

  /** Warns of rows that were written before the settings concealed one of their fields. */
  private final PrivateRows privateRows;

  private final CatalogParts parts;
  private final ForeignKeyCatalog foreignKeys;
  private final RowSecurity rowSecurity;

  /** Detects writes that a user's trigger or rule has silently skipped. */
  private final SkippedWrites skippedWrites;

  /** The tables that already had rows when this catalog assigned them to their collections. */
  private final Set<String> adoptedWithRows = new HashSet<>();

  /** Finds the tables again if their list in {@code millrace_collections} was lost. */
  private final UnrecordedTables unrecorded;

  private final ReplacedTables replaced;
  private @Nullable MismatchedRows mismatchedRows;

  private boolean skipsPrivateFieldUpdates;

  /**
   * Records the rows that a repeated snapshot has found unchanged and has not rewritten, so that
   * they are not deleted as outdated. Empty until {@code prepareSweeps}.
   */
  private Optional<UnchangedRows> unchangedRows = Optional.empty();

  /** Empty if the tables store only whole documents, without columns for fields. */
  private final Optional<TypedTables> typed;

  private final Map<Namespace, Reason> incomplete = new LinkedHashMap<>();

  /** Chooses the values of the column {@code changed_at}. */
  private final ChangeClock clock = new ChangeClock();

  private final OpenTables open;
  private long columnsReviewedNanos = System.nanoTime();
  private final TableDefinitions definitions;

  /**
   * @param typed whether tables have columns for fields
   */
  public Catalog(
      Database database,
      Connection connection,
      TableOptions config,
      boolean typed,
      String pipeline) {
    this.dialect = database.dialect();
    this.connection = connection;
    this.open = new OpenTables(dialect, connection);
    this.config = config;
    this.skippedWrites = new SkippedWrites(connection, dialect);
    this.names = new TableNames(dialect, connection, config.name());
    this.warnings = new ColumnWarnings(database, this::fillBySnapshot);
    this.privateRows = new PrivateRows(dialect, connection, config.columns().declared(), warnings);
    PostponedChanges postponed = new PostponedChanges(dialect, connection, pipeline);
    this.typed =
        typed
            ? Optional.of(
                new TypedTables(
                    database,
                    connection,
                    config,
                    names,
                    warnings,
                    postponed,
                    skippedWrites,
                    pipeline))
            : Optional.empty();
    this.parts =
        new CatalogParts(
            database.name(),
            dialect,
            connection,
            config,
            names,
            warnings,
            privateRows,
            postponed,
            this.typed);
    this.definitions = new TableDefinitions(parts);
    this.foreignKeys = new ForeignKeyCatalog(parts);
    this.rowSecurity = new RowSecurity(parts);
    this.unrecorded = new UnrecordedTables(parts);
    this.replaced = new ReplacedTables(this, parts);
  }

  /** Lists the indexes only once, because each of thousands of tables can ask. */
  MismatchedRows mismatchedRows() throws SQLException {
    if (mismatchedRows == null) {
      mismatchedRows = new MismatchedRows(connection, dialect);
    }
    return mismatchedRows;
  }

  public ForeignKeyCatalog foreignKeys() {
    return foreignKeys;
  }

  public ChangeClock clock() {
    return clock;
  }

  public RowSecurity rowSecurity() {
    return rowSecurity;
  }

  public SkippedWrites skippedWrites() {
    return skippedWrites;
  }

  /** Returns the connection, settings and helpers that the classes of this package share. */
  public CatalogParts parts() {
    return parts;
  }

  /**
   * Prepares the bookkeeping for sweeps. Call it before {@link #sweeps}, and before a table is
   * opened.
   */
  public void prepareSweeps(String pipeline) throws SQLException {
    unchangedRows = Optional.of(new UnchangedRows(dialect, connection, pipeline));
  }

  public Sweeps sweeps() {
    return new Sweeps(this, parts, unchangedRows.orElseThrow());
  }

  public DropsAndRenames dropsAndRenames() {
    return new DropsAndRenames(this, parts);
  }

  public SettingsReview settings() {
    return new SettingsReview(this, parts);
  }

  public UnrecordedTables unrecorded() {
    return unrecorded;
  }

  public ReplacedTables replaced() {
    return replaced;
  }

  boolean wasAdoptedWithRows(String table) {
    return adoptedWithRows.contains(table);
  }

  /**
   * Requests a snapshot, unless the table has no {@code version} column. A snapshot would first
   * empty such a table, so the user must decide.
   */
  void fillBySnapshot(Namespace namespace, Reason reason) throws SQLException {
    Optional<String> name = nameOf(namespace);
    boolean isVersioned =
        name.isEmpty()
            || dialect
                .metadata()
                .optionalColumns(connection, name.get())
                .map(OptionalColumns::versioned)
                .orElse(true);
    if (isVersioned) {
      markIncomplete(namespace, reason);
    }
  }

  public List<Finding> columnWarnings() {
    return warnings.all();
  }

  public MismatchCounts mismatches() {
    return warnings.counts();
  }

  /**
   * Keeps this catalog from updating {@code millrace_private_fields}, which lists the fields whose
   * values are concealed in each table. This is for a caller that only rewrites stored documents,
   * and does not know which fields the settings conceal.
   */
  public void skipPrivateFieldUpdates() {
    skipsPrivateFieldUpdates = true;
  }

  /** Creates Millrace's own tables, in which it describes the tables of the collections. */
  public void create() throws SQLException {
    names.create();
    privateRows.create();
    replaced.create();
    parts.postponed().create();
    if (typed.isPresent()) {
      typed.get().create();
      if (config.columns().rules().hasRelatedTables()) {
        new RelatedTables(dialect, connection).create();
      }
    }
  }

  /**
   * Returns the collection's table, and creates it if necessary.
   *
   * @throws MillraceException {@code Fatal} if an existing table lacks Millrace's columns
   */
  public Table table(Namespace namespace) throws SQLException {
    return tableFor(List.of(), namespace);
  }

  /**
   * Returns the collection's table from the cache, or else opens it, and creates it if necessary.
   *
   * @param firstRows the rows whose fields get columns if the table must be created
   */
  private Table tableFor(Collection<Row> firstRows, Namespace namespace) throws SQLException {
    Table table = open.get(namespace);
    if (table == null) {
      // If no table is recorded for the collection, names.free() picks a name that no other
      // collection uses.
      Optional<String> known = nameOf(namespace);
      String name =
          known.isPresent()
              ? known.get()
              : createOrAdopt(namespace, names.free(namespace), firstRows);
      if (droppedByUser.contains(namespace) && !dialect.metadata().exists(connection, name)) {
        definitions.create(namespace, name, firstRows);
        recreated.add(namespace);
      }
      open.makeRoom();
      table = openTable(namespace, name);
      open.put(namespace, table);
    }
    return table;
  }

  private Table openTable(Namespace namespace, String name) throws SQLException {
    OptionalColumns columns = definitions.columns(name);
    Optional<Table.Typed> fields =
        typed.isPresent() ? Optional.of(typed.get().open(namespace, name)) : Optional.empty();
    TableShape shape =
        new TableShape(
            name,
            columns,
            config.softDeletes(),
            fields.map(it -> it.columns().present()),
            fields.map(it -> it.columns().waiting()).orElse(List.of()),
            fields.isPresent() && canStoreRest(columns, fields.get().columns()));
    List<RelatedRows> related =
        typed.isPresent() ? typed.get().related(namespace, shape) : List.of();
    for (RelatedRows each : related) {
      each.snapshotReason().ifPresent(reason -> markIncomplete(namespace, reason));
    }
    if (!skipsPrivateFieldUpdates) {
      privateRows.opened(
          namespace, name, related.stream().anyMatch(HistoryTable.class::isInstance));
    }
    Table table = new Table(connection, dialect, shape, clock, fields, related, skippedWrites);
    if (unchangedRows.isPresent()) {
      table.compareSnapshots(namespace, unchangedRows.get());
    }
    return table;
  }

  /**
   * Whether the column {@code document} may leave out the values that other columns hold ({@code
   * document: rest}). That requires the column {@code version}: without it Millrace takes no
   * automatic snapshot, so nothing would restore the values of a dropped column.
   */
  private boolean canStoreRest(OptionalColumns own, TableColumns table) throws SQLException {
    return config.columns().storesRest()
        && own.versioned()
        && !table.rules().history()
        && definitions.hasUnaltered(table.name(), table.present());
  }

  /**
   * Returns the collections that are due for {@link #reviewColumns}. If a review is due, this also
   * starts the interval until the next one.
   */
  public List<Namespace> takeDueForReview() {
    if (!config.columns().storesRest()
        || System.nanoTime() - columnsReviewedNanos
            < REVIEW_NANOS_PER_TABLE * open.collections().size()) {
      return List.of();
    }
    columnsReviewedNanos = System.nanoTime();
    return List.copyOf(open.collections());
  }

  /**
   * Checks whether a user has dropped or altered a column that had the only copy of its values. If
   * so, opens the table again, which requests a snapshot. Waiting for a write to fail is not
   * enough: the table may get no writes, and a column of another type may accept them.
   */
  public void reviewColumns(Namespace namespace) throws SQLException {
    Table table = open.get(namespace);
    if (table != null
        && table.shape().storesRest()
        && (!definitions.hasUnaltered(table.shape().name(), table.columns().present())
            || new ColumnNumbers(dialect, connection).isAnyReplaced(table.shape().name()))) {
      close(namespace);
      table(namespace);
    }
  }

  /** Returns the collection's table, after adding columns for the new fields of these rows. */
  public Table table(Namespace namespace, Collection<Row> rows) throws SQLException {
    Table table = tableFor(rows, namespace);
    if (typed.isPresent()) {
      if (!typed.get().hasCurrentTypes(table.columns())) {
        close(namespace);
        table = table(namespace);
      }
      // Warn if the collection has a history table, but MongoDB records no post-images for it.
      typed.get().reviewImages(table.columns());
      List<List<Cell>> cells = RowCells.of(rows);
      table = withTypes(table, namespace, typed.get().firstTypes(table.columns(), cells), cells);
      table = withColumns(table, namespace, typed.get().plan(table.columns(), cells), cells);
    }
    table.prepare(rows);
    return table;
  }

  /** Returns the collection's table for {@link Table#convertAhead}, if it is open. Thread-safe. */
  public Optional<Table> peek(Namespace namespace) {
    return Optional.ofNullable(open.peek(namespace));
  }

  /** Gives types to columns whose fields were always null so far, and returns the updated table. */
  Table withTypes(
      Table table,
      Namespace namespace,
      Map<FieldColumn, Optional<ColumnType>> types,
      List<List<Cell>> rows)
      throws SQLException {
    if (types.isEmpty()) {
      return table;
    }
    close(namespace);
    typed.orElseThrow().settle(table.columns(), types, rows);
    return table(namespace);
  }

  /** Returns the collections that are due for {@link #takeTypesOfNamesakes}, and forgets them. */
  public List<Namespace> takeAwaitingTypes() {
    return typed.map(it -> it.tenants().takeAwaitingTypes()).orElse(List.of());
  }

  /** Gives the columns whose fields were always null the types that other databases have now. */
  public void takeTypesOfNamesakes(Namespace namespace) throws SQLException {
    if (hasOwnColumns(namespace)) {
      close(namespace);
      typed.orElseThrow().takeTypesOfNamesakes(namespace, nameOf(namespace).orElseThrow());
    }
  }

  /** Adds the planned columns, and returns the updated table. */
  Table withColumns(Table table, Namespace namespace, ColumnPlan plan, List<List<Cell>> rows)
      throws SQLException {
    if (typed.isEmpty() || plan.isEmpty()) {
      return table;
    }
    TableShape shape = table.shape();
    String name = shape.name();
    close(namespace);
    // An unused table may be dropped and created again with the new columns. Attachments are what
    // users would lose by that, such as views and indexes.
    boolean isUnused =
        shape.columns().versioned()
            && !rows(name, shape.columns()).hasRowWhere(TableRows.ALL)
            && definitions.attachments(name).isEmpty();
    typed.get().add(table.columns(), plan, rows, isUnused);
    return table(namespace);
  }

  /** Assigns a table to the collection. Creates it, or adopts an existing one of this name. */
  String createOrAdopt(Namespace namespace, String name, Collection<Row> firstRows)
      throws SQLException {
    if (typed.isPresent() && !firstRows.isEmpty()) {
      // Other databases find the new columns only through the record of the table's name.
      typed.get().tenants().choosing(() -> provide(namespace, name, firstRows));
    } else {
      provide(namespace, name, firstRows);
    }
    return name;
  }

  private void provide(Namespace namespace, String name, Collection<Row> firstRows)
      throws SQLException {
    if (!dialect.metadata().exists(connection, name)) {
      definitions.create(namespace, name, firstRows);
    } else {
      new TableNumbers(dialect, connection).record(name);
      if (inventory().hasRows(name)) {
        adoptedWithRows.add(name);
        privateRows.takenOver(name);
      }
      if (typed.isPresent()) {
        typed.get().adopted(name);
      } else {
        // This pipeline writes only whole documents. Warn if the table has columns for fields,
        // because they will not be updated.
        ColumnOrder.of(dialect.metadata().columnNames(connection, name))
            .ifPresent(it -> warnings.unwritten(name, it.original()));
      }
    }
    assign(namespace, name);
  }

  /** Records that this table belongs to the collection, and warns of conflicts over its name. */
  void assign(Namespace namespace, String name) throws SQLException {
    names.historyWithoutOwner(name).ifPresent(it -> warnings.historyOfUnknownOwner(namespace, it));
    names.sharedName(namespace, name).ifPresent(warnings::add);
    names.add(namespace, name);
  }

  TableRows rows(String name, OptionalColumns columns) {
    return new TableRows(connection, dialect, name, columns, skippedWrites);
  }

  public Optional<TableShape> shapeIfOpen(Namespace namespace) {
    return Optional.ofNullable(open.get(namespace)).map(Table::shape);
  }

  /** See {@link TypedTables#refreshHistory}. It does not open the collection's table. */
  public void refreshHistory(Namespace namespace, String table, List<String> ids)
      throws SQLException {
    if (typed.isPresent() && typed.get().hasHistory(namespace)) {
      typed.get().refreshHistory(namespace, definitions.shape(table), ids);
    }
  }

  /** Makes the next write read the definitions of the collection's tables again. */
  public void close(Namespace namespace) throws SQLException {
    open.close(namespace);
  }

  /**
   * Returns the collections in whose open tables another program has changed Millrace's own
   * columns, such as {@code version} or {@code deleted_at}.
   */
  public Set<Namespace> altered() throws SQLException {
    return open.altered();
  }

  public TableInventory inventory() {
    return new TableInventory(dialect, connection, names);
  }

  /** Records that a user has dropped these collections' tables. Their next use creates them. */
  public void markForRecreation(Set<Namespace> collections) {
    droppedByUser.addAll(collections);
  }

  boolean awaitsRecreation(Namespace namespace) {
    return droppedByUser.contains(namespace);
  }

  /** All collections with their tables' names. */
  public Map<Namespace, String> known() throws SQLException {
    return names.known();
  }

  public Optional<String> nameOf(Namespace namespace) throws SQLException {
    return names.of(namespace);
  }

  /** Returns the collections that need a new snapshot to fill their tables, with the reasons. */
  public Map<Namespace, Reason> incomplete() {
    return incomplete;
  }

  /**
   * Adds a collection to {@link #incomplete}. If the collection is already listed because its table
   * has lost values, that reason is kept. A pipeline with {@code snapshot: never} stops when it
   * sees that reason, and would wrongly continue if another reason replaced it.
   */
  public void markIncomplete(Namespace namespace, Reason reason) {
    incomplete.merge(
        namespace, reason, (earlier, next) -> earlier.is(Reason.Kind.VALUES_LOST) ? earlier : next);
  }

  public void markIncomplete(Namespace namespace, String text) {
    markIncomplete(namespace, Reason.other(text));
  }

  /** Whether the collection has a table with the columns that Millrace needs. */
  public boolean hasOwnColumns(Namespace namespace) throws SQLException {
    Optional<String> name = nameOf(namespace);
    return name.isPresent()
        && dialect.metadata().optionalColumns(connection, name.get()).isPresent();
  }

  /**
   * Whether a user has dropped the collection's table, and Millrace does not yet plan a new one.
   */
  public boolean isGone(Namespace namespace) throws SQLException {
    Optional<String> name = nameOf(namespace);
    return name.isPresent()
        && !droppedByUser.contains(namespace)
        && !dialect.metadata().exists(connection, name.get());
  }

  /**
   * Call it after a commit. The tables that the transaction has recreated then no longer count as
   * dropped, so that {@code isGone} detects another drop.
   */
  public void committed() {
    mismatches().committed();
    droppedByUser.removeAll(recreated);
    recreated.clear();
  }

  /**
   * Call it at a savepoint, and run the result after a rollback to that savepoint. It closes these
   * collections' tables, and restores what the catalog knew at the savepoint.
   */
  public Runnable prepareUndo(Set<Namespace> names) {
    Map<Namespace, Reason> wereIncomplete = new LinkedHashMap<>(incomplete);
    Set<Namespace> wereRecreated = Set.copyOf(recreated);
    Runnable undoMissingValues = mismatches().prepareUndo();
    return () -> {
      forget(names);
      incomplete.putAll(wereIncomplete);
      recreated.addAll(wereRecreated);
      undoMissingValues.run();
    };
  }

  /** Discards the cached state of these collections, after a rollback of their work. */
  public void forget(Set<Namespace> names) {
    incomplete.keySet().removeAll(names);
    recreated.removeAll(names);
    rowSecurity.rolledBack();
    skippedWrites.rolledBack();
    mismatches().rolledBack(names);
    for (Namespace name : names) {
      try {
        close(name);
      } catch (SQLException e) {
        LOG.trace("closing statements", e);
      }
    }
  }

  /** Discards the cached state after a rollback of the whole transaction. */
  public void forget() {
    forget(Set.copyOf(open.collections()));
    incomplete.clear();
    recreated.clear();
    mismatches().rolledBack();
  }
}
