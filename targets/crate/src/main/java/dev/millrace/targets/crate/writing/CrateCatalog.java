package dev.millrace.targets.crate.writing;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableName;
import dev.millrace.table.TableStep;
import dev.millrace.table.internal.rules.DropAction;
import dev.millrace.targets.crate.client.Blame;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateFailures;
import dev.millrace.targets.crate.client.CrateSettings;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.state.CatalogEntries;
import dev.millrace.targets.crate.state.CatalogEntry;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.TableColumns;
import dev.millrace.targets.crate.tables.TableNames;
import dev.millrace.targets.crate.values.Names;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, drops and renames the tables of collections, and records them in {@code
 * millrace_collections}. If the configured name is taken, the table gets the database as a prefix.
 *
 * <p>CrateDB cannot change a table and its entry atomically. So the {@link CatalogEntry} records a
 * drop or rename first, and the next start of the same pipeline completes it. Another pipeline
 * completes it only if it now replicates that collection itself. Otherwise it could drop or rename
 * a new table that the first pipeline has meanwhile created under the same name.
 */
public final class CrateCatalog {
  private static final Logger LOG = LoggerFactory.getLogger(CrateCatalog.class);

  private static final String MISFIT_TYPE = "TEXT INDEX OFF STORAGE WITH (columnstore = false)";
  private static final String DELETED_AT_TYPE = "TIMESTAMP WITH TIME ZONE";

  private final CrateClient client;
  private final CrateSettings config;
  private final RejectedDocuments rejections;
  private final CatalogEntries entries;
  private final NameReview names;
  private final ForeignTables foreign;
  private final UserTables userTables;

  private final Map<Namespace, RowWriter> open = new HashMap<>();

  /** The tables that were written since their last refresh. */
  private final Set<String> written = new HashSet<>();

  public CrateCatalog(CrateClient client, CrateSettings config, RejectedDocuments rejections) {
    this.client = client;
    this.config = config;
    this.rejections = rejections;
    this.entries = new CatalogEntries(client, config.schema());
    this.names = new NameReview(config, entries);
    this.foreign = new ForeignTables(client, config);
    this.userTables = new UserTables(client, config.schema());
  }

  /** Reads the catalog, and completes the pipeline's interrupted drops and renames. */
  public void load(String pipeline) {
    entries.load(pipeline);
    entries
        .all()
        .forEach((collection, entry) -> {
          if (!entries.belongsToAnotherPipeline(collection)) {
            finishPendingStep(collection, entry);
          }
        });
    clearForeignTables();
  }

  private void finishPendingStep(Namespace namespace, CatalogEntry entry) {
    if (entry.isDropping()) {
      remove(namespace);
    } else if (!entry.movingFrom().isEmpty()) {
      finishMove(namespace, entry);
    }
  }

  /** Completes the drop or rename that a former pipeline of this collection has left unfinished. */
  private void finishInheritedSteps(Namespace namespace) {
    if (!entries.pendingOnTableOf(namespace).isEmpty()) {
      // That pipeline may have completed it since the last read.
      entries.read();
      entries.pendingOnTableOf(namespace).forEach(this::finishPendingStep);
    }
  }

  /**
   * Renames or refuses existing tables that lack the required key. A renamed table then counts as
   * missing, so its collection gets a new snapshot.
   */
  private void clearForeignTables() {
    Set<String> known = new TreeSet<>();
    if (config.tables().name().isConstant()) {
      known.add(TableNames.sanitized(config.tables().name().template()));
    }
    if (config.renamesForeignTables()) {
      entries.all().values().forEach(entry -> known.add(entry.table()));
    }
    if (!known.isEmpty()) {
      known.retainAll(existingTables());
      known.stream().filter(foreign::exists).forEach(foreign::setAside);
    }
  }

  /** The writer of the collection's rows; creates its table if it is missing. */
  RowWriter rows(Namespace namespace) {
    RowWriter rows = open.get(namespace);
    if (rows == null) {
      // computeIfAbsent would fail: other tasks change the map while this one waits for CrateDB.
      rows = openTable(namespace);
      open.put(namespace, rows);
    }
    return rows;
  }

