package dev.millrace.sql.table;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.ColumnValues;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SkippedWrites;
import dev.millrace.sql.database.SkippedWrites.Write;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.TableNames;
import dev.millrace.sql.state.TableNumbers;
import dev.millrace.sql.state.UserTypeWatch;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Item;
import dev.millrace.table.Row;
import dev.millrace.writer.columns.ColumnOrder;
import dev.millrace.writer.columns.ColumnPlan;
import dev.millrace.writer.columns.ColumnPlanner;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.NamesakeColumns;
import dev.millrace.writer.columns.NewColumns;
import dev.millrace.writer.columns.TableColumns;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the elements of arrays as rows of child tables. Child rows are updated together with their
 * document's row. They are deleted with the document, even if soft deletes keep its row.
 */
public final class ChildTables implements RelatedRows {
  /** The {@code id} of the row that an element belongs to. */
  public static final String PARENT = "parent_id";

  public static final String POSITION = "position";
  private static final List<String> OWN = List.of(PARENT, POSITION, TableShape.MISMATCHES);

  private final Connection connection;
  private final Dialect dialect;
  private final Namespace namespace;
  private final TableShape parent;
  private final FieldRules rules;
  private final ColumnCatalog catalog;
  private final UserTypeWatch userTypes;
  private final ColumnPlanner planner;
  private final TenantColumns tenants;
  private final ColumnReview review;
  private final SkippedWrites skipped;
  private final List<Child> children = new ArrayList<>();
  private @Nullable String snapshotReason;

  /** Creates the child tables that do not exist yet. */
  ChildTables(
      Connection connection,
      Dialect dialect,
      Namespace namespace,
      TableShape parent,
      FieldRules rules,
      TableNames names,
      ColumnPlanner planner,
      TenantColumns tenants,
      ColumnReview review,
      SkippedWrites skipped)
      throws SQLException {
    this.skipped = skipped;
    this.connection = connection;
    this.dialect = dialect;
    this.parent = parent;
    this.rules = rules;
    this.namespace = namespace;
    this.planner = planner;
    this.tenants = tenants;
    this.review = review;
    this.catalog = new ColumnCatalog(dialect, connection);
    this.userTypes = new UserTypeWatch(dialect, connection);
    for (String path : rules.childTables()) {
      children.add(new Child(path, name(path, names)));
    }
  }

  private String name(String path, TableNames names) throws SQLException {
    RelatedTables related = new RelatedTables(dialect, connection);
    Optional<RelatedTables.Related> known = related.of(parent.name(), path);
    if (known.isPresent() && dialect.metadata().exists(connection, known.get().name())) {
      if (!known.get().isCurrent()) {
        related.setCurrent(known.get(), true);
        snapshotReason =
            "its child table %s was not updated for a time".formatted(known.get().name());
      }
      return known.get().name();
    }
    if (known.isPresent()) {
      related.remove(known.get());
      catalog.remove(known.get().name());
    }
    String name =
        names.formerOrUnused(wantedName(parent.name(), path, rules), ColumnOrder.Kind.CHILD);
    if (dialect.metadata().exists(connection, name)) {
      review.recovery().adopted(name);
    } else {
      createTable(name, List.of());
    }
    related.add(parent.name(), path, name);
    if (TableRows.hasRowWhere(connection, dialect.quoted(parent.name()), TableRows.ALL)) {
      snapshotReason = "its child table %s is new".formatted(name);
    }
    return name;
  }

  public static String wantedName(String parent, String path, FieldRules rules) {
    return parent + "__" + rules.columnName(path, "");
  }

  private void createTable(String name, List<FieldColumn> columns) throws SQLException {
    ColumnValues values = dialect.columnValues();
    Queries.enqueue(
        connection,
        "CREATE TABLE %s (%s %s NOT NULL, %s INTEGER NOT NULL, %s%s %s, PRIMARY KEY (%s, %s))"
            .formatted(
                dialect.quoted(name),
                PARENT,
                dialect.metadata().declaredType(connection, parent.name(), "id"),
                POSITION,
                String.join("", columns.stream().map(it -> catalog.definition(it) + ", ").toList()),
                TableShape.MISMATCHES,
                values.mismatchesType(),
                PARENT,
                POSITION));
    dialect.ddl().closeToAnonymous(connection, name);
    MismatchedRows.createIndex(connection, dialect, name, PARENT);
    catalog.remove(name);
    catalog.add(name, columns, 0);
    new TableNumbers(dialect, connection).record(name);
  }

