package dev.millrace.sql;

import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.model.ExactBson;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.owner.FilledTable;
import dev.millrace.owner.OwnedTables;
import dev.millrace.owner.OwnerStore;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.ColumnSettings;
import dev.millrace.sql.state.SqlOwnerStore;
import dev.millrace.sql.state.StateTable;
import dev.millrace.sql.state.SuspendedTables;
import dev.millrace.sql.state.TableNames;
import dev.millrace.sql.state.TypeNotes;
import dev.millrace.sql.table.ChildTables;
import dev.millrace.sql.table.MismatchedRows;
import dev.millrace.table.CellReader;
import dev.millrace.table.FieldRules;
import dev.millrace.table.MissingPart;
import dev.millrace.table.RowFields;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import dev.millrace.table.internal.rules.RowSettings;
import dev.millrace.writer.columns.DocumentCells;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.Layout;
import dev.millrace.writer.columns.OptionalColumns;
import dev.millrace.writer.columns.ValuesAsText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonNull;
import org.jspecify.annotations.Nullable;

/** Reads the tables of {@link SqlSink} for {@code millrace verify}. */
public final class SqlTableView implements OwnedTables {
  /** A table with fewer rows is read whole in a moment. */
  private static final long SMALL_TABLE_ROWS = 50_000;

  private final Database database;
  private final TableOptions config;
  private final Function<RawValue, String> key;
  private final SqlDeadLetterStore deadLetters;
  private final String pipeline;
  private final CellReader cells;
  private final StoredRows storedRows;
  private final Map<Layout, DocumentCells> documents = new EnumMap<>(Layout.class);
  private final Supplier<Optional<TableView>> another;

  /**
   * The documents that were converted to JSON during the last call of {@link #rows}, and whose
   * values all fit their columns. {@link #missingValues} need not convert them again.
   */
  private final Set<RawValue> fitting = new HashSet<>();

  private boolean isShowingRows;

  /**
   * Closing the view closes the database.
   *
   * @param key converts an {@code _id} to the key of its row, as in the sink
   * @param pipeline the pipeline whose dead letters and layout are read
   * @param another opens the same view with a connection of its own
   */
  public SqlTableView(
      Database database,
      TableOptions config,
      Function<RawValue, String> key,
      String pipeline,
      Supplier<Optional<TableView>> another) {
    this.another = another;
    this.database = database;
    this.config = config;
    this.key = key;
    this.pipeline = pipeline;
    this.cells = CellReader.withOptionalCells(config.columns().rules());
    this.storedRows = new StoredRows(database.dialect());
    this.deadLetters = new SqlDeadLetterStore(database, pipeline);
  }

  /**
   * The cached definition of each table. An entry is kept if the table only gains field columns or
   * child tables, so that documents and rows are compared on the same columns.
   */
  private final Map<Namespace, ViewedTable> known = new HashMap<>();

  @Override
  public void forgetColumns(Namespace namespace) {
    known.remove(namespace);
  }

  @Override
  public Map<String, String> storedRowSettings() {
    ColumnSettings stored = new ColumnSettings(database.dialect(), pipeline);
    return database
        .read("reading the column settings from", it -> stored.read(it, config.columns().rules()))
        .map(RowSettings::of)
        .orElse(Map.of());
  }

  @Override
  public JsonMode json() {
    return config.json();
  }

  private @Nullable ViewedTable knownTable(Namespace namespace) {
    if (!known.containsKey(namespace)) {
      database.read("reading the columns of a table in", it -> table(it, namespace));
    }
    return known.get(namespace);
  }

  @Override
  public List<MissingPart> missingParts(Namespace namespace, RawValue document) {
    ViewedTable table = knownTable(namespace);
    return table == null || table.missing().isEmpty()
        ? List.of()
        : table.missing().neededBy(cells.read(namespace, document.bytes(), document.offset()));
  }

  @Override
  public Map<Namespace, List<MissingPart>> droppedColumns(Set<Namespace> collections) {
    return database.read(
        "listing the columns in",
        connection -> {
          Set<String> incomplete = MissingParts.incompleteTables(database.dialect(), connection);
          Map<Namespace, List<MissingPart>> dropped = new HashMap<>();
          for (Map.Entry<Namespace, String> each : tableNames(connection).entrySet()) {
            if (collections.contains(each.getKey()) && incomplete.contains(each.getValue())) {
              table(connection, each.getKey())
                  .ifPresent(it -> dropped.put(each.getKey(), it.missing().all()));
            }
          }
          dropped.values().removeIf(List::isEmpty);
          return dropped;
        });
  }

  private Map<Namespace, String> tableNames(Connection connection) throws SQLException {
    return new TableNames(database.dialect(), connection, config.name()).knownIfAny();
  }

