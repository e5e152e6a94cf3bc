package dev.millrace.sql.table;

import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SkippedWrites;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.ColumnNumbers;
import dev.millrace.sql.state.ColumnSettings;
import dev.millrace.sql.state.PostponedChanges;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.TableNames;
import dev.millrace.sql.state.TableNumbers;
import dev.millrace.sql.state.UserTypeWatch;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.FieldRules;
import dev.millrace.table.TableOptions;
import dev.millrace.writer.columns.ColumnPlan;
import dev.millrace.writer.columns.ColumnPlanner;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.NamesakeColumns;
import dev.millrace.writer.columns.NewColumns;
import dev.millrace.writer.columns.TableColumns;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Creates tables that have columns for the fields of documents, and adds columns to them.
 *
 * <p>Every method works inside the transaction that is open.
 */
public final class TypedTables {
  private final Dialect dialect;
  private final Connection connection;
  private final ColumnRules rules;
  private final DeclaredTypes declared;
  private final boolean softDeletes;
  private final ColumnCatalog catalog;
  private final UserTypeWatch userTypes;
  private final TableNames names;
  private final SkippedWrites skipped;

  private final ColumnWarnings warnings;
  private final ColumnPlanner planner;
  private final ColumnReview review;
  private final LateColumns late;
  private final ColumnRecovery recovery;
  private final DeclaredColumns declaredColumns;
  private final TenantColumns tenants;

  /** The collections that were already checked for post-images. */
  private final Set<Namespace> askedForImages = new HashSet<>();

  /**
   * The collections whose histories are not updated for now, because their tables are receiving the
   * rows of a renamed collection.
   */
  private final Set<Namespace> pausedHistories = new HashSet<>();

  public TypedTables(
      Database database,
      Connection connection,
      TableOptions config,
      TableNames names,
      ColumnWarnings warnings,
      PostponedChanges postponed,
      SkippedWrites skipped,
      String pipeline) {
    this.skipped = skipped;
    ColumnOptions options = config.columns();
    this.dialect = database.dialect();
    this.connection = connection;
    this.rules = options.rules();
    this.declared = options.declared();
    this.softDeletes = config.softDeletes();
    this.catalog = new ColumnCatalog(dialect, connection);
    this.names = names;
    this.warnings = warnings;
    this.planner = new ColumnPlanner(dialect, options, warnings::fieldsWithoutColumns);
    this.late = new LateColumns(dialect, connection, postponed, warnings);
    this.userTypes = new UserTypeWatch(dialect, connection);
    this.recovery = new ColumnRecovery(database, connection, config, warnings);
    this.declaredColumns =
        new DeclaredColumns(new DeclaredTables(dialect, connection, pipeline), config, warnings);
    this.review =
        new ColumnReview(dialect, connection, options, warnings, late, recovery, declaredColumns);
    this.tenants = new TenantColumns(dialect, connection, options, planner, review.untyped());
  }

  /** Creates {@code millrace_columns} and {@code millrace_related_tables}. */
  public void create() throws SQLException {
    new ConfiguredTypes(dialect, connection).requireKnown(rules);
    catalog.create();
    if (review.storesRest()) {
      new ColumnNumbers(dialect, connection).create();
    }
  }

  public FieldRules rules(Namespace namespace) {
    return rules.of(namespace);
  }

  /**
   * Temporary collections get no history, because each run of {@code $out} would leave one behind.
   */
  public boolean hasHistory(Namespace namespace) {
    return rules(namespace).history() && !PrivateFields.isTemporary(namespace);
  }

  /** Whether the settings give the columns of both collections the same names and SQL types. */
  public boolean haveSameColumns(Namespace one, Namespace other) {
    return rules(one).snakeCase() == rules(other).snakeCase()
        && rules(one).sqlTypes().equals(rules(other).sqlTypes())
        && rules(one).names().equals(rules(other).names());
  }

  /** Whether creating the table again could change some of its column names. */
  public boolean hasOlderNames(Namespace namespace, String table) throws SQLException {
    NewColumns naming = new NewColumns(dialect, rules(namespace), "");
    return catalog.of(table).stream()
        .anyMatch(it -> !naming.isAsConfigured(it) || dialect.isFixedColumn(it.field()));
  }