  /**
   * Whether the collection's table name is settled. If not, {@link #rows} may choose or change the
   * name, and must not run for two collections at once.
   */
  boolean hasName(Namespace namespace) {
    return open.containsKey(namespace)
        || (entries.of(namespace).isPresent()
            && config.tables().name().isOfEachCollection()
            && entries.pendingOnTableOf(namespace).isEmpty());
  }

  /** As {@link #rows}, and includes the table in the next {@link #refresh}. */
  RowWriter rowsForWriting(Namespace namespace) {
    RowWriter rows = rows(namespace);
    written.add(rows.table().quoted());
    return rows;
  }

  private RowWriter openTable(Namespace namespace) {
    finishInheritedSteps(namespace);
    if (entries.of(namespace).isPresent() && !hasName(namespace)) {
      entries.reloadNames();
    }
    String name = nameOf(namespace);
    if (entries.of(namespace).isEmpty() && foreign.exists(name)) {
      new ForeignTables(client.forTableOf(namespace), config).setAside(name);
    }
    if (columnsOf(name).isEmpty()) {
      createTable(namespace, name);
    }
    Optional<CatalogEntry> recorded = entries.of(namespace).filter(it -> it.table().equals(name));
    if (recorded.isEmpty() || !entries.isOwn(namespace)) {
      entries.put(namespace, recorded.orElse(CatalogEntry.of(name)));
    }
    return writer(namespace, name, config.tables().softDeletes());
  }

  private RowWriter writer(Namespace namespace, String name, boolean soft) {
    CrateClient own = client.forTableOf(namespace);
    CrateTable table =
        new CrateTable(own, config.schema(), name, addMissingColumns(own, name), soft);
    return new RowWriter(own, table, namespace, rejections, config.tables().json());
  }

  /**
   * Checks that a change of {@code sink.table} does not abandon the collection's existing table.
   *
   * @throws MillraceException if the setting has no {@code {collection}} and names another table,
   *     whose name is not taken
   */
  public void requireConfiguredName(Namespace namespace) {
    if (entries.of(namespace).isPresent()) {
      nameOf(namespace);
    }
  }

  /**
   * Returns the name of the collection's table: the one in the catalog, or else a newly reserved
   * one.
   *
   * <p>If the user has changed {@code sink.table} to a free name without {@code {collection}}, this
   * throws while the old table exists, and afterwards returns the new name.
   */
  private String nameOf(Namespace namespace) {
    Optional<String> recorded = entries.of(namespace).map(CatalogEntry::table);
    String named = TableNames.sanitized(config.tables().name().of(namespace));
    boolean moves =
        recorded.isPresent()
            && !config.tables().name().isOfEachCollection()
            && !recorded.get().equals(named)
            && !entries.isTaken(named, namespace);
    if (!moves) {
      return recorded.orElseGet(() -> claimName(namespace));
    }
    if (columnsOf(recorded.get()).isPresent()) {
      String table = quoted(recorded.get());
      throw Failure.fatal(
          "MR-CRATE-TABLE-NAME",
          "the data of collection %s is in table %s, but the configuration names table %s. To rename the table, run `millrace tables upgrade`. Or set the old name again; or run ALTER TABLE %s RENAME TO %s; (or DROP TABLE %s;) and start again: Millrace then takes a new snapshot. To keep both tables, set another `schema`"
              .formatted(namespace, table, quoted(named), table, Names.quoted(named), table));
    }
    return named;
  }

  /**
   * Warns of table names that differ from the settings.
   *
   * @param own the pipeline's collections; if empty, all tables are checked
   */
  public void reviewNames(Set<Namespace> own) {
    names.log(names.warnings(it -> own.isEmpty() || own.contains(it)));
  }

  private Optional<TableColumns> columnsOf(String name) {
    return TableColumns.of(client, config.schema(), name);
  }

  private String quoted(String name) {
    return CrateTable.quoted(config.schema(), name);
  }

  private void createTable(Namespace namespace, String name) {
    client
        .forTableOf(namespace)
        .run(
            "creating",
            name,
            "CREATE TABLE IF NOT EXISTS %s (oid TEXT PRIMARY KEY, data OBJECT(%s), version TEXT, data_misfit %s%s)"
                .formatted(
                    quoted(name),
                    config.indexesFields() ? "DYNAMIC" : "IGNORED",
                    MISFIT_TYPE,
                    config.tables().softDeletes() ? ", deleted_at " + DELETED_AT_TYPE : ""));
  }