  @Override
  public void spell(Namespace namespace, RawValue document, JsonBuffer out) {
    ViewedTable table = knownTable(namespace);
    if (table == null || table.fields().isEmpty()) {
      OwnedTables.super.spell(namespace, document, out);
      return;
    }
    table.layout().json(config).write(document.bytes(), document.offset(), out);
    RowFields row = cells.read(namespace, document.bytes(), document.offset());
    FieldValues.Fitted fitted = table.values().of(row.cells());
    table.values().show(fitted, out);
    boolean fits = fitted.mismatches() == null && table.roundedNumbers(fitted, row).isEmpty();
    for (ChildTableView child : table.children()) {
      List<ChildTableView.Element> elements = child.wanted(row.items());
      child.show(elements, out);
      fits &= elements.stream().allMatch(it -> it.cells().mismatches() == null);
      fits &= child.roundedNumbers(row.items(), elements).isEmpty();
    }
    if (fits && isShowingRows && valuesAsText(namespace, table, row).isEmpty()) {
      fitting.add(document);
    }
  }

  @Override
  public List<MissingField> missingValues(Namespace namespace, RawValue document) {
    ViewedTable table = knownTable(namespace);
    if (table == null || table.fields().isEmpty()) {
      return List.of();
    }
    List<MissingField> unread =
        table.texts().hasMissingValues() ? table.texts().missingValues(keyOf(document)) : List.of();
    if (fitting.remove(document)) {
      return unread;
    }
    RowFields row = cells.read(namespace, document.bytes(), document.offset());
    FieldValues.Fitted fitted = table.values().of(row.cells());
    List<MissingField> missing = new ArrayList<>(unread);
    missing.addAll(fitted.missingFields());
    missing.addAll(table.roundedNumbers(fitted, row));
    for (ChildTableView child : table.children()) {
      List<ChildTableView.Element> elements = child.wanted(row.items());
      missing.addAll(child.roundedNumbers(row.items(), elements));
      for (ChildTableView.Element element : elements) {
        element
            .cells()
            .missingFields()
            .forEach(field -> missing.add(field.at(child.path() + "." + field.path())));
      }
    }
    // With a type in the settings, the user has accepted how the column stores the field.
    Set<String> typed = config.columns().rules().of(namespace).types().keySet();
    missing.removeIf(it -> it.cause() == MissingField.Cause.ROUNDED && typed.contains(it.path()));
    valuesAsText(namespace, table, row).forEach(path -> missing.add(MissingField.of(path)));
    return missing;
  }

  private String keyOf(RawValue document) {
    return key(RawValue.of(ExactBson.document(document).getOrDefault("_id", BsonNull.VALUE)));
  }

  private List<String> valuesAsText(Namespace namespace, ViewedTable table, RowFields row) {
    FieldRules rules = config.columns().rules().of(namespace);
    List<String> paths =
        new ArrayList<>(ValuesAsText.paths(table.values(), row.cells(), rules, ""));
    table.children().forEach(child -> paths.addAll(child.valuesAsText(row.items(), rules)));
    paths.removeAll(table.acceptingPaths());
    return paths;
  }

  /**
   * The fields for whose mixed values {@code --retype} has chosen a type, so that text is intended.
   */
  private Set<String> acceptingPaths(
      Connection connection, String table, List<ChildTableView> children) throws SQLException {
    TypeNotes notes = new TypeNotes(database.dialect(), connection);
    Set<String> paths = new HashSet<>(notes.acceptingFields(table));
    for (ChildTableView child : children) {
      notes.acceptingFields(child.table()).forEach(it -> paths.add(child.path() + "." + it));
    }
    return paths;
  }

  @Override
  public Optional<Map<MissingField, Long>> countMissingValues(Namespace namespace) {
    return Optional.ofNullable(countMissingValues(Set.of(namespace)).get(namespace));
  }

  @Override
  public Map<Namespace, Map<MissingField, Long>> countMissingValues(Set<Namespace> collections) {
    MismatchedRows rows =
        database.read("listing the indexes in", it -> new MismatchedRows(it, database.dialect()));
    List<TableTests.Test> tests =
        database.read("listing the tables in", it -> mismatchTests(it, collections, rows));
    Map<Namespace, Boolean> mayLack = new TableTests(database, "lacks values").run(tests);
    return collections.stream()
        .collect(
            Collectors.toMap(
                it -> it,
                it -> mayLack.getOrDefault(it, true) ? countMissingValues(it, rows) : Map.of()));
  }

  @Override
  public Map<Namespace, Map<MissingField, Long>> countMissingValuesQuickly(
      Predicate<Namespace> collections) {
    Set<Namespace> cheap = new HashSet<>(collections());
    cheap.removeIf(collections.negate());
    withoutMismatchIndex().stream()
        .filter(collections)
        .filter(this::isLarge)
        .forEach(cheap::remove);
    return countMissingValues(cheap);
  }