  /** Returns the table's columns for fields, without those that a user has dropped. */
  public List<FieldColumn> columns(String table) throws SQLException {
    return catalog.present(table);
  }

  /**
   * Returns the names of the columns that Millrace has added to the table: {@code changed_at},
   * {@code _mismatches}, and those for fields, unless a user has declared them in a table of
   * theirs.
   */
  public List<String> ownColumns(String table) throws SQLException {
    List<String> own = new ArrayList<>(List.of(TableShape.CHANGED_AT, TableShape.MISMATCHES));
    declaredColumns.addedByMillrace(table).forEach(it -> own.add(it.name()));
    own.addAll(catalog.namesDuringRetypes(table));
    return own;
  }

  public DeclaredColumns declaredColumns() {
    return declaredColumns;
  }

  public TypeWatch typeWatch() {
    return review.typeWatch();
  }

  public TenantColumns tenants() {
    return tenants;
  }

  /** Gives untyped columns the types that other databases have for them. Close the table first. */
  public void takeTypesOfNamesakes(Namespace namespace, String table) throws SQLException {
    tenants.takeTypes(review.open(namespace, table, ""));
    for (RelatedTables.Related child : new RelatedTables(dialect, connection).children(table)) {
      if (child.isCurrent() && dialect.metadata().exists(connection, child.name())) {
        tenants.takeTypes(review.open(namespace, child.name(), child.path() + "."));
      }
    }
  }

  /** Whether the columns still have the types that they had when the table was opened. */
  public boolean hasCurrentTypes(TableColumns table) throws SQLException {
    return userTypes.areCurrent(table.name(), table.present());
  }

  /** Creates a collection's table, with columns for the fields of these rows and of a sample. */
  public void createTable(Namespace namespace, String table, List<List<Cell>> rows)
      throws SQLException {
    TableColumns none = TableColumns.none(namespace, table, rules(namespace));
    tenants.add(
        none,
        planner.plan(none, rows, true),
        rows,
        (plan, namesakes) -> createTable(none, plan, namesakes));
  }

  private void createTable(TableColumns table, ColumnPlan plan, NamesakeColumns namesakes)
      throws SQLException {
    List<FieldColumn> columns =
        plan.isEmpty()
            ? List.of()
            : plan.marked(columns(table.namespace(), plan.fields(), List.of(), namesakes));
    createTable(table.name(), columns, plan);
    indexKey(table.name(), table.rules(), columns);
    review.added(table, plan, columns);
  }

  /**
   * Returns new columns for these fields, in the same order.
   *
   * @param taken the names of the table's existing columns
   */
  private List<FieldColumn> columns(
      Namespace namespace,
      Map<String, ColumnType> fields,
      Collection<String> taken,
      NamesakeColumns namesakes)
      throws SQLException {
    FieldRules its = rules(namespace);
    return new ConfiguredTypes(dialect, connection)
        .apply(
            new NewColumns(dialect, its, "", namesakes)
                .columns(fields, declared.of(namespace), taken),
            its,
            "");
  }

  private void createTable(String table, List<FieldColumn> columns, ColumnPlan plan)
      throws SQLException {
    List<String> definitions = new ArrayList<>();
    definitions.add(dialect.ddl().keyColumn());
    for (FieldColumn column : columns) {
      String type =
          dialect.columnValues().definitionOfNew(column, plan.fractions().get(column.field()));
      definitions.add(dialect.quotedColumn(column.name()) + " " + type);
    }
    definitions.add(dialect.ddl().documentColumn());
    definitions.add(changeTimeColumn());
    if (softDeletes) {
      definitions.add("deleted_at " + dialect.ddl().timestampType());
    }
    definitions.add(mismatchesColumn());
    definitions.add(dialect.ddl().versionColumn());
    Queries.enqueue(
        connection,
        "CREATE TABLE %s (%s)".formatted(dialect.quoted(table), String.join(", ", definitions)));
    dialect.ddl().closeToAnonymous(connection, table);
    Queries.enqueue(
        connection,
        dialect.ddl().createIndexSql(connection, table, List.of(TableShape.CHANGED_AT)));
    MismatchedRows.createIndex(connection, dialect, table, "id");
    catalog.remove(table);
    new TableNumbers(dialect, connection).record(table);
    catalog.add(table, columns, 0);
  }