  /** Adds the columns that Millrace needs, and returns all columns. */
  private TableColumns addMissingColumns(CrateClient own, String name) {
    TableColumns columns = columnsOf(name).orElseThrow(() -> missingTable(name));
    if (!columns.canStoreDocuments()) {
      throw foreign.refused(name);
    }
    boolean added = false;
    // Add these in the opposite order of CREATE TABLE. That is how UserTables recognizes a table
    // that a user created.
    added |= addColumn(own, columns, name, TableColumns.MISFIT, MISFIT_TYPE);
    added |= addColumn(own, columns, name, TableColumns.VERSION, "TEXT");
    if (config.tables().softDeletes()) {
      added |= addColumn(own, columns, name, TableColumns.DELETED_AT, DELETED_AT_TYPE);
    }
    return added ? columnsOf(name).orElseThrow(() -> missingTable(name)) : columns;
  }

  private boolean addColumn(
      CrateClient own, TableColumns columns, String name, String column, String type) {
    if (columns.has(column)) {
      return false;
    }
    own.run(
        "adding a column to",
        name,
        "ALTER TABLE %s ADD COLUMN %s %s".formatted(quoted(name), column, type));
    return true;
  }

  private static MillraceException missingTable(String name) {
    return Failure.transientFailure(
        "MR-CRATE-TABLE-GONE", "table %s no longer exists".formatted(name), null);
  }

  private String claimName(Namespace namespace) {
    TableName configured = config.tables().name();
    String name = entries.claim(configured, namespace);
    names.warnIfNameWasTaken(namespace, name);
    if (configured.isConstant() && !name.equals(TableNames.sanitized(configured.template()))) {
      LOG.warn(
          "MR-CRATE-TABLE-NAME: collection {} is written to table {}, because the name {} is already in use",
          namespace,
          quoted(name),
          config.tables().name().template());
    }
    return name;
  }

  /**
   * Lists the schema's tables. Throws if {@code millrace_collections} is not among them: the node
   * is then probably still starting, and its list cannot be trusted.
   */
  private Set<String> existingTables() {
    Reply tables =
        client.run(
            "listing the tables in",
            config.schema(),
            "SELECT table_name FROM information_schema.tables WHERE table_schema = ? LIMIT %s"
                .formatted(CatalogEntries.MAX_COLLECTIONS),
            config.schema());
    Set<String> existing = new HashSet<>();
    tables.rows().values().forEach(row -> existing.add(row.get(0).asString()));
    if (!existing.contains(CatalogEntries.NAME)) {
      throw CrateFailures.starting(client.name());
    }
    return existing;
  }

  /** The collections that have a table. */
  public Set<Namespace> collections() {
    return entries.all().keySet();
  }

  /** Whether each collection's table is empty. Omits those that are missing or cannot be read. */
  public Map<Namespace, Boolean> areEmpty(Set<Namespace> collections) {
    Set<String> existing = existingTables();
    Map<Namespace, Boolean> areEmpty = new HashMap<>();
    for (Namespace each : collections) {
      try {
        entries
            .of(each)
            .map(CatalogEntry::table)
            .filter(existing::contains)
            .ifPresent(table -> areEmpty.put(each, isEmpty(table)));
      } catch (MillraceException e) {
        if (!Blame.isAssigned(e)) {
          throw e;
        }
      }
    }
    return areEmpty;
  }

  /** Queries see only refreshed rows, so refresh first: either rows or their deletes may be new. */
  private boolean isEmpty(String table) {
    client.runLong("refreshing", table, "REFRESH TABLE " + quoted(table));
    String anyRow = "SELECT 1 FROM %s LIMIT 1".formatted(quoted(table));
    return client.run("reading from", table, anyRow).rows().isEmpty();
  }