  private boolean isLarge(Namespace collection) {
    return count(collection, SMALL_TABLE_ROWS).orElseThrow() >= SMALL_TABLE_ROWS;
  }

  /** Releases before 1.3.0 created no such index. */
  private List<Namespace> withoutMismatchIndex() {
    return database.read(
        "listing the indexes in",
        connection -> {
          MismatchedRows rows = new MismatchedRows(connection, database.dialect());
          return tableNames(connection).entrySet().stream()
              .filter(it -> !rows.isIndexedIn(it.getValue()))
              .map(Map.Entry::getKey)
              .toList();
        });
  }

  /** Leaves out the collections with child tables, which are counted in any case. */
  private List<TableTests.Test> mismatchTests(
      Connection connection, Set<Namespace> collections, MismatchedRows rows) throws SQLException {
    return tableNames(connection).entrySet().stream()
        .filter(it ->
            collections.contains(it.getKey())
                && config.columns().rules().of(it.getKey()).childTables().isEmpty())
        .map(it -> new TableTests.Test(it.getKey(), rows.mayExistIn(it.getValue())))
        .toList();
  }

  private Map<MissingField, Long> countMissingValues(Namespace namespace, MismatchedRows rows) {
    return database.read(
        "counting missing values in",
        connection -> {
          Map<MissingField, Long> counts = new HashMap<>();
          ViewedTable table = table(connection, namespace).orElse(null);
          if (table != null && table.fields().isPresent()) {
            rows.count(connection, table.name(), "id", table.notDeletedCondition())
                .forEach((field, count) -> counts.put(MissingField.of(field), count));
            for (ChildTableView child : table.children()) {
              rows.count(connection, child.table(), ChildTables.PARENT, "TRUE")
                  .forEach((field, count) ->
                      counts.put(MissingField.of(child.path() + "." + field), count));
            }
          }
          return counts;
        });
  }

  @Override
  public List<String> unexpectedNames(Predicate<Namespace> collections) {
    return RecordedNames.unexpected(database, config, pipeline, collections).lines();
  }

  @Override
  public String key(RawValue id) {
    return key.apply(id);
  }

  @Override
  public Set<Namespace> collections() {
    return database.read("listing the tables in", this::tableNames).keySet();
  }

  @Override
  public List<String> keys(Namespace namespace, @Nullable String after, int most) {
    return database.read(
        "reading keys from",
        connection -> {
          Optional<ViewedTable> table = table(connection, namespace);
          return table.isPresent() ? keys(connection, table.get(), after, most) : List.of();
        });
  }

  private List<String> keys(
      Connection connection, ViewedTable table, @Nullable String after, int most)
      throws SQLException {
    List<String> pages = new ArrayList<>();
    String alive =
        table.columns().hasDeletedAt()
            ? ranges(connection, table).forPage(table.notDeletedCondition(), after, most)
            : table.notDeletedCondition();
    pages.add(page(quoted(table), "id", alive, after, most));
    for (ChildTableView child : table.children()) {
      // Include the parent ids of child rows, to find child rows whose parent row is missing.
      pages.add(
          page(database.dialect().quoted(child.table()), ChildTables.PARENT, "TRUE", after, most));
    }
    String sql = String.join(" UNION ", pages) + " ORDER BY 1 LIMIT " + most;
    return Queries.texts(
        connection,
        sql,
        Collections.nCopies(after == null ? 0 : pages.size(), after).toArray(String[]::new));
  }

  private static String page(
      String table, String key, String condition, @Nullable String after, int most) {
    return "SELECT * FROM (SELECT DISTINCT %s FROM %s WHERE %s%s ORDER BY 1 LIMIT %s) AS page"
        .formatted(key, table, condition, after == null ? "" : " AND " + key + " > ?", most);
  }

  @Override
  public OptionalLong count(Namespace namespace, long most) {
    return OptionalLong.of(
        database.read(
            "counting rows in",
            connection -> {
              Optional<ViewedTable> table = table(connection, namespace);
              return table.isPresent() ? count(connection, table.get(), most) : 0L;
            }));
  }

  private long count(Connection connection, ViewedTable table, long most) throws SQLException {
    return ranges(connection, table).count(table.notDeletedCondition(), most);
  }

  private KeyRanges ranges(Connection connection, ViewedTable table) {
    return new KeyRanges(connection, database.dialect(), table.name());
  }

  @Override
  public Set<String> existing(Namespace namespace, Collection<String> keys) {
    return database.read(
        "reading keys from",
        connection -> {
          Optional<ViewedTable> table = table(connection, namespace);
          return table.isPresent() ? existing(connection, table.get(), keys) : Set.of();
        });
  }