  private String changeTimeColumn() {
    return TableShape.CHANGED_AT + " " + dialect.ddl().timestampType();
  }

  private String mismatchesColumn() {
    return TableShape.MISMATCHES + " " + dialect.columnValues().mismatchesType();
  }

  /**
   * Adds {@code changed_at} and {@code _mismatches} to a table that another program or an older
   * pipeline has created.
   */
  public void addOwnColumns(String table) throws SQLException {
    List<String> present = dialect.metadata().columnNames(connection, table);
    if (present.containsAll(List.of(TableShape.CHANGED_AT, TableShape.MISMATCHES))) {
      return;
    }
    if (!dialect.metadata().hasColumn(connection, table, TableShape.CHANGED_AT)) {
      if (columns(table).isEmpty()
          || !TableRows.hasRowWhere(connection, dialect.quoted(table), "1 = 1")) {
        // The table is empty, or has none of the recorded columns. Delete any such records: they
        // belong to an earlier table, which a user has replaced.
        catalog.remove(table);
      }
      addOwnColumn(table, changeTimeColumn());
      Queries.enqueue(
          connection,
          dialect.ddl().createIndexSql(connection, table, List.of(TableShape.CHANGED_AT)));
    }
    if (!dialect.metadata().hasColumn(connection, table, TableShape.MISMATCHES)) {
      addOwnColumn(table, mismatchesColumn());
    }
  }

  private void addOwnColumn(String table, String definition) throws SQLException {
    late.postponed()
        .exclusive()
        .require(table, dialect.ddl().addColumnsSql(table, List.of(definition)));
  }

  /** Call it for an existing table that no collection had, according to the records. */
  public void adopted(String table) throws SQLException {
    recovery.adopted(table);
  }

  /** Reads the columns of a collection's table, and reports what is wrong with them. */
  public Table.Typed open(Namespace namespace, String table) throws SQLException {
    return new Table.Typed(review.open(namespace, table, ""), review);
  }

  /** The columns that a collection's table lacks for these rows. */
  public ColumnPlan plan(TableColumns table, List<List<Cell>> rows) throws SQLException {
    boolean isNew =
        table.isEmpty()
            && !TableRows.hasRowWhere(
                connection, dialect.quoted(table.name()), TableShape.CHANGED_AT + " IS NOT NULL");
    return planner.plan(table, rows, isNew);
  }

  /** See {@link ColumnPlanner#firstTypes}. */
  public Map<FieldColumn, Optional<ColumnType>> firstTypes(
      TableColumns table, List<List<Cell>> rows) {
    return planner.firstTypes(table, rows);
  }

  /**
   * Gives untyped columns their types. Close the table first.
   *
   * @param rows as for {@link #add}
   */
  public void settle(
      TableColumns table, Map<FieldColumn, Optional<ColumnType>> types, List<List<Cell>> rows)
      throws SQLException {
    tenants.settle(table, types, rows);
  }

  /** The columns that a table lacks for the rows of another one. */
  public ColumnPlan planLike(TableColumns table, TableColumns other) {
    return planner.planLike(table, other);
  }

  /**
   * Call it when the collection's snapshot is complete. Empties the columns of newly private fields
   * in the rows that the snapshot did not rewrite, such as soft-deleted ones.
   */
  public void swept(Namespace namespace, TableShape table) throws SQLException {
    new PrivateColumns(dialect, connection, declared.privatePaths(namespace))
        .swept(table, review.storesRest(), warnings);
    recovery.swept(table.name());
    review.typeWatch().swept(namespace, table.name());
  }