  @Override
  public void dropped(String version) throws SQLException {
    for (Child child : children) {
      drop(child);
    }
  }

  /**
   * Drops a child table. Empties it instead if it cannot be dropped now, or if users have attached
   * something to it, such as a view.
   */
  private void drop(Child child) throws SQLException {
    List<String> own = new ArrayList<>(OWN);
    catalog.of(child.name).forEach(it -> own.add(it.name()));
    own.addAll(catalog.namesDuringRetypes(child.name));
    if (!dialect.metadata().reasonsToKeep(connection, namespace, child.name, own).isEmpty()
        || review.late().postponed().dropNowOrLater(child.name).isPresent()) {
      child.deleteWhere("1 = 1");
      return;
    }

    catalog.remove(child.name);
    RelatedTables related = new RelatedTables(dialect, connection);
    Optional<RelatedTables.Related> known = related.of(parent.name(), child.path);
    if (known.isPresent()) {
      related.remove(known.get());
    }
  }

  /** Replaces the child rows of each document that has a row in the other's parent table. */
  public void copyFrom(ChildTables other) throws SQLException {
    for (Child child : children) {
      for (Child source : other.children) {
        if (source.path.equals(child.path)) {
          child.copyFrom(source, other.parent.name());
        }
      }
    }
  }

  @Override
  public Optional<String> snapshotReason() {
    return Optional.ofNullable(snapshotReason);
  }

  @Override
  public void prepare(Collection<Row> rows) throws SQLException {
    for (Child child : children) {
      child.addColumns(rows);
    }
  }

  @Override
  public List<TableColumns> columns() {
    return children.stream().map(it -> it.table).toList();
  }

  @Override
  public void written(Map<String, Row> rows) throws SQLException {
    List<Set<String>> withRows = new ArrayList<>();
    for (Child child : children) {
      withRows.add(child.askForParents(rows.keySet()));
    }
    Map<String, Row> current = current(rows);
    StatementQueue.of(connection).await();
    for (int i = 0; i < children.size(); i++) {
      children.get(i).update(current, withRows.get(i));
    }
  }

  /** Deletes child rows before their parents, because a user may have added a foreign key. */
  @Override
  public void writing(Map<String, Row> rows) throws SQLException {
    Map<String, String> gone = new HashMap<>();
    rows.forEach((id, row) -> {
      if (row instanceof Row.Gone) {
        gone.put(id, row.version());
      }
    });
    if (gone.isEmpty()) {
      return;
    }
    Map<String, String> versions = versions(gone.keySet());
    List<String> deleted = new ArrayList<>();
    gone.forEach((id, version) -> {
      if (versions.getOrDefault(id, "").compareTo(version) <= 0) {
        deleted.add(id);
      }
    });
    for (Child child : children) {
      child.delete(deleted);
    }
  }

  /**
   * Returns the rows for which the parent table stores no newer version. The stored version can be
   * older even after the write, because a snapshot does not write unchanged rows.
   */
  private Map<String, Row> current(Map<String, Row> rows) throws SQLException {
    if (!parent.columns().versioned()) {
      return rows;
    }
    Map<String, String> versions = versions(rows.keySet());
    Map<String, Row> current = new HashMap<>();
    rows.forEach((id, row) -> {
      String stored = versions.get(id);
      if (stored == null || stored.compareTo(row.version()) <= 0) {
        current.put(id, row);
      }
    });
    return current;
  }

  /** Returns the stored version of each existing row; empty for a table without versions. */
  private Map<String, String> versions(Collection<String> ids) throws SQLException {
    Map<String, String> versions = new HashMap<>();
    if (!parent.columns().versioned()) {
      return versions;
    }
    ManyIds.select(
        connection,
        "SELECT id, version FROM " + dialect.quoted(parent.name()) + " WHERE id IN",
        ids,
        "",
        row -> versions.put(row.getString(1), Objects.requireNonNullElse(row.getString(2), "")));
    return versions;
  }

