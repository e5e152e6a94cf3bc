package dev.millrace.targets.crate.writing;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.parts.ProgressCheck;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.NameWarnings;
import dev.millrace.table.TableView;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateFailures;
import dev.millrace.targets.crate.client.CrateSettings;
import dev.millrace.targets.crate.client.Request;
import dev.millrace.targets.crate.state.CrateRecords;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.RowReader;
import dev.millrace.targets.crate.tables.TableColumns;
import dev.millrace.targets.crate.tables.TableNames;
import dev.millrace.writer.storage.Blame;
import dev.millrace.writer.storage.Records;
import dev.millrace.writer.storage.RowBatch;
import dev.millrace.writer.storage.StaleRows;
import dev.millrace.writer.storage.TableStorage;
import dev.millrace.writer.storage.UserTables;
import dev.millrace.writer.storage.internal.NativeStorage;
import dev.millrace.writer.storage.internal.RemovableStorage;
import dev.millrace.writer.storage.internal.SharedStorage;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link TableStorage} with the tables of one CrateDB schema.
 *
 * <p>The caller is Millrace's table writer, which handles snapshots, drops and rejected documents.
 * A <em>refresh</em> is CrateDB's {@code REFRESH TABLE}, which makes written rows visible to
 * queries.
 */
public final class CrateStorage
    implements TableStorage, SharedStorage, RemovableStorage, NativeStorage {
  private final CrateClient client;
  private final CrateSettings config;
  private final CrateRecords records;
  private final RowReader reader;
  private final DeclaredTypes source;
  private final ColumnPlanner planner;

  /** The writers of the tables that {@code createTable} has prepared, by table name. */
  private final Map<String, RowWriter> open = new HashMap<>();

  /** The tables that were written since their last refresh. */
  private final Set<String> written = new HashSet<>();

  /**
   * The tables whose last write failed for an unknown reason. The cause may be a single document,
   * so other rows may have been written, and need a refresh.
   */
  private final Set<String> doubtful = new HashSet<>();

  /** The format of the tables that this pipeline creates. */
  private boolean isNative;

  /** Creates the storage without connecting. The first request connects. */
  public CrateStorage(CrateSettings config, SinkContext context) {
    this.client = new CrateClient(config, context.watched());
    this.source = context.types();
    this.planner = new ColumnPlanner(client, config, source);
    this.config = config;
    this.isNative = config.asksForNative();
    this.records = new CrateRecords(client, config.schema(), context.pipeline());
    this.reader = new RowReader(client, config);
  }

  public CrateClient client() {
    return client;
  }

  public RowReader reader() {
    return reader;
  }

  @Override
  public String name() {
    return client.name();
  }

  /** Returns {@code MR-CRATE}, which is also the whole code of an unknown error. */
  @Override
  public String codePrefix() {
    return CrateFailures.UNKNOWN;
  }

  @Override
  public String tableName(String wanted) {
    return TableNames.sanitized(wanted);
  }

  /** Returns the sentence that tells users how to give existing tables their configured names. */
  @Override
  public String renamingAdvice() {
    return NameWarnings.UPGRADE;
  }

  @Override
  public boolean leavesAlone(String table) {
    return new ForeignTables(client, config).exists(table);
  }

  @Override
  public boolean replacesProgram() {
    return false;
  }

  @Override
  public String otherPlace() {
    return "another `sink.schema`";
  }

  /**
   * Limits keys to much less than the roughly 30,000 bytes that CrateDB allows, because it stores
   * each key several times.
   */
  @Override
  public int maxKeyBytes() {
    return 2_000;
  }

  /** Returns the store in which the table writer keeps its own state. */
  @Override
  public Optional<Records> records() {
    return Optional.of(records);
  }

  /** Handles tables that users have created, whose definitions must survive drops and renames. */
  @Override
  public Optional<UserTables> userTables() {
    return Optional.of(new CrateUserTables(client, config, this::open));
  }

  @Override
  public Optional<ProgressCheck> progressCheck() {
    return Optional.of(client::isMakingProgress);
  }

  @Override
  public Optional<SharedStorage> sharing() {
    return Optional.of(this);
  }

  @Override
  public Optional<RemovableStorage> removal() {
    return Optional.of(this);
  }

  @Override
  public Optional<NativeStorage> formats() {
    return Optional.of(this);
  }

  @Override
  public Optional<Boolean> nativeSetting() {
    return config.nativeSetting();
  }

  @Override
  public Optional<Boolean> isNativeTable(String table) {
    return TableColumns.of(client.forTable(table), config.schema(), table)
        .filter(it -> it.has(TableColumns.MISFIT))
        .map(TableColumns::isNative);
  }

  @Override
  public void useFormat(boolean next) {
    isNative = next;
  }

  /**
   * Whether a table that fails with this error still has all its rows. It then needs only the
   * changes that it has missed, and no new snapshot.
   */
  @Override
  public boolean leavesRowsIntact(Failure failure) {
    return Set.of("MR-CRATE-BLOCKED", "MR-CRATE-PRIVILEGE").contains(failure.code());
  }

  /** Runs the writes of several tables in turns: while one waits for CrateDB, another runs. */
  @Override
  public void runTogether(List<Runnable> writes) {
    client.turns().run(writes);
  }

  /**
   * Lists the schema's tables. Fails if the list lacks a table that is known to exist, because the
   * CrateDB node is then probably still starting, and the list is incomplete.
   */
  @Override
  public Set<String> listTables() {
    String select =
        "SELECT table_name FROM information_schema.tables WHERE table_schema = ? LIMIT "
            + CrateRecords.MAX_COLLECTIONS;
    Set<String> existing = new HashSet<>();
    client
        .run("listing the tables in", config.schema(), select, config.schema())
        .rows()
        .forEach(row -> existing.add(row.get(0).asString()));
    if (client.knownTable().filter(it -> !existing.contains(it)).isPresent()) {
      throw CrateFailures.starting(client.name());
    }
    return existing;
  }

  @Override
  public void createTable(String name) {
    prepare(name, successor -> {});
  }

  @Override
  public void createTable(String name, Namespace collection) {
    prepare(
        name, successor -> new InheritedTypes(client, successor).fitTo(source, collection, name));
  }

  private void prepare(String name, Consumer<CrateTable> reviewOfSuccessor) {
    if (TableColumns.of(client, config.schema(), name).isEmpty()
        && !new ForeignTables(client, config).installSuccessor(name, reviewOfSuccessor)) {
      new TableCreator(client, config).create(name, isNative);
    }
    CrateTable table = open(name, config.tables().softDeletes());
    if (config.asksForNative() && !table.columns().isNative()) {
      Warning.of(
              "MR-CRATE-NOT-NATIVE",
              "table {table} keeps its dates and decimals as text, because `native` applies only to new tables",
              name)
          .advice(
              "To convert it, stop the pipeline and run `millrace tables upgrade` (for cdc-relay: with CRATEDB_NATIVE=true)")
          .log(CrateStorage.class);
    }
    open.put(
        name,
        new RowWriter(client.forTable(name), table, config, planner, records::requireOwnTerm));
  }

  /** Adds the columns that Millrace needs to an existing table. */
  private CrateTable open(String name, boolean softDeletes) {
    TableColumns columns = columnsOf(name);
    if (!columns.canStoreDocuments()) {
      throw new ForeignTables(client, config).refused(name);
    }
    boolean added = new TableCreator(client, config).complete(name, columns, isNative);
    CrateTable table =
        new CrateTable(
            client.forTable(name),
            config.schema(),
            name,
            added ? columnsOf(name) : columns,
            softDeletes);
    if (table.columns().isNative()) {
      new ColumnReplacer(client.forTable(name), table, config, records::requireOwnTerm).recover();
    }
    return table;
  }

  private TableColumns columnsOf(String name) {
    return TableColumns.of(client, config.schema(), name)
        .orElseThrow(() ->
            Failure.transientFailure(
                "MR-CRATE-TABLE-GONE", "table %s no longer exists".formatted(name), null));
  }

  private String quoted(String name) {
    return CrateTable.quoted(config.schema(), name);
  }

  @Override
  public List<String> dropCommands(String table) {
    return List.of("DROP TABLE %s;".formatted(quoted(table)));
  }

  /** CrateDB cannot reject a write that has begun. */
  @Override
  public void fence(String table) {}

  @Override
  public String label(String table) {
    return "table " + table;
  }

  @Override
  public void dropTable(String name) {
    open.remove(name);
    written.remove(name);
    client.run("dropping", name, "DROP TABLE IF EXISTS " + quoted(name));
  }

  @Override
  public void renameTable(String from, String to) {
    open.remove(from);
    client.run("renaming", from, CrateTable.renameSql(config.schema(), from, to));
    if (written.remove(from)) {
      written.add(to);
    }
  }

  @Override
  public void writeRows(String table, RowBatch batch) {
    change(table, rows -> rows.write(batch));
  }

  /**
   * Passes on the keys of stale rows, whose documents no longer exist after a snapshot or a drop.
   * Returns true, which means that this storage supports the operation.
   */
  @Override
  public boolean readStaleKeys(String table, StaleRows stale, Consumer<String> keys) {
    change(table, rows -> rows.remover().readKeys(stale, keys));
    return true;
  }

  /**
   * Removes the stale rows. Returns true to show that this storage does that itself, so the caller
   * need not read all rows to find them.
   */
  @Override
  public boolean removeStaleRows(String table, StaleRows stale) {
    change(table, rows -> rows.remover().remove(stale));
    return true;
  }

  /**
   * Runs a write, and leaves the table in {@code written} only if the write succeeds. One statement
   * refreshes all tables in that set, so a broken table would make the refresh fail for all. The
   * tables in {@code doubtful} are refreshed one by one instead.
   */
  private void change(String table, Consumer<RowWriter> work) {
    written.remove(table);
    try {
      work.accept(Objects.requireNonNull(open.get(table)));
    } catch (MillraceException e) {
      if (Blame.isUnexplained(e)) {
        doubtful.add(table);
      }
      throw e;
    }
    written.add(table);
  }

  @Override
  public void makeVisible() {
    for (String table : doubtful) {
      // Ignore an error of this refresh. If the whole table is broken, the failed write has already
      // made the pipeline skip (suspend) its collection.
      client.await(client.begin(Request.of("REFRESH TABLE " + quoted(table))));
    }
    doubtful.clear();
    if (!written.isEmpty()) {
      String tables = written.stream().map(this::quoted).collect(Collectors.joining(", "));
      client.runLong("refreshing", config.schema(), "REFRESH TABLE " + tables);
      written.clear();
    }
  }

  @Override
  public List<String> readKeys(String table, @Nullable String after, int limit) {
    return reader.keys(table, after, limit);
  }

  @Override
  public void readRows(String table, Collection<String> keys, TableView.Shown rows) {
    reader.rows(table, keys, rows);
  }

  @Override
  public void close() {
    client.close();
    source.close();
  }
}
