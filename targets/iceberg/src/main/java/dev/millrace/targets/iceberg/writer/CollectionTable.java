package dev.millrace.targets.iceberg.writer;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields;
import dev.millrace.table.Cell;
import dev.millrace.table.Row;
import dev.millrace.table.internal.rules.ChangeClock;
import dev.millrace.targets.iceberg.catalog.IcebergFailures;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.commit.Contents;
import dev.millrace.targets.iceberg.commit.PendingCommit;
import dev.millrace.targets.iceberg.commit.VacantTables;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.targets.iceberg.table.DataFileJson;
import dev.millrace.targets.iceberg.table.DataFileSequence;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.targets.iceberg.table.SchemaEvolution;
import dev.millrace.targets.iceberg.table.TableException;
import dev.millrace.targets.iceberg.table.TableLabel;
import dev.millrace.targets.iceberg.table.UpgradePlanner;
import java.lang.ref.SoftReference;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;

/**
 * The table of one collection, with its uncommitted changes. The first file or commit creates it.
 */
final class CollectionTable {
  /**
   * What the tables of a pipeline share.
   *
   * @param isOccupied whether another table of the pipeline has this name until the next commit
   * @param needsSnapshot receives a collection whose older rows lack values, and the reason
   */
  record Context(
      IcebergSettings settings,
      Lake lake,
      SchemaEvolution schemas,
      WarnOnce warnings,
      LongAdder mismatches,
      ChangeClock clock,
      VacantTables vacant,
      TenantTables tenants,
      Predicate<String> isOccupied,
      BiConsumer<Namespace, String> needsSnapshot) {}

  private final Context context;
  private final RowBuffer buffer;
  private final ColumnGaps gaps;
  private final DataFileSequence files = new DataFileSequence();
  private Namespace collection;
  private String id;
  private String commit;
  private String settings;
  private List<String> privatePaths;

  /**
   * The name that readers use. The table gets it at the next commit, unless {@link #replaces} is
   * set.
   */
  private String name;

  /** The name in the catalog; null if the table does not exist yet. */
  private volatile @Nullable String storedName;

  /** See {@link Contents.Entry#replaces}. */
  private Contents.@Nullable Entry replaces;

  /** A soft reference, because the metadata of hundreds of tables may not fit the heap. */
  private SoftReference<Table> loaded = new SoftReference<>(null);

  private boolean changed;
  private boolean hasReviewedColumns;
  private boolean beginsSnapshot;
  private String sweep = "";
  private boolean sweepEndsSnapshot;

  /**
   * Whether the next rows are the first of a table or a snapshot. The fields in a sample of the
   * collection then get columns too.
   */
  private boolean expectsFirstRows;

  CollectionTable(Context context, Contents.Entry entry) {
    this.context = context;
    this.gaps = new ColumnGaps(context);
    this.buffer = new RowBuffer(context.settings().tables().softDeletes());
    this.collection = entry.collection();
    this.id = entry.id();
    this.commit = entry.commit();
    this.settings = entry.settings();
    this.privatePaths = entry.privatePaths();
    this.replaces = entry.replaces();
    this.name = Objects.requireNonNullElse(replaces, entry).name();
    this.storedName = entry.name();
  }

  static CollectionTable planned(Context context, Namespace collection, String name) {
    CollectionTable table =
        new CollectionTable(
            context,
            new Contents.Entry(
                collection,
                name,
                IcebergNames.randomId(),
                "",
                context.settings().rowSettings(collection),
                List.of()));
    table.storedName = null;
    table.privatePaths = table.configuredPrivatePaths();
    table.changed = true;
    return table;
  }

  Namespace collection() {
    return collection;
  }

  String id() {
    return id;
  }

  String name() {
    return name;
  }

  /** The table under its name in the catalog; empty if it does not exist yet. */
  Optional<Contents.Entry> stored() {
    return Optional.ofNullable(storedName).map(this::entry);
  }

  private Contents.Entry entry(String tableName) {
    return new Contents.Entry(collection, tableName, id, commit, settings, privatePaths);
  }

  private Contents.Entry nextEntry() {
    return new Contents.Entry(
        collection,
        replaces == null ? name : Objects.requireNonNull(storedName),
        id,
        commit,
        settings,
        privatePaths,
        replaces);
  }

  /**
   * Makes this table keep its temporary name while readers use the old table. With no old table,
   * the next commit gives it its final name.
   */
  void waitToReplace(Optional<Contents.Entry> old) {
    boolean hasWaited = replaces != null;
    replaces = storedName == null || IcebergNames.isTemporary(storedName) ? old.orElse(null) : null;
    changed |= hasWaited && replaces == null;
  }

  boolean isChanged() {
    return changed;
  }

  boolean beginsSnapshot() {
    return beginsSnapshot;
  }

  long bufferedBytes() {
    return buffer.rowBytes();
  }