  /**
   * Deletes the child rows of the parent rows that match the condition. Also deletes those whose
   * parent row is missing, as after another program has deleted it.
   */
  @Override
  public void removing(String condition) throws SQLException {
    keepOnlyWithParent("NOT (%s)".formatted(condition));
  }

  @Override
  public void replaced(String version) throws SQLException {
    keepOnlyWithParent(TableRows.ALL);
  }

  private void keepOnlyWithParent(String condition) throws SQLException {
    for (Child child : children) {
      child.deleteWhere(
          "NOT EXISTS (SELECT 1 FROM %s WHERE id = millrace_child.%s AND %s%s %s)"
              .formatted(
                  dialect.quoted(parent.name()),
                  PARENT,
                  condition,
                  parent.columns().hasDeletedAt() ? " AND deleted_at IS NULL" : "",
                  KeyRanges.ROW_BY_ROW));
    }
  }

  @Override
  public void close() {
    // Nothing to close: no statement stays open.
  }

  /** One child table. */
  private final class Child {
    private final String path;
    private final String name;
    private List<FieldColumn> columns = List.of();
    private TableColumns table;
    private FieldValues values = new FieldValues(dialect.columnValues(), List.of());

    Child(String path, String name) throws SQLException {
      this.path = path;
      this.name = name;
      reloadColumns();
    }

    private void reloadColumns() throws SQLException {
      table = review.open(namespace, name, path + ".");
      columns = table.present();
      values =
          new FieldValues(
              dialect.columnValues().storageOf(connection, name), columns, table.waiting());
    }

    KeyRanges ranges() {
      return new KeyRanges(connection, dialect, name, PARENT);
    }

    void delete(Collection<String> ids) throws SQLException {
      String rows = "FROM %s WHERE %s IN".formatted(dialect.quoted(name), PARENT);
      ManyIds.update(connection, "DELETE " + rows, ids);
      skipped.requireNone(name, Write.DELETE, rows, ids);
    }

    /**
     * @param condition calls the table {@code millrace_child}
     */
    void deleteWhere(String condition) throws SQLException {
      String rows = "FROM %s AS millrace_child WHERE %s".formatted(dialect.quoted(name), condition);
      ranges().execute("DELETE " + rows);
      skipped.requireNone(name, Write.DELETE, rows, ranges());
    }

    /** Checks how many rows these documents have after a write. */
    private void requireCounts(Write write, Set<String> ids, ToIntFunction<String> expected)
        throws SQLException {
      if (ids.isEmpty() || !skipped.mustCheck(name)) {
        return;
      }
      Map<String, Integer> counts = new HashMap<>();
      ManyIds.select(
          connection,
          "SELECT %1$s, count(*) FROM %2$s WHERE %1$s IN".formatted(PARENT, dialect.quoted(name)),
          ids,
          "GROUP BY " + PARENT,
          row -> counts.put(row.getString(1), row.getInt(2)));
      if (ids.stream().anyMatch(id -> counts.getOrDefault(id, 0) != expected.applyAsInt(id))) {
        throw skipped.error(name, write);
      }
    }

    /** Asks which of these documents have rows here. The set is filled by the next round trip. */
    Set<String> askForParents(Collection<String> ids) throws SQLException {
      Set<String> found = new HashSet<>();
      ManyIds.addSelect(
          connection,
          "SELECT DISTINCT %1$s FROM %2$s WHERE %1$s IN".formatted(PARENT, dialect.quoted(name)),
          ids,
          "",
          row -> found.add(row.getString(1)));
      return found;
    }

    void update(Map<String, Row> rows, Set<String> withRows) throws SQLException {
      Map<String, List<Item>> arrays = new LinkedHashMap<>();
      rows.forEach((id, row) -> arrays.put(id, items(row)));
      new ElementChanges(
              dialect.dml().elementWriter(connection, name, columns), values, this::requireCounts)
          .write(arrays, withRows);
      review.written(table, values, rows);
      review.late().written(table, rows);
    }

    private List<Item> items(Row row) {
      return row instanceof Row.Put put
          ? put.fields().items().stream().filter(it -> it.array().equals(path)).toList()
          : List.of();
    }

