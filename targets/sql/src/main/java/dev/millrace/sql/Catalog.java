package dev.millrace.sql;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Row;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableStep;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tables of collections: creates, finds, renames and drops them.
 *
 * <p>Every method works inside the transaction that is open. When that fails, so do the names
 * remembered here: {@link #forget} them.
 */
final class Catalog {
  private static final Logger LOG = LoggerFactory.getLogger(Catalog.class);

  /** Statements kept open: some 10 KiB each, and a deployment may have ten thousand collections. */
  private static final int MAX_OPEN = 200;

  /** Across a network, opening a table costs round trips, and an open one keeps no statements. */
  private static final int MAX_OPEN_REMOTE = 2_000;

  /** How many attachments a message names. */
  private static final int SHOWN = 5;

  private final String database;
  private final Dialect dialect;
  private final Connection connection;
  private final StatementQueue queue;
  private final TableOptions config;

  /** The code suffix of the warning that Millrace will delete rows of another writer. */
  static final String OVER = "OVER";

  /** The name suffix of the table that keeps the rows which Millrace did not write. */
  private static final String BEFORE = "_before_millrace";

  /** Tables that a person made and filled, and that a collection has since this start. */
  private final Set<String> foreign = new HashSet<>();

  /** Those of them whose rows the open transaction has saved and deleted. */
  private final Map<Namespace, String> emptied = new HashMap<>();

  /** Collections that are copied anew, as their tables are gone. */
  private final Set<Namespace> vanished = new HashSet<>();

  /** Those of them whose tables the transaction that is open made. */
  private final Set<Namespace> madeAgain = new HashSet<>();

  private final TableNames names;
  private final ColumnWarnings warnings;
  private final PrivateRows privateRows;
  private boolean keepsPrivateNotes;

  /** Empty if tables have documents alone. */
  private final Optional<TypedTables> typed;

  /** As {@link #incomplete()}. */
  private final Map<Namespace, String> incomplete = new LinkedHashMap<>();

  /** Least recently used first. */
  private final Map<Namespace, Table> open = new LinkedHashMap<>(16, 0.75f, true);

  /** Of tables that have documents alone, or that are only looked at. */
  Catalog(Database database, Connection connection, TableOptions config) {
    this(database, connection, config, false);
  }

  /**
   * @param typed whether tables have columns for fields
   */
  Catalog(Database database, Connection connection, TableOptions config, boolean typed) {
    this.database = database.name();
    this.dialect = database.dialect();
    this.connection = connection;
    this.queue = StatementQueue.of(connection);
    this.config = config;
    this.names = new TableNames(dialect, connection, config.name());
    this.warnings = new ColumnWarnings(database, this::fillBySnapshot);
    this.privateRows = new PrivateRows(dialect, connection, config.columns().declared(), warnings);
    this.typed =
        typed
            ? Optional.of(
                new TypedTables(
                    database, connection, config.columns(), config.softDeletes(), names, warnings))
            : Optional.empty();
  }

  /** A snapshot first empties a table without versions. So there a person decides. */
  private void fillBySnapshot(Namespace namespace, String reason) throws SQLException {
    Optional<String> name = nameOf(namespace);
    boolean isVersioned =
        name.isEmpty()
            || dialect
                .metadata()
                .optionalColumns(connection, name.get())
                .map(OptionalColumns::versioned)
                .orElse(true);
    if (isVersioned) {
      incomplete.put(namespace, reason);
    }
  }

  List<Finding> columnWarnings() {
    return warnings.all();
  }

  MismatchCounts mismatches() {
    return warnings.counts();
  }

  /** For a caller that only rewrites stored documents, and does not know the private fields. */
  void keepPrivateNotes() {
    keepsPrivateNotes = true;
  }

  void create() throws SQLException {
    names.create();
    privateRows.create();
    if (typed.isPresent()) {
      typed.get().create();
    }
  }

  /**
   * The collection's table, made where there is none.
   *
   * @throws MillraceException {@code Fatal} where there is one that is not ours
   */
  Table table(Namespace namespace) throws SQLException {
    return tableFor(List.of(), namespace);
  }

  /**
   * @param first a table that is made has columns for their fields
   */
  private Table tableFor(Collection<Row> first, Namespace namespace) throws SQLException {
    Table table = open.get(namespace);
    if (table == null) {
      Optional<String> known = nameOf(namespace);
      String name =
          known.isPresent() ? known.get() : enter(namespace, names.free(namespace), first);
      if (vanished.contains(namespace) && !dialect.metadata().exists(connection, name)) {
        make(namespace, name, first);
        madeAgain.add(namespace);
      }
      closeEldest();
      OptionalColumns columns = columns(name);
      Optional<Table.Typed> fields =
          typed.isPresent() ? Optional.of(typed.get().open(namespace, name)) : Optional.empty();
      TableShape shape =
          new TableShape(
              name, columns, config.softDeletes(), fields.map(it -> it.columns().present()));
      List<RelatedRows> related =
          typed.isPresent() ? typed.get().related(namespace, shape) : List.of();
      for (RelatedRows each : related) {
        each.lacks().ifPresent(reason -> incomplete.put(namespace, reason));
      }
      if (!keepsPrivateNotes) {
        privateRows.opened(
            namespace, name, related.stream().anyMatch(HistoryTable.class::isInstance));
      }
      table = new Table(connection, dialect, shape, fields, related);
      open.put(namespace, table);
    }
    return table;
  }

  private TableShape shape(String name) throws SQLException {
    OptionalColumns columns = columns(name);
    return new TableShape(name, columns, config.softDeletes(), fieldColumns(name));
  }

  private Optional<List<FieldColumn>> fieldColumns(String name) throws SQLException {
    return typed.isPresent() ? Optional.of(typed.get().columns(name)) : Optional.empty();
  }

  /**
   * As {@link #table(Namespace)}, with a column for each field that one of these rows has a value
   * in.
   */
  Table table(Namespace namespace, Collection<Row> rows) throws SQLException {
    Table table = tableFor(rows, namespace);
    if (typed.isPresent()) {
      typed.get().reviewImages(table.columns());
      table = withColumns(table, namespace, typed.get().plan(table.columns(), cells(rows)));
    }
    table.prepare(rows);
    return table;
  }

  static List<List<Cell>> cells(Collection<Row> rows) {
    List<List<Cell>> cells = new ArrayList<>(rows.size());
    for (Row row : rows) {
      switch (row) {
        case Row.Put put -> cells.add(put.fields().cells());
        case Row.Marked marked -> cells.add(marked.fields().cells());
        case Row.Gone gone -> {}
        case Row.Misfit misfit -> {}
      }
    }
    return cells;
  }

  private Table withColumns(Table table, Namespace namespace, ColumnPlan plan) throws SQLException {
    if (typed.isEmpty() || plan.isEmpty()) {
      return table;
    }
    TableShape shape = table.shape();
    String name = shape.name();
    close(namespace);
    boolean isUnused =
        shape.columns().versioned()
            && !rows(name, shape.columns()).isAny(TableRows.ALL)
            && attachments(name).isEmpty();
    typed.get().add(table.columns(), plan, isUnused);
    return table(namespace);
  }

  /** What people would lose with the table. */
  private List<String> attachments(String name) throws SQLException {
    return dialect
        .metadata()
        .attachments(
            connection, name, typed.isPresent() ? typed.get().ownColumns(name) : List.of());
  }

  /** Makes a table, or takes over one that is there and has our columns. */
  private String enter(Namespace namespace, String name, Collection<Row> first)
      throws SQLException {
    if (!dialect.metadata().exists(connection, name)) {
      make(namespace, name, first);
    } else if (inventory().hasRows(name)) {
      foreign.add(name);
      privateRows.takenOver(name);
      LOG.warn(
          "{}: {}: table {} contains rows that Millrace did not write. A snapshot of collection {} {} every row whose document does not exist in MongoDB, and save it in table {}. To keep the table as it is, stop the pipeline now and choose other table names with `sink.table`",
          dialect.code(OVER),
          database,
          name,
          namespace,
          ExistingRows.effect(config),
          names.unused(name + BEFORE));
    }
    assign(namespace, name);
    return name;
  }

  private void assign(Namespace namespace, String name) throws SQLException {
    names.historyWithoutOwner(name).ifPresent(it -> warnings.historyOfUnknownOwner(namespace, it));
    names.sharedName(namespace, name).ifPresent(warnings::add);
    names.add(namespace, name);
  }

  /** Warns of names that differ from the settings. */
  void reviewNames(StateTable state, Checkpoint checkpoint) throws SQLException {
    new NamePlanner(dialect, connection, config, state).warnings(checkpoint).forEach(warnings::add);
  }

  private TableRows rows(String name, OptionalColumns columns) {
    return new TableRows(connection, dialect, name, columns);
  }

  /**
   * A collection is about to be copied. Rows stay until they are swept, so that readers have them
   * meanwhile. Without versions no sweep could tell which to remove: they go now, and what is there
   * comes with the copy.
   */
  void reset(TableStep.Reset step, RowsOneByOne oneByOne) throws SQLException {
    mismatches().cleared(step.namespace());
    Namespace namespace = step.namespace();
    Table table = table(namespace);
    if (typed.isPresent() && TextIds.areNeededIn(table.columns(), dialect, connection)) {
      // Every row has a value for this column, so only a snapshot can fill it.
      table = withColumns(table, namespace, TextIds.COLUMN);
    }
    incomplete.remove(namespace);
    if (!table.isVersioned() && !step.keepsRows()) {
      if (foreign.remove(table.shape().name())) {
        emptied.put(namespace, table.shape().name());
        save(table.shape(), TableRows.ALL);
      }
      removeAll(table, namespace, step.version(), oneByOne);
    }
  }

  private void removeAll(Table table, Namespace namespace, String version, RowsOneByOne oneByOne)
      throws SQLException {
    remove(
        table,
        () -> table.removeAll(version),
        table.isVersioned() ? "coalesce(version, '') <= '%s'".formatted(version) : TableRows.ALL,
        namespace,
        version,
        oneByOne);
  }

  /** A collection is copied: what has an earlier version than this is gone. */
  void sweep(TableStep.Sweep step, RowsOneByOne oneByOne) throws SQLException {
    Namespace namespace = step.namespace();
    String version = step.version();
    Table table = table(namespace);
    String earlier =
        table.isVersioned() ? "coalesce(version, '') < '%s'".formatted(version) : TableRows.ALL;
    if (table.isVersioned() && !step.keepsRows()) {
      save(
          table.shape(),
          earlier + " AND length(coalesce(version, '')) <> %d".formatted(version.length()));
      remove(table, () -> table.sweep(version), earlier, namespace, version, oneByOne);
    }
    boolean hasOlderRows =
        step.keepsRows() && rows(table.shape().name(), table.shape().columns()).isAny(earlier);
    if (hasOlderRows) {
      privateRows.kept(namespace, table.shape().name(), earlier);
    } else {
      privateRows.renewed(namespace, table.shape().name());
    }
    if (typed.isPresent()) {
      typed.get().swept(namespace, table.shape());
      if (typed.get().hasHistory(namespace) && !hasOlderRows) {
        privateRows.historyRenewed(namespace, table.shape().name());
      }
    }
  }

  private void remove(
      Table table,
      TableRows.Statements all,
      String condition,
      Namespace namespace,
      String version,
      RowsOneByOne oneByOne)
      throws SQLException {
    rows(table.shape().name(), table.shape().columns())
        .remove(
            all,
            config.softDeletes() ? condition + " AND deleted_at IS NULL" : condition,
            this,
            namespace,
            version,
            oneByOne);
  }

  /** Keeps rows that are about to be deleted, and that a person wrote. */
  private void save(TableShape table, String condition) throws SQLException {
    if (!table.softDeletes() && rows(table.name(), table.columns()).isAny(condition)) {
      String copy = names.unused(table.name() + BEFORE);
      dialect.ddl().createPrivateCopy(connection, table.name(), copy, condition);
      LOG.warn(
          "{}: {}: Millrace deletes rows of table {} whose documents do not exist in MongoDB. Because they have no `version` of Millrace, another program may need them: they are saved in table {}",
          dialect.code(OVER),
          database,
          table.name(),
          copy);
    }
  }

  private void make(Namespace namespace, String name, Collection<Row> first) throws SQLException {
    privateRows.renewed(namespace, name);
    if (typed.isPresent()) {
      typed.get().make(namespace, name, cells(first));
    } else {
      Queries.enqueue(
          connection,
          "CREATE TABLE %s (%s, %s, %s%s)"
              .formatted(
                  dialect.quoted(name),
                  dialect.ddl().keyColumn(),
                  dialect.ddl().documentColumn(),
                  dialect.ddl().versionColumn(),
                  config.softDeletes() ? ", deleted_at " + dialect.ddl().timestampType() : ""));
    }
  }

  /** Returns the table's optional columns. Adds {@code deleted_at} if soft deletes need it. */
  private OptionalColumns columns(String name) throws SQLException {
    OptionalColumns columns =
        dialect
            .metadata()
            .optionalColumns(connection, name)
            .orElseThrow(() ->
                Failure.fatal(
                    dialect.code("TABLE"),
                    "%s: \"%s\" already exists, but is not a table with the columns that Millrace needs (id TEXT PRIMARY KEY, document, version). Rename it, or choose other table names with `sink.table`"
                        .formatted(database, name)));
    if (typed.isPresent()) {
      typed.get().addOwnColumns(name);
    }
    if (config.softDeletes() && !columns.marking()) {
      Queries.enqueue(
          connection,
          "ALTER TABLE %s ADD COLUMN deleted_at %s"
              .formatted(dialect.quoted(name), dialect.ddl().timestampType()));
      return columns.withMarks();
    }
    return columns;
  }

  TableInventory inventory() {
    return new TableInventory(dialect, connection, names);
  }

  /** A user dropped the tables of these collections; they are made again with their first rows. */
  void makeAgain(Set<Namespace> collections) {
    vanished.addAll(collections);
  }

  /** Whether a sink ever wrote here. */
  boolean isThere() throws SQLException {
    return names.isThere();
  }

  /** All collections with their tables' names. */
  Map<Namespace, String> known() throws SQLException {
    return names.known();
  }

  Optional<String> nameOf(Namespace namespace) throws SQLException {
    return names.of(namespace);
  }

  /**
   * The rows go with their collection, or are marked, unless they are to stay.
   *
   * @param oneByOne as for {@link #rename}
   */
  void drop(Namespace namespace, String version, RowsOneByOne oneByOne) throws SQLException {
    drop(namespace, version, oneByOne, false);
  }

  private void drop(Namespace namespace, String version, RowsOneByOne oneByOne, boolean isRefill)
      throws SQLException {
    mismatches().cleared(namespace);
    incomplete.remove(namespace);
    typed.ifPresent(it -> it.dropped(namespace));
    if (config.keepOnDrop()) {
      return;
    }
    if (!config.softDeletes()) {
      remove(namespace, version, oneByOne, isRefill);
    } else if (nameOf(namespace).isPresent()) {
      removeAll(table(namespace), namespace, version, oneByOne);
    }
  }

  /**
   * Drops the table; or deletes its rows alone, if people would lose what they attached to it. The
   * collection has that table then, should there ever be one of its name again.
   */
  private void remove(Namespace namespace, String version, RowsOneByOne oneByOne, boolean isRefill)
      throws SQLException {
    close(namespace);
    Optional<String> name = nameOf(namespace);
    if (name.isEmpty()) {
      return;
    }
    dropRelated(namespace, name.get(), version);
    List<String> attached = new ArrayList<>(attachments(name.get()));
    if (isRefill && hasOlderNames(namespace, name.get()) && hasOwnColumns(namespace)) {
      attached.add("its names, which queries use");
    }
    if (attached.isEmpty()) {
      Queries.enqueue(connection, "DROP TABLE IF EXISTS " + dialect.quoted(name.get()));
      if (typed.isPresent()) {
        typed.get().forget(name.get());
      }
      names.remove(namespace);
      names.reserve(namespace, name.get());
      privateRows.dropped(name.get());
      return;
    }
    LOG.info(
        "{}: collection {} was dropped, replaced or renamed. Millrace deletes the rows of table {} and keeps the table, because of: {}",
        database,
        namespace,
        name.get(),
        shown(attached));
    rows(name.get(), columns(name.get())).delete(this, namespace, version, oneByOne);
  }

  private boolean hasOlderNames(Namespace namespace, String table) throws SQLException {
    return !(dialect.isSameName(table, names.configured(namespace))
            || names.isSubstitute(namespace, table))
        || (typed.isPresent() && typed.get().hasOlderNames(namespace, table));
  }

  private void dropRelated(Namespace namespace, String name, String version) throws SQLException {
    if (typed.isPresent() && typed.get().rules(namespace).hasRelatedTables()) {
      if (!dialect.metadata().exists(connection, name)) {
        // A person dropped it, but its history and child tables are still there.
        make(namespace, name, List.of());
      }
      for (RelatedRows each : typed.get().related(namespace, shape(name))) {
        each.dropped(version);
        each.close();
      }
    }
  }

  private static String shown(List<String> attached) {
    int more = attached.size() - SHOWN;
    return String.join(", ", attached.subList(0, Math.min(SHOWN, attached.size())))
        + (more > 0 ? ", and %d more".formatted(more) : "");
  }

  /**
   * The rows follow their collection to its new name, also to one that is not followed itself: they
   * then stay as they were. What was at that name was dropped by this; where its rows stay, as they
   * were or marked, the arriving rows join them, and replace them where they are of the same
   * document. A table to which people attached something stays at its name: they mean the
   * collection of that name, and expect to find it there when another one takes the name.
   *
   * @param oneByOne for rows that a table does not accept or give up together with all others
   */
  void rename(Namespace from, Namespace to, String version, RowsOneByOne oneByOne)
      throws SQLException {
    drop(to, version, oneByOne, true);
    mismatches().renamed(from, to);
    typed.ifPresent(it -> it.dropped(from));
    Optional<String> arriving = nameOf(from);
    if (arriving.isEmpty()) {
      return;
    }
    if (vanished.contains(from)) {
      table(from);
    }
    close(from);
    if (typed.isEmpty()) {
      bringRows(arriving.get(), from, to, version, oneByOne);
      return;
    }
    close(to);
    typed.get().withoutHistory(to, () -> bringRows(arriving.get(), from, to, version, oneByOne));
    close(to);
    if (typed.get().hasHistory(to)) {
      typed.get().arrived(shape(nameOf(to).orElseThrow()), version);
    }
  }

  private void bringRows(
      String name, Namespace from, Namespace to, String version, RowsOneByOne oneByOne)
      throws SQLException {
    if (nameOf(to).isPresent() || !move(name, from, to, version)) {
      TableShape arrived = shape(name);
      Table target = table(to);
      if (typed.isPresent()) {
        Table.Typed source = typed.get().open(from, arrived.name());
        target = withColumns(target, to, typed.get().planLike(target.columns(), source.columns()));
        source.review().copied(source.columns(), target.columns());
      }
      new TableRows(connection, dialect, arrived).copy(this, to, target.shape(), oneByOne);
      remove(from, version, oneByOne, false);
    }
    Optional.ofNullable(incomplete.remove(from)).ifPresent(reason -> incomplete.put(to, reason));
    if (typed.isPresent()) {
      if (!typed.get().rules(from).equals(typed.get().rules(to))) {
        incomplete.put(to, "its rows come from %s, which has other columns".formatted(from));
      } else if (!typed.get().rules(to).childTables().isEmpty()) {
        incomplete.put(to, "its child tables lack the rows of %s".formatted(from));
      }
      if (typed.get().rules(to).hasRelatedTables()) {
        table(to).replaced(version);
      }
    }
  }

  /**
   * Finds the columns that the settings leave without values.
   *
   * @param before the rules of the last start
   * @param tables of the pipeline's collections
   */
  void settingsChanged(ColumnRules before, Map<Namespace, String> tables) throws SQLException {
    queue.together(
        tables.entrySet(),
        entry -> {
          if (typed.isPresent() && !vanished.contains(entry.getKey())) {
            typed
                .get()
                .settingsChanged(entry.getKey(), entry.getValue(), before.of(entry.getKey()));
          }
        });
  }

  /** Warns of rows from before a field became private. */
  void reviewPrivateRows(CopyState snapshots) throws SQLException {
    Map<Namespace, String> tables = known();
    privateRows.reviewKept(tables, snapshots);
    if (typed.isPresent()) {
      privateRows.reviewHistories(tables);
    }
  }

  /** Whether there are child tables or histories, or the configuration asks for some. */
  boolean hasRelatedTables() throws SQLException {
    return typed.isPresent()
        && (config.columns().rules().hasRelatedTables()
            || !new RelatedTables(dialect, connection).all().isEmpty());
  }

  /**
   * Creates the child tables and histories that the configuration has asked for since the last
   * start, and notes which ones it no longer asks for.
   *
   * @param tables of the pipeline's collections; others may be in the same place
   */
  void createRelatedTables(Map<Namespace, String> tables) throws SQLException {
    if (typed.isEmpty()) {
      return;
    }

    typed.get().noteCurrentRelated(tables);
    Set<List<String>> named = new HashSet<>();
    new RelatedTables(dialect, connection)
        .all()
        .forEach(it -> named.add(List.of(it.table(), it.path())));
    List<Map.Entry<Namespace, String>> complete = new ArrayList<>();
    for (Map.Entry<Namespace, String> entry : tables.entrySet()) {
      FieldRules rules = typed.get().rules(entry.getKey());
      if (!rules.hasRelatedTables() || vanished.contains(entry.getKey())) {
        continue;
      }
      String table = entry.getValue();
      if (rules.childTables().stream().allMatch(path -> named.contains(List.of(table, path)))
          && (!rules.history() || named.contains(List.of(table, RelatedTables.HISTORY)))) {
        complete.add(entry);
      } else {
        // One after the other, because two new tables can ask for the same name.
        openIfWritable(entry.getKey(), table);
      }
    }
    queue.together(complete, entry -> openIfWritable(entry.getKey(), entry.getValue()));
  }

  /** A table that rejects writes is suspended when the next row comes, not here. */
  private void openIfWritable(Namespace namespace, String name) throws SQLException {
    if (dialect.metadata().optionalColumns(connection, name).isPresent()) {
      table(namespace);
    }
  }

  /** Collections whose tables lack something that only a new snapshot brings, with the reasons. */
  Map<Namespace, String> incomplete() {
    return incomplete;
  }

  /**
   * Gives the table the name that its collection has now.
   *
   * @return false if it has to stay, or there is a table already
   */
  private boolean move(String name, Namespace from, Namespace to, String version)
      throws SQLException {
    names.remove(from);
    String next = names.freeOfOthers(to);
    if (dialect.isSameName(next, name)) {
      // A database that takes both for one refuses to change nothing but the case.
      names.add(to, name);
      return true;
    }
    if (!dialect.metadata().exists(connection, next)
        && typed.map(it -> it.haveSameNames(from, to)).orElse(true)
        && attachments(name).isEmpty()) {
      dropRelated(from, name, version);
      Queries.enqueue(connection, dialect.ddl().renameTableSql(name, next));
      if (typed.isPresent()) {
        typed.get().rename(name, next);
      }
      assign(to, next);
      names.reserve(from, name);
      privateRows.renamed(name, next);
      return true;
    }
    names.add(from, name);
    enter(to, next, List.of());
    return false;
  }

  private void closeEldest() throws SQLException {
    if (open.size() >= (queue.canHold() ? MAX_OPEN_REMOTE : MAX_OPEN)) {
      Iterator<Table> tables = open.values().iterator();
      Table eldest = tables.next();
      tables.remove();
      eldest.close();
    }
  }

  private void close(Namespace namespace) throws SQLException {
    Table table = open.remove(namespace);
    if (table != null) {
      table.close();
    }
  }

  /**
   * The collections in whose tables somebody changed our columns since they were looked at. Ignores
   * tables that do not exist, as after a rollback.
   */
  Set<Namespace> altered() throws SQLException {
    Set<Namespace> found = new LinkedHashSet<>();
    queue.together(
        open.entrySet(),
        entry -> {
          TableShape shape = entry.getValue().shape();
          Optional<OptionalColumns> now =
              dialect.metadata().optionalColumns(connection, shape.name());
          if (now.isPresent() && !now.get().equals(shape.columns())) {
            found.add(entry.getKey());
          }
        });
    return found;
  }

  /** Whether the collection has a table with the columns that Millrace needs. */
  boolean hasOwnColumns(Namespace namespace) throws SQLException {
    Optional<String> name = nameOf(namespace);
    return name.isPresent()
        && dialect.metadata().optionalColumns(connection, name.get()).isPresent();
  }

  /** Whether somebody dropped the collection's table, and no new one is due. */
  boolean isGone(Namespace namespace) throws SQLException {
    Optional<String> name = nameOf(namespace);
    return name.isPresent()
        && !vanished.contains(namespace)
        && !dialect.metadata().exists(connection, name.get());
  }

  /** Call it after a commit. If a recreated table is dropped again, that is reported again. */
  void committed() {
    mismatches().committed();
    emptied.clear();
    vanished.removeAll(madeAgain);
    madeAgain.clear();
  }

  /**
   * Call it at a savepoint. The result does as {@link #forget(Set)} after a rollback to it, but
   * keeps what earlier parts of the transaction have noted, because these are not repeated.
   */
  Runnable undoing(Set<Namespace> names) {
    Map<Namespace, String> wereIncomplete = new LinkedHashMap<>(incomplete);
    Set<Namespace> wereMadeAgain = Set.copyOf(madeAgain);
    Runnable undoMismatches = mismatches().undoing();
    Map<Namespace, String> wereEmptied = Map.copyOf(emptied);
    return () -> {
      forget(names);
      incomplete.putAll(wereIncomplete);
      madeAgain.addAll(wereMadeAgain);
      undoMismatches.run();
      emptied.putAll(wereEmptied);
      foreign.removeAll(wereEmptied.values());
    };
  }

  /** After a part of the transaction that was undone, which was about these collections. */
  void forget(Set<Namespace> names) {
    incomplete.keySet().removeAll(names);
    madeAgain.removeAll(names);
    mismatches().rolledBack(names);
    for (Namespace name : names) {
      Optional.ofNullable(emptied.remove(name)).ifPresent(foreign::add);
      try {
        close(name);
      } catch (SQLException e) {
        LOG.trace("closing statements", e);
      }
    }
  }

  /** After a transaction that was rolled back, with all that it had made. */
  void forget() {
    Set<Namespace> all = new HashSet<>(open.keySet());
    all.addAll(emptied.keySet());
    forget(all);
    incomplete.clear();
    madeAgain.clear();
    mismatches().rolledBack();
  }
}