  /** Checks a collection's tables against changed settings, and requests a snapshot if needed. */
  public void settingsChanged(Namespace namespace, String table, FieldRules before)
      throws SQLException {
    boolean hasMore = ColumnSettings.giveMoreColumns(before, rules(namespace));
    hasMore |= ColumnSettings.giveMoreColumns(before, review.open(namespace, table, ""));
    for (RelatedTables.Related child : new RelatedTables(dialect, connection).children(table)) {
      if (rules(namespace).childTables().contains(child.path())
          && dialect.metadata().exists(connection, child.name())) {
        hasMore |=
            ColumnSettings.giveMoreColumns(
                before, review.open(namespace, child.name(), child.path() + "."));
      }
    }
    if (hasMore) {
      warnings.unfilled(namespace, table, "the settings give more fields columns");
    }
  }

  /**
   * Adds the planned columns, or postpones that if the table cannot be altered now.
   *
   * @param rows those that need the columns; empty if rows are copied from another table
   * @param isUnused whether the table has no rows and nothing of a user's, such as a view. If it
   *     has no columns for fields either, it is created again, to put them before {@code document}
   */
  public void add(TableColumns table, ColumnPlan own, List<List<Cell>> rows, boolean isUnused)
      throws SQLException {
    tenants.add(
        table,
        own,
        rows,
        (plan, namesakes) -> {
          if (plan.fields().isEmpty()) {
            review.added(table, plan, List.of());
          } else if (isUnused && table.isEmpty() && declaredColumns.replace(table.name(), late)) {
            createTable(table, plan, namesakes);
          } else {
            review.added(table, plan, extend(table, plan, namesakes, !table.waiting().isEmpty()));
          }
        });
  }

  /**
   * Records the planned columns, but postpones adding them until after this transaction. Use it in
   * a long transaction, in which the lock of {@code ALTER TABLE} would block readers until the
   * commit.
   */
  public void addLater(TableColumns table, ColumnPlan own) throws SQLException {
    tenants.add(
        table,
        own,
        List.of(),
        (plan, namesakes) -> review.added(table, plan, extend(table, plan, namesakes, true)));
  }

  /**
   * Adds a column for each field, unless it had one before the records were lost, or a user has
   * created one for it in advance. Returns the columns of all kinds.
   *
   * @param mustWait whether to postpone adding the columns without trying it now
   */
  private List<FieldColumn> extend(
      TableColumns present, ColumnPlan plan, NamesakeColumns namesakes, boolean mustWait)
      throws SQLException {
    Map<String, ColumnType> wanted = plan.fields();
    Namespace namespace = present.namespace();
    String table = present.name();
    Map<String, ColumnType> fields = new LinkedHashMap<>(wanted);
    List<FieldColumn> claimed = recovery.claim(present, wanted);
    claimed.forEach(it -> fields.remove(it.field()));
    List<String> taken = catalog.takenNames(table);
    NewColumns naming = new NewColumns(dialect, rules(namespace), "");
    List<FieldColumn> prepared = new ArrayList<>(declaredColumns.claim(present, fields.keySet()));
    prepared.forEach(it -> fields.remove(it.field()));
    List<FieldColumn> added = new ArrayList<>();
    for (FieldColumn column : plan.marked(columns(namespace, fields, taken, namesakes))) {
      String name = naming.plainName(column.field());
      FieldColumn chosen =
          taken.contains(name) && catalog.of(table).stream().noneMatch(it -> it.name().equals(name))
              ? dialect.metadata().preparedColumn(connection, table, name, column)
              : column;
      if (chosen.equals(column)) {
        added.add(column);
      } else {
        catalog.add(table, List.of(chosen), catalog.of(table).size());
        prepared.add(chosen);
      }
    }
    List<FieldColumn> all = Stream.concat(prepared.stream(), added.stream()).toList();
    if (added.isEmpty() || late.add(table, added, mustWait)) {
      indexKey(table, rules(namespace), all);
    }
    return Stream.concat(claimed.stream(), all.stream()).toList();
  }

  /** Indexes the columns for the fields of a compound {@code _id}, once the last of them exists. */
  public void indexKey(String table, FieldRules rules, List<FieldColumn> added)
      throws SQLException {
    List<String> paths = rules.keyPaths();
    if (added.stream().noneMatch(column -> paths.contains(column.field()))) {
      return;
    }
    Map<String, String> byPath = new LinkedHashMap<>();
    columns(table).forEach(column -> byPath.put(column.field(), column.name()));
    if (byPath.keySet().containsAll(paths)) {
      Queries.enqueue(
          connection,
          dialect
              .ddl()
              .createIndexSql(connection, table, paths.stream().map(byPath::get).toList()));
    }
  }