    void addColumns(Collection<Row> rows) throws SQLException {
      List<List<Cell>> cells =
          rows.stream()
              .flatMap(row -> items(row).stream())
              .map(Item::cells)
              .filter(it -> !it.isEmpty())
              .toList();
      if (!userTypes.areCurrent(name, columns)) {
        reloadColumns();
      }
      settle(planner.firstTypes(table, cells), cells);
      addColumns(planner.plan(table, cells, table.isEmpty()), cells);
    }

    void copyFrom(Child source, String sourceParent) throws SQLException {
      settle(ColumnPlanner.firstTypesLike(table, source.table), List.of());
      addColumns(planner.planLike(table, source.table), List.of());
      Map<String, String> copies = new LinkedHashMap<>();
      for (FieldColumn column : columns) {
        for (FieldColumn same : source.columns) {
          if (same.field().equals(column.field())
              && same.type() == column.type()
              && Objects.equals(same.userType(), column.userType())) {
            copies.put(same.name(), column.name());
          }
        }
      }
      dialect.ddl().widenForCopy(connection, source.name, name, copies);
      OWN.forEach(it -> copies.put(it, it));
      deleteWhere(
          "EXISTS (SELECT 1 FROM %s WHERE id = millrace_child.%s %s)"
              .formatted(dialect.quoted(sourceParent), PARENT, KeyRanges.ROW_BY_ROW));
      source
          .ranges()
          .execute(
              "INSERT INTO %s (%s) SELECT %s FROM %s WHERE TRUE"
                  .formatted(
                      dialect.quoted(name),
                      String.join(
                          ", ", copies.values().stream().map(dialect::quotedColumn).toList()),
                      String.join(
                          ", ", copies.keySet().stream().map(dialect::quotedColumn).toList()),
                      dialect.quoted(source.name)));
      skipped.requireNone(
          name,
          Write.INSERT,
          "FROM %1$s AS millrace_source WHERE NOT EXISTS (SELECT 1 FROM %2$s WHERE %3$s = millrace_source.%3$s AND %4$s = millrace_source.%4$s %5$s)"
              .formatted(
                  dialect.quoted(source.name),
                  dialect.quoted(name),
                  PARENT,
                  POSITION,
                  KeyRanges.ROW_BY_ROW),
          source.ranges());
    }

    private void settle(Map<FieldColumn, Optional<ColumnType>> types, List<List<Cell>> rows)
        throws SQLException {
      if (!types.isEmpty()) {
        tenants.settle(table, types, rows);
        reloadColumns();
      }
    }

    private void addColumns(ColumnPlan own, List<List<Cell>> rows) throws SQLException {
      if (!own.isEmpty()) {
        tenants.add(
            table,
            own,
            rows,
            (plan, namesakes) ->
                review.added(
                    table, plan, plan.fields().isEmpty() ? List.of() : extend(plan, namesakes)));
        reloadColumns();
      }
    }

    private List<FieldColumn> extend(ColumnPlan plan, NamesakeColumns namesakes)
        throws SQLException {
      Map<String, ColumnType> wanted = plan.fields();
      Map<String, ColumnType> fields = new LinkedHashMap<>(wanted);
      List<FieldColumn> claimed = review.recovery().claim(table, wanted);
      claimed.forEach(it -> fields.remove(it.field()));
      if (fields.isEmpty()) {
        return claimed;
      }

      List<FieldColumn> added =
          plan.marked(
              new ConfiguredTypes(dialect, connection)
                  .apply(
                      new NewColumns(dialect, rules, path + ".", namesakes)
                          .columns(fields, catalog.takenNames(name)),
                      rules,
                      path + "."));
      if (table.isEmpty()
          && !TableRows.hasRowWhere(connection, dialect.quoted(name), PARENT + " IS NOT NULL")
          && dialect.metadata().attachments(connection, name, OWN).isEmpty()
          && review.late().dropUnused(name)) {
        createTable(name, added);
      } else {
        review.late().add(name, added, !table.waiting().isEmpty());
      }
      return Stream.concat(claimed.stream(), added.stream()).toList();
    }
  }
}