  RowBuffer buffer() {
    return buffer;
  }

  DataFileSequence files() {
    return files;
  }

  void put(String key, Row.Put row) {
    buffer.put(key, row);
    changed = true;
  }

  void delete(String key, String version) {
    buffer.delete(key, version);
    changed = true;
  }

  void rename(Namespace to, String nextName) {
    collection = to;
    name = nextName;
    changed = true;
  }

  /**
   * Begins a snapshot. A missing or changed table is no error here, because the snapshot replaces
   * all rows.
   */
  void beginSnapshot(boolean keepsRows) {
    Optional<Table> table =
        stored()
            .flatMap(it ->
                context
                    .lake()
                    .find(it.name())
                    .filter(found ->
                        TableLabel.ID.of(found).equals(id) || isOfCollection(it.name(), found)));
    if (table.isPresent()) {
      // The id differs if the state was rolled back to before a refill.
      id = TableLabel.ID.of(table.get());
      context.schemas().dropOutdatedColumns(table.get(), collection, keepsRows);
    } else if (storedName != null) {
      discard();
      storedName = null;
      id = IcebergNames.randomId();
    }
    loaded.clear();
    commit = table.map(TableLabel.COMMIT::of).orElse("");
    settings = context.settings().rowSettings(collection);
    beginsSnapshot = true;
    expectsFirstRows = true;
    changed = true;
  }

  /** Marks the rows of a dropped collection as deleted. */
  void sweep(String version) {
    sweepEndsSnapshot &= version.compareTo(sweep) < 0;
    sweep(version, false);
  }

  void endSnapshot(String version, boolean hasDeadLetters) {
    sweepEndsSnapshot |= version.compareTo(sweep) > 0;
    sweep(version, hasDeadLetters);
  }

  /** Deletes the rows that are older than this version, except those of rejected documents. */
  private void sweep(String version, boolean hasDeadLetters) {
    sweep = version.compareTo(sweep) > 0 ? version : sweep;
    privatePaths =
        configuredPrivatePaths().stream()
            .filter(it -> !hasDeadLetters || privatePaths.contains(it))
            .toList();
    changed = true;
  }

  private List<String> configuredPrivatePaths() {
    return context.settings().tables().columns().declared().privatePaths(collection);
  }

  /** Whether some rows are from before a field became private. */
  boolean hasClearValues() {
    return !privatePaths.containsAll(configuredPrivatePaths());
  }

  /** Reports if the rows were written with other settings than the collection has. */
  void reviewSettings() {
    if (!settings.equals(context.settings().rowSettings(collection))) {
      context.needsSnapshot().accept(collection, "its rows were written with other settings");
    }
    if (hasClearValues()) {
      context
          .warnings()
          .warn(
              Warning.of(
                      "MR-ICEBERG-PRIVATE",
                      "table {table} has clear values of private fields until a snapshot of {collection} completes and the older Iceberg snapshots have expired, after `keep_snapshots` or the table's own retention. Rows that a dead letter, `soft_deletes`, `operations` or `on_drop: keep` has kept have them until you delete these rows",
                      name,
                      collection)
                  .risk(Warning.Risk.EXPOSES));
    }
  }

  /** How many values of each field did not fit their column. */
  Map<MissingField, Long> missingValues() {
    return gaps.counts();
  }

  boolean hasReviewedColumns() {
    return hasReviewedColumns;
  }

  /** Once after a start, finds the missing values and outdated names of the stored table. */
  void reviewColumns(Table table) {

    gaps.count(collection, table);
    new UpgradePlanner(context.settings(), collection, table, Map.of())
        .keptNames()
        .ifPresent(context.warnings()::warn);
    hasReviewedColumns = true;
  }

  /** Updates {@link #missingValues}. Call it directly after a commit. */
  void countMissingValues() {
    if (gaps.canDifferAt(commit)) {
      stored()
          .flatMap(it -> context.lake().findRecent(it.name(), id))
          .ifPresent(table -> gaps.committed(collection, table));
    }
  }

  /** Writes the buffered rows to data files. The last file stays open. */
  void flush() {
    Map<String, Row.Put> rows = buffer.takeRows();
    if (rows.isEmpty()) {
      return;
    }
    Table table = table();
    addColumns(table, rows);
    context.schemas().partition(table, collection);
    RowFormat format = new RowFormat(table, gaps::addMismatchedNumber);
    files.write(
        table,
        format,
        rows.entrySet().stream()
            .map(it ->
                format.record(
                    it.getKey(), it.getValue(), context.clock().of(it.getValue().version())))
            .toList());
    reportEmptyColumns(format);
  }