  /**
   * Returns the statements that add columns for these rows to a table with only whole documents.
   */
  public List<String> upgradeSql(Namespace namespace, String table, List<List<Cell>> rows)
      throws SQLException {
    Map<String, ColumnType> fields =
        planner.plan(TableColumns.none(namespace, table, rules(namespace)), rows, true).fields();
    List<String> columns = new ArrayList<>(List.of(changeTimeColumn(), mismatchesColumn()));
    List<String> taken = new ArrayList<>(dialect.metadata().columnNames(connection, table));
    taken.addAll(dialect.fixedColumnNames());
    new ConfiguredTypes(dialect, connection)
        .apply(
            new NewColumns(dialect, rules(namespace), "").columns(fields, taken),
            rules(namespace),
            "")
        .forEach(column -> columns.add(catalog.definition(column)));
    List<String> statements = new ArrayList<>(dialect.ddl().addColumnsSql(table, columns));
    statements.add(dialect.ddl().createIndexSql(connection, table, List.of(TableShape.CHANGED_AT)));
    return statements;
  }

  /** Deletes the recorded columns of a dropped table. */
  public void forget(String table) throws SQLException {
    catalog.remove(table);
  }

  public void rename(String table, String name) throws SQLException {
    catalog.rename(table, name);
    late.postponed().rename(table, name);
  }

  /** Opens the configured child tables and history of a collection. */
  public List<RelatedRows> related(Namespace namespace, TableShape shape) throws SQLException {
    FieldRules its = rules(namespace);
    List<RelatedRows> found = new ArrayList<>();
    if (!its.childTables().isEmpty()) {
      found.add(
          new ChildTables(
              connection,
              dialect,
              namespace,
              shape,
              its,
              names,
              planner,
              tenants,
              review,
              skipped));
    }
    if (hasHistory(namespace) && !pausedHistories.contains(namespace)) {
      HistoryTable history = history(namespace, shape);
      history.catchUp();
      found.add(history);
    }
    return found;
  }

  /**
   * Runs the statements. If they open the collection's table, it is opened without its history, so
   * its changes are not recorded there.
   */
  public void withoutHistory(Namespace namespace, StatementQueue.Task statements)
      throws SQLException {
    pausedHistories.add(namespace);
    try {
      statements.run();
    } finally {
      pausedHistories.remove(namespace);
    }
  }

  /** Records the table's rows in its history, as valid from the time of a rename. */
  public void recordRenameInHistory(Namespace namespace, TableShape shape, String version)
      throws SQLException {
    history(namespace, shape).replaced(version);
  }

  /**
   * Copies the columns of these rows to their current states, if the table has a current history.
   */
  public void refreshHistory(Namespace namespace, TableShape shape, List<String> ids)
      throws SQLException {
    if (hasHistory(namespace)
        && new RelatedTables(dialect, connection)
            .of(shape.name(), RelatedTables.HISTORY)
            .filter(RelatedTables.Related::isCurrent)
            .isPresent()) {
      HistoryTable history = history(namespace, shape);
      history.catchUp();
      history.refresh(ids);
    }
  }

  private HistoryTable history(Namespace namespace, TableShape shape) throws SQLException {
    return new HistoryTable(
        connection, dialect, namespace, rules(namespace), shape, names, review, skipped);
  }

  /**
   * Warns if the collection has a history but no post-images, so that the history can miss states
   * of a document. Asks the source once for each collection.
   */
  public void reviewImages(TableColumns table) {
    Namespace namespace = table.namespace();
    if (hasHistory(namespace)
        && askedForImages.add(namespace)
        && declared.lacksPostImages(namespace)) {
      warnings.historyWithoutImages(namespace);
    }
  }

  /** Discards cached facts, because the next collection of this name can differ. */
  public void dropped(Namespace namespace) {
    askedForImages.remove(namespace);
    planner.dropped(namespace);
    review.typeWatch().rewritten(namespace);
  }
}
