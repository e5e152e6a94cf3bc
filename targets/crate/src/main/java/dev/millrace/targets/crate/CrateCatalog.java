package dev.millrace.targets.crate;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableName;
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
 * drop or rename first, and a start completes it.
 */
final class CrateCatalog {
  private static final Logger LOG = LoggerFactory.getLogger(CrateCatalog.class);

  private static final String MISFIT_TYPE = "TEXT INDEX OFF STORAGE WITH (columnstore = false)";
  private static final String MARK_TYPE = "TIMESTAMP WITH TIME ZONE";

  private final CrateClient client;
  private final CrateSettings config;
  private final RejectedDocuments misfits;
  private final CatalogEntries entries;
  private final NameReview names;
  private final ForeignTables foreign;
  private final UserTables userTables;

  private final Map<Namespace, RowWriter> open = new HashMap<>();

  /** The tables that were written since their last refresh. */
  private final Set<String> written = new HashSet<>();

  CrateCatalog(CrateClient client, CrateSettings config, RejectedDocuments misfits) {
    this.client = client;
    this.config = config;
    this.misfits = misfits;
    this.entries = new CatalogEntries(client, config.schema());
    this.names = new NameReview(config, entries);
    this.foreign = new ForeignTables(client, config);
    this.userTables = new UserTables(client, config.schema());
  }

  /** Reads the catalog, and completes interrupted drops and renames. */
  void load() {
    entries.load();
    for (Map.Entry<Namespace, CatalogEntry> each : entries.all().entrySet()) {
      CatalogEntry entry = each.getValue();
      if (entry.isDropping()) {
        remove(each.getKey());
      } else if (!entry.movingFrom().isEmpty()) {
        finishMove(each.getKey(), entry);
      }
    }
    clearForeignTables();
  }

  /**
   * Handles unsuitable tables before {@link #vanished}, so that their collections get a snapshot.
   */
  private void clearForeignTables() {
    Set<String> known = new TreeSet<>();
    if (config.tables().name().isConstant()) {
      known.add(TableNames.fitting(config.tables().name().template()));
    }
    if (config.renamesForeignTables()) {
      entries.all().values().forEach(entry -> known.add(entry.table()));
    }
    if (!known.isEmpty()) {
      known.retainAll(existingTables());
      known.stream().filter(foreign::isThere).forEach(foreign::clear);
    }
  }

  /** The writer of the collection's rows; creates its table if it is missing. */
  RowWriter rows(Namespace namespace) {
    RowWriter rows = open.get(namespace);
    if (rows == null) {
      // Not computeIfAbsent: other tables are opened while this one waits for an answer.
      rows = openTable(namespace);
      open.put(namespace, rows);
    }
    return rows;
  }

  /**
   * Whether the table's name is settled. If not, {@link #rows} chooses one, and must not run
   * concurrently with another collection that could choose the same.
   */
  boolean hasName(Namespace namespace) {
    return open.containsKey(namespace)
        || (entries.of(namespace).isPresent() && config.tables().name().isOfEachCollection());
  }

  /** As {@link #rows}, and includes the table in the next {@link #refresh}. */
  RowWriter toWrite(Namespace namespace) {
    RowWriter rows = rows(namespace);
    written.add(rows.table().quoted());
    return rows;
  }

  private RowWriter openTable(Namespace namespace) {
    if (!hasName(namespace)) {
      entries.reloadNames();
    }
    String name = nameOf(namespace);
    if (entries.of(namespace).isEmpty() && foreign.isThere(name)) {
      new ForeignTables(client.forTableOf(namespace), config).clear(name);
    }
    if (shape(name).isEmpty()) {
      make(namespace, name);
    }
    if (entries.of(namespace).filter(entry -> entry.table().equals(name)).isEmpty()) {
      entries.put(namespace, CatalogEntry.of(name));
    }
    return writer(namespace, name, config.tables().softDeletes());
  }

  private RowWriter writer(Namespace namespace, String name, boolean soft) {
    CrateClient own = client.forTableOf(namespace);
    CrateTable table = new CrateTable(own, config.schema(), name, completed(own, name), soft);
    return new RowWriter(own, table, namespace, misfits, config.tables().json());
  }

  /**
   * Checks that the collection's existing table has the configured name.
   *
   * @throws MillraceException if it has another name
   */
  void demandName(Namespace namespace) {
    if (entries.of(namespace).isPresent()) {
      nameOf(namespace);
    }
  }