  /**
   * The pipeline's collections whose tables another program has dropped.
   *
   * @param followed the collections in the pipeline's checkpoint; these are checked even if the
   *     catalog names another pipeline as their owner
   */
  public Set<Namespace> withMissingTables(Set<Namespace> followed) {
    Set<String> existing = existingTables();
    Set<Namespace> found = new TreeSet<>(Comparator.comparing(Namespace::toString));
    for (Map.Entry<Namespace, CatalogEntry> each : entries.all().entrySet()) {
      if (!existing.contains(each.getValue().table())
          && (followed.contains(each.getKey())
              || !entries.belongsToAnotherPipeline(each.getKey()))) {
        found.add(each.getKey());
      }
    }
    return found;
  }

  /**
   * Applies the drop of a collection. With soft deletes, marks its rows as deleted. Otherwise drops
   * its table, or only empties the table if a user has created or customized it. Does nothing with
   * {@code on_drop: keep}.
   */
  void drop(Namespace namespace, String version) {
    drop(namespace, version, DropAction.of(config.tables(), namespace));
  }

  private void drop(Namespace namespace, String version, DropAction action) {
    finishInheritedSteps(namespace);
    if (action == DropAction.KEEP
        || entries.of(namespace).isEmpty()
        || isReplacedAfter(namespace, version)) {
      return;
    }
    rejections.lacking().forget(namespace);
    if (action == DropAction.MARK) {
      rowsForWriting(namespace).remover().removeAll(version);
    } else {
      remove(namespace);
    }
  }

  private void remove(Namespace namespace) {
    close(namespace);
    entries
        .of(namespace)
        .ifPresent(entry -> {
          entries.put(namespace, entry.dropping());
          if (userTables.contains(entry.table())) {
            RowWriter rows = writer(namespace, entry.table(), false);
            rows.remover().removeAll(RowWriter.MAX_VERSION);
            rows.table().refresh();
          } else {
            client.run("dropping", entry.table(), "DROP TABLE IF EXISTS " + quoted(entry.table()));
          }
          entries.remove(namespace);
        });
  }

  /** Forgets the table's columns, so that the next write reads them again. */
  void close(Namespace namespace) {
    RowWriter rows = open.remove(namespace);
    if (rows != null) {
      written.remove(rows.table().quoted());
    }
  }

  /**
   * Applies {@code drop} to each collection of the database that this pipeline owns. A collection
   * without a recorded owner is skipped: its own drop event handles it.
   */
  void dropDatabase(String database, String version) {
    for (Namespace namespace : List.copyOf(entries.all().keySet())) {
      if (namespace.database().equals(database) && entries.isOwn(namespace)) {
        drop(namespace, version);
      }
    }
  }

  /**
   * Applies the rename of a collection to its table. If it replaces a collection whose rows must be
   * kept, that table gets another name.
   *
   * <p>After a restart, a rename and the changes before it can arrive again. These changes recreate
   * the old table, which is then dropped (except with {@code on_drop: keep}), because the renamed
   * table has them already.
   */
  void rename(TableStep.Rename step) {
    Namespace from = step.from();
    Namespace to = step.to();
    String version = step.version();
    DropAction replaced = DropAction.of(config.tables(), step);
    finishInheritedSteps(from);
    finishInheritedSteps(to);
    if (isRenamedAlready(to, version)) {
      if (DropAction.of(config.tables(), from) != DropAction.KEEP) {
        remove(from);
      }
      return;
    }
    Optional<CatalogEntry> renamed = entries.of(from);
    if (renamed.isPresent() && hasUserTable(to) && columnsOf(renamed.get().table()).isPresent()) {
      refill(from, to, version, replaced);
      return;
    }
    drop(to, version, replaced);
    if (renamed.isEmpty()) {
      return;
    }
    close(from);
    close(to);
    Optional<String> kept = entries.of(to).map(CatalogEntry::table);
    String next = kept.orElseGet(() -> claimName(to));
    Set<String> existing = existingTables();
    if (kept.isEmpty() && existing.contains(next)) {
      throw Failure.fatal(
          "MR-CRATE-TABLE",
          "collection %s was renamed to %s, but a table %s already exists that does not belong to it. Rename that table, for example: ALTER TABLE %s RENAME TO %s;"
              .formatted(from, to, quoted(next), quoted(next), Names.quoted(next + "_old")));
    }
    CatalogEntry moving = CatalogEntry.moving(next, version, renamed.get().table());
    if (existing.contains(next) && !existing.contains(moving.movingFrom())) {
      // Another program has dropped the table that should be renamed. Still move the table that has
      // the new name out of the way, or its rows would appear to belong to the renamed collection.
      setAside(to, moving);
    }
    entries.put(to, moving);
    finishMove(to, moving);
  }