  private Set<String> existing(Connection connection, ViewedTable table, Collection<String> keys)
      throws SQLException {
    List<String> queries = new ArrayList<>();
    queries.add(
        "SELECT id FROM %s WHERE %s AND id IN"
            .formatted(quoted(table), table.notDeletedCondition()));
    for (ChildTableView child : table.children()) {
      queries.add(
          "SELECT DISTINCT %1$s FROM %2$s WHERE %1$s IN"
              .formatted(ChildTables.PARENT, database.dialect().quoted(child.table())));
    }
    Set<String> found = new HashSet<>();
    for (String sql : queries) {
      ManyIds.select(connection, sql, keys, "", row -> found.add(row.getString(1)));
    }
    return found;
  }

  @Override
  public void rows(Namespace namespace, Collection<String> keys, Shown shown) {
    fitting.clear();
    isShowingRows = true;
    try {
      database.read(
          "reading rows from",
          connection -> {
            Optional<ViewedTable> table = table(connection, namespace);
            if (table.isPresent()) {
              storedRows.show(connection, table.get(), List.copyOf(keys), shown);
            }
            return true;
          });
    } finally {
      isShowingRows = false;
    }
  }

  @Override
  public Set<String> deadLetters(Namespace namespace, Collection<String> keys) {
    return deadLetters.versions(namespace, keys).keySet();
  }

  @Override
  public boolean isBehind(Namespace namespace) {
    SuspendedTables suspended = new SuspendedTables(database.dialect(), pipeline, false);
    return database.read(
        "reading the suspended tables from",
        connection ->
            suspended.isStored(connection, namespace) || awaitsColumns(connection, namespace));
  }

  private boolean awaitsColumns(Connection connection, Namespace namespace) throws SQLException {
    ViewedTable table = table(connection, namespace).orElse(null);
    if (table == null) {
      return false;
    }
    List<String> names =
        Stream.concat(Stream.of(table.name()), table.children().stream().map(ChildTableView::table))
            .toList();
    return table.missing().awaitsPostponedColumns(connection, names)
        || table.missing().awaitsRetype(connection, names);
  }

  /** Returns the collection's table; empty if it is missing or lacks Millrace's columns. */
  private Optional<ViewedTable> table(Connection connection, Namespace namespace)
      throws SQLException {
    TableNames names = new TableNames(database.dialect(), connection, config.name());
    Optional<String> name = names.exists() ? names.of(namespace) : Optional.empty();
    if (name.isEmpty()) {
      return Optional.empty();
    }
    Optional<OptionalColumns> columns =
        database.dialect().metadata().optionalColumns(connection, name.get());
    if (columns.isEmpty()) {
      return Optional.empty();
    }
    Layout layout = new StateTable(database.dialect(), pipeline).layout(connection);
    Optional<List<FieldColumn>> fields =
        layout.hasColumns()
            ? Optional.of(
                new ColumnCatalog(database.dialect(), connection).presentWithMaps(name.get()))
            : Optional.empty();
    List<ChildTableView> children =
        layout.hasColumns()
            ? ChildTableView.of(
                connection, database.dialect(), config.columns().rules().of(namespace), name.get())
            : List.of();
    MissingParts missing =
        new MissingParts(database.dialect(), namespace, config.columns().rules().of(namespace));
    FieldValues values =
        new FieldValues(database.dialect().columnValues(), fields.orElse(List.of()));
    UnreadTextView texts =
        new UnreadTextView(
            database.dialect(),
            namespace,
            documents.computeIfAbsent(layout, it -> new DocumentCells(config, it)),
            fields.orElse(List.of()));
    ViewedTable found =
        new ViewedTable(
            name.get(),
            columns.get(),
            layout,
            fields,
            values,
            children,
            missing,
            texts,
            acceptingPaths(connection, name.get(), children));
    ViewedTable before = known.get(namespace);
    if (before != null && before.isPartOf(found)) {
      return Optional.of(before);
    }
    if (layout.hasColumns()) {
      missing.find(connection, name.get());
    }
    known.put(namespace, found);
    return Optional.of(found);
  }

  private String quoted(ViewedTable table) {
    return database.dialect().quoted(table.name());
  }

  @Override
  public Optional<TableView> another() {
    return another.get();
  }

  @Override
  public void close() {
    database.close();
  }

  @Override
  public Map<Namespace, FilledTable> filledTables(
      Set<Namespace> sources, boolean includesRecorded) {
    return new ExistingRows(database, config.name(), pipeline)
        .filledTables(sources, includesRecorded);
  }

  @Override
  public OwnerStore owners() {
    return new SqlOwnerStore(database, config.name(), pipeline);
  }
}