  /**
   * Returns the name of the collection's table. A configured fixed name replaces the recorded one.
   */
  private String nameOf(Namespace namespace) {
    Optional<String> held = entries.of(namespace).map(CatalogEntry::table);
    String named = TableNames.fitting(config.tables().name().of(namespace));
    boolean moves =
        held.isPresent()
            && !config.tables().name().isOfEachCollection()
            && !held.get().equals(named)
            && !entries.isTaken(named, namespace);
    if (!moves) {
      return held.orElseGet(() -> claimName(namespace));
    }
    if (shape(held.get()).isPresent()) {
      String table = quoted(held.get());
      throw Failure.fatal(
          "MR-CRATE-TABLE-NAME",
          "the data of collection %s is in table %s, but the configuration names table %s. To rename the table, run `millrace tables upgrade`. Or set the old name again; or run ALTER TABLE %s RENAME TO %s; (or DROP TABLE %s;) and start again: Millrace then takes a new snapshot. To keep both tables, set another `schema`"
              .formatted(namespace, table, quoted(named), table, Names.quoted(named), table));
    }
    return named;
  }

  /** Warns of names that differ from the settings. Without snapshots, {@code own} is empty. */
  void reviewNames(Set<Namespace> own) {
    names.log(names.warnings(it -> own.isEmpty() || own.contains(it)));
  }

  private Optional<TableColumns> shape(String name) {
    return TableColumns.of(client, config.schema(), name);
  }

  private String quoted(String name) {
    return CrateTable.quoted(config.schema(), name);
  }