  /**
   * Whether a user has created or customized the collection's table. If the catalog has no table
   * for the collection, tests the table with the name that it would get, which must also be empty.
   */
  private boolean hasUserTable(Namespace namespace) {
    entries.reloadNames();
    Optional<String> own = entries.of(namespace).map(CatalogEntry::table);
    String name = own.orElseGet(() -> entries.freeName(config.tables().name(), namespace));
    return userTables.contains(name)
        && (own.isPresent() || !CrateTable.hasRows(client, config.schema(), name));
  }

  /**
   * Applies a rename onto a user's table by copying the rows, which preserves the table's
   * definition. The source table stays until the copy is complete, so a restart can repeat it. If
   * the replaced rows must be kept, their table is renamed, and a new one with the same definition
   * receives the copy.
   */
  private void refill(Namespace from, Namespace to, String version, DropAction replaced) {
    CrateTable renamed = rows(from).table();
    String name = rows(to).table().name();
    rejections.lacking().forget(to);
    if (replaced != DropAction.REMOVE) {
      String next = TableNames.sanitized("millrace_refill_%s_%s".formatted(version, name));
      drop(to, version, replaced);
      userTables.createLike(name, next);
      userTables.copy(renamed, writer(to, next, config.tables().softDeletes()), version);
      close(to);
      CatalogEntry moving = CatalogEntry.moving(name, version, next);
      entries.put(to, moving);
      finishMove(to, moving);
    } else {
      userTables.copy(renamed, rows(to), version);
      rows(to).remover().sweep(version, Set.of());
      entries.put(to, new CatalogEntry(name, version, ""));
    }
    written.add(quoted(name));
    rejections.lacking().forget(from);
    remove(from);
  }

  /** Whether this rename, or a later one to the same name, was already applied. */
  boolean isRenamedAlready(Namespace to, String version) {
    return entries.of(to).filter(it -> it.renameVersion().compareTo(version) >= 0).isPresent();
  }

  /**
   * Whether a rename after this version has replaced the collection. A change of this version then
   * belongs to the former collection, and must be skipped.
   */
  boolean isReplacedAfter(Namespace name, String version) {
    return entries.of(name).filter(it -> it.renameVersion().compareTo(version) > 0).isPresent();
  }

  /** Completes a recorded rename. Each step can be repeated after a crash. */
  private void finishMove(Namespace to, CatalogEntry moving) {
    Set<String> existing = existingTables();
    if (existing.contains(moving.movingFrom())) {
      if (existing.contains(moving.table())) {
        setAside(to, moving);
      }
      client.run(
          "renaming",
          moving.movingFrom(),
          "ALTER TABLE %s RENAME TO %s"
              .formatted(quoted(moving.movingFrom()), Names.quoted(moving.table())));
    }
    for (Map.Entry<Namespace, CatalogEntry> each : List.copyOf(entries.all().entrySet())) {
      if (!each.getKey().equals(to) && each.getValue().table().equals(moving.movingFrom())) {
        entries.remove(each.getKey());
      }
    }
    entries.put(to, moving.moved());
  }

  /** Renames the kept table of a replaced collection, to free its name. */
  private void setAside(Namespace namespace, CatalogEntry moving) {
    String aside =
        TableNames.sanitized("%s_until_%s".formatted(moving.table(), moving.renameVersion()));
    Set<String> existing = existingTables();
    while (existing.contains(aside)) {
      aside = TableNames.sanitized("_" + aside);
    }
    client.run(
        "renaming",
        moving.table(),
        "ALTER TABLE %s RENAME TO %s".formatted(quoted(moving.table()), Names.quoted(aside)));
    LOG.warn(
        "{}: another collection has this name now. The rows of the former collection are kept in table {}",
        namespace,
        aside);
  }

  /** Refreshes the written tables, so that queries see all their rows. */
  void refresh() {
    if (!written.isEmpty()) {
      client.runLong("refreshing", config.schema(), "REFRESH TABLE " + String.join(", ", written));
      written.clear();
    }
  }
}