  private void addColumns(Table table, Map<String, Row.Put> rows) {
    Map<String, List<Cell>> cells = LinkedHashMap.newLinkedHashMap(rows.size());
    rows.forEach((key, row) -> cells.put(key, row.fields().cells()));
    context.schemas().dropUntypedColumns(table, collection, cells);
    RowFormat format = new RowFormat(table);
    boolean isEmpty =
        format.columns().isEmpty()
            && table.properties().getOrDefault(TableLabel.CHECKSUM.key(), "0").equals("0")
            && files.isEmpty();
    SchemaEvolution.Plan plan =
        context
            .tenants()
            .plan(
                this,
                table,
                namesakes ->
                    context
                        .schemas()
                        .plan(
                            collection,
                            name,
                            format.columns().stream().map(format::describe).toList(),
                            SchemaEvolution.takenNames(table),
                            cells,
                            expectsFirstRows || isEmpty,
                            namesakes));
    expectsFirstRows = false;
    if (!plan.choice().isEmpty()) {
      context.schemas().apply(table, collection, plan);
    }
    if (plan.choice().needsSnapshot()
        || (!beginsSnapshot && !TableLabel.UNFILLED.of(table).isEmpty())) {
      context.needsSnapshot().accept(collection, "a flattened object is a map");
    }
  }

  private void reportEmptyColumns(RowFormat format) {
    gaps.addWritten(format);
    for (RowFormat.Column column : format.columns()) {
      if (!format.exists(column)) {
        context
            .warnings()
            .warn(
                Warning.of(
                        "MR-ICEBERG-COLUMNS",
                        "field {field} is only in `document` of table {table}, because another program dropped its column",
                        column.field(),
                        name)
                    .advice("Run `millrace snapshot` to restore it, or list the field in `exclude`")
                    .about(collection));
      }
    }
  }

  private Table table() {
    Table table = loaded.get();
    if (table == null) {
      table =
          storedName == null
              ? create()
              : context.lake().find(storedName, id).orElseThrow(() -> TableException.missing(name));
      context.schemas().addDeletedAt(table);
      loaded = new SoftReference<>(table);
    }
    return table;
  }

  private Table create() {
    Lake lake = context.lake();
    boolean isTemporary = PrivateFields.isTemporary(collection);
    String free =
        isTemporary || context.isOccupied().test(name) || prepareDroppedTable()
            ? context.vacant().claimTemporary(id, context.isOccupied())
            : name;
    Table table =
        lake.find(free)
            .map(it -> takeOver(free, it))
            .orElseGet(() ->
                lake.create(
                    free, id, RowFormat.OWN_COLUMNS, context.settings().lake().formatVersion()));
    storedName = free;
    name = isTemporary ? free : name;
    return table;
  }

  /**
   * Returns whether a dropped table has this table's name. The first rows then collect in a
   * temporary table, and the commit copies them there, which keeps the columns that suit them.
   */
  private boolean prepareDroppedTable() {
    Lake lake = context.lake();
    Optional<Table> dropped = lake.find(name).filter(it -> VacantTables.isDropped(lake, name, it));
    dropped.ifPresent(it -> context.schemas().dropOutdatedColumns(it, collection, false));
    return dropped.isPresent();
  }

  private boolean isOfCollection(String tableName, Table table) {
    return context.lake().isOwn(tableName, table)
        && TableLabel.COLLECTION.of(table).equals(collection.toString());
  }

  private Table takeOver(String tableName, Table table) {
    if (isOfCollection(tableName, table)) {
      throw IcebergFailures.retry(
          "the pipeline's state does not list its table %s; the next start takes it back"
              .formatted(tableName));
    }
    if (!VacantTables.isVacant(context.lake(), tableName, table)) {
      throw TableException.foreign(tableName, table, context.lake().pipeline());
    }
    id = TableLabel.ID.of(table);
    context.schemas().dropOutdatedColumns(table, collection, false);
    return table;
  }

  /** Completes the data files, and returns the table's part of a commit. */
  PendingCommit.TableChange prepare(String commitId) {
    flush();
    Table table = table();
    List<String> written =
        files.finish().stream().map(it -> DataFileJson.write(it, table)).toList();
    String previous = commit;
    commit = commitId;
    PendingCommit.TableChange change =
        new PendingCommit.TableChange(
            nextEntry(),
            previous,
            beginsSnapshot,
            context.settings().tables().softDeletes(),
            written,
            buffer.takeDeletes(),
            sweep,
            sweepEndsSnapshot ? Boolean.TRUE : null,
            gaps.widerTypes());
    discard();
    return change;
  }

  /** The table as the next commit leaves it; empty if it could not be created. */
  Optional<Contents.Entry> next() {
    return stored().map(it -> nextEntry());
  }

  /** Continues after a commit that had the expected result. */
  void committed() {
    storedName = nextEntry().name();
  }

  /** Forgets the uncommitted changes of rows. */
  void discard() {
    buffer.discardRows();
    buffer.takeDeletes();
    files.close();
    loaded.clear();
    sweep = "";
    sweepEndsSnapshot = false;
    beginsSnapshot = false;
    changed = false;
  }
}