  private void make(Namespace namespace, String name) {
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
                    config.tables().softDeletes() ? ", deleted_at " + MARK_TYPE : ""));
  }

  /** Adds the columns that Millrace needs, and returns all columns. */
  private TableColumns completed(CrateClient own, String name) {
    TableColumns shape = shape(name).orElseThrow(() -> gone(name));
    if (!shape.takesDocuments()) {
      throw foreign.refused(name);
    }
    boolean added = false;
    // UserTables recognizes an adopted table by this order of the columns.
    added |= add(own, shape, name, TableColumns.MISFIT, MISFIT_TYPE);
    added |= add(own, shape, name, TableColumns.VERSION, "TEXT");
    if (config.tables().softDeletes()) {
      added |= add(own, shape, name, TableColumns.DELETED_AT, MARK_TYPE);
    }
    return added ? shape(name).orElseThrow(() -> gone(name)) : shape;
  }

  private boolean add(
      CrateClient own, TableColumns shape, String name, String column, String type) {
    if (shape.has(column)) {
      return false;
    }
    own.run(
        "adding a column to",
        name,
        "ALTER TABLE %s ADD COLUMN %s %s".formatted(quoted(name), column, type));
    return true;
  }

  private static MillraceException gone(String name) {
    return Failure.transientFailure(
        "MR-CRATE-TABLE-GONE", "table %s no longer exists".formatted(name), null);
  }

  private String claimName(Namespace namespace) {
    TableName configured = config.tables().name();
    String name = entries.claim(configured, namespace);
    names.chosen(namespace, name);
    if (configured.isConstant() && !name.equals(TableNames.fitting(configured.template()))) {
      LOG.warn(
          "MR-CRATE-TABLE-NAME: collection {} is written to table {}, because the name {} is already in use",
          namespace,
          quoted(name),
          config.tables().name().template());
    }
    return name;
  }

  /** Lists the tables. A starting node returns an empty list instead of an error. */
  private Set<String> existingTables() {
    Reply tables =
        client.run(
            "listing the tables in",
            config.schema(),
            "SELECT table_name FROM information_schema.tables WHERE table_schema = ? LIMIT %d"
                .formatted(CatalogEntries.MOST),
            config.schema());
    Set<String> there = new HashSet<>();
    tables.rows().values().forEach(row -> there.add(row.get(0).asString()));
    if (!there.contains(CatalogEntries.NAME)) {
      throw CrateFailures.starting(client.name());
    }
    return there;
  }

  /** The collections that have a table. */
  Set<Namespace> collections() {
    return entries.all().keySet();
  }

  /** The collections whose tables another program has dropped. */
  Set<Namespace> vanished() {
    Set<String> there = existingTables();
    Set<Namespace> found = new TreeSet<>(Comparator.comparing(Namespace::toString));
    for (Map.Entry<Namespace, CatalogEntry> each : entries.all().entrySet()) {
      if (!there.contains(each.getValue().table())) {
        found.add(each.getKey());
      }
    }
    return found;
  }

  /**
   * Drops the table, empties a user's table, or marks the rows as deleted. Does nothing with {@code
   * on_drop: keep}.
   */
  void drop(Namespace namespace, String version) {
    if (config.tables().keepOnDrop()
        || entries.of(namespace).isEmpty()
        || isReplacedAfter(namespace, version)) {
      return;
    }
    misfits.lacking().forget(namespace);
    if (config.tables().softDeletes()) {
      toWrite(namespace).remover().removeAll(version);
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
            rows.remover().removeAll(RowWriter.BEHIND_ALL);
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

  void dropDatabase(String database, String version) {
    for (Namespace namespace : List.copyOf(entries.all().keySet())) {
      if (namespace.database().equals(database)) {
        drop(namespace, version);
      }
    }
  }

  /**
   * Renames the table. If rows of the replaced collection are kept, their table gets another name.
   *
   * <p>A restart can repeat a rename. The table of the old name then holds only repeated changes,
   * which the renamed table already contains.
   */
  void rename(Namespace from, Namespace to, String version) {
    if (isRenamedAlready(to, version)) {
      if (!config.tables().keepOnDrop()) {
        remove(from);
      }
      return;
    }
    Optional<CatalogEntry> arriving = entries.of(from);
    if (arriving.isPresent() && hasUserTable(to) && shape(arriving.get().table()).isPresent()) {
      refill(from, to, version);
      return;
    }
    drop(to, version);
    if (arriving.isEmpty()) {
      return;
    }
    close(from);
    close(to);
    Optional<String> kept = entries.of(to).map(CatalogEntry::table);
    String next = kept.orElseGet(() -> claimName(to));
    Set<String> there = existingTables();
    if (kept.isEmpty() && there.contains(next)) {
      throw Failure.fatal(
          "MR-CRATE-TABLE",
          "collection %s was renamed to %s, but a table %s already exists that does not belong to it. Rename that table, for example: ALTER TABLE %s RENAME TO %s;"
              .formatted(from, to, quoted(next), quoted(next), Names.quoted(next + "_old")));
    }
    CatalogEntry moving = CatalogEntry.moving(next, version, arriving.get().table());
    if (there.contains(next) && !there.contains(moving.movingFrom())) {
      // Another program has dropped the table to rename. The replaced collection's rows must not
      // appear as those of the renamed one.
      setAside(to, moving);
    }
    entries.put(to, moving);
    finishMove(to, moving);
  }

  /** Whether the collection uses a user's table, or would adopt an empty one. */
  private boolean hasUserTable(Namespace namespace) {
    entries.reloadNames();
    Optional<String> own = entries.of(namespace).map(CatalogEntry::table);
    String name = own.orElseGet(() -> entries.freeName(config.tables().name(), namespace));
    return userTables.contains(name)
        && (own.isPresent() || !CrateTable.hasRows(client, config.schema(), name));
  }

  /**
   * Applies a rename by copying the rows into a user's table. The rename is recorded only after the
   * copy, and the source table stays until then, so a restart can repeat it. If the old rows are
   * kept, their table is renamed as usual, and a new one with the same definition takes its place.
   */
  private void refill(Namespace from, Namespace to, String version) {
    CrateTable arriving = rows(from).table();
    String name = rows(to).table().name();
    misfits.lacking().forget(to);
    if (config.tables().keepOnDrop() || config.tables().softDeletes()) {
      String next = TableNames.fitting("millrace_refill_%s_%s".formatted(version, name));
      drop(to, version);
      userTables.createLike(name, next);
      userTables.copy(arriving, writer(to, next, config.tables().softDeletes()), version);
      close(to);
      CatalogEntry moving = CatalogEntry.moving(name, version, next);
      entries.put(to, moving);
      finishMove(to, moving);
    } else {
      userTables.copy(arriving, rows(to), version);
      rows(to).remover().sweep(version, Set.of());
      entries.put(to, new CatalogEntry(name, version, ""));
    }
    written.add(quoted(name));
    misfits.lacking().forget(from);
    remove(from);
  }

  /** Whether the rename with this version was applied before a restart. */
  boolean isRenamedAlready(Namespace to, String version) {
    return entries.of(to).filter(it -> it.arrived().compareTo(version) >= 0).isPresent();
  }

  /**
   * Whether a later rename has given this name to another collection. A change of this version is
   * then a repeated one, and does not belong to the table that has the name.
   */
  boolean isReplacedAfter(Namespace name, String version) {
    return entries.of(name).filter(it -> it.arrived().compareTo(version) > 0).isPresent();
  }

  /** Completes a recorded rename. Each step can be repeated after a crash. */
  private void finishMove(Namespace to, CatalogEntry moving) {
    Set<String> there = existingTables();
    if (there.contains(moving.movingFrom())) {
      if (there.contains(moving.table())) {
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
    String aside = TableNames.fitting("%s_until_%s".formatted(moving.table(), moving.arrived()));
    Set<String> there = existingTables();
    while (there.contains(aside)) {
      aside = TableNames.fitting("_" + aside);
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
