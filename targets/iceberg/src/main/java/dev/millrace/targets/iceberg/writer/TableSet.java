package dev.millrace.targets.iceberg.writer;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableStep;
import dev.millrace.table.internal.rules.ChangeClock;
import dev.millrace.table.internal.rules.DropAction;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.commit.Contents;
import dev.millrace.targets.iceberg.commit.PendingCommit;
import dev.millrace.targets.iceberg.commit.VacantTables;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.targets.iceberg.table.SchemaEvolution;
import dev.millrace.targets.iceberg.table.TableLabel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which collection has which table, including the drops and renames that wait for the next commit.
 */
final class TableSet {
  private static final Logger LOG = LoggerFactory.getLogger(TableSet.class);

  /** Is in the name of a table that a rename has replaced, before the table's id. */
  private static final String REPLACED = "_replaced_";

  private final CollectionTable.Context context;
  private final TableOptions options;
  private final Map<Namespace, CollectionTable> tables = new TreeMap<>();
  private TableName template;
  private final List<Contents.Entry> dropped = new ArrayList<>();

  /**
   * Replaced tables whose rows the settings keep. They belong to no collection after the commit.
   */
  private final List<CollectionTable> retired = new ArrayList<>();

  TableSet(
      IcebergSettings settings,
      Lake lake,
      WarnOnce warnings,
      LongAdder mismatches,
      ChangeClock clock,
      BiConsumer<Namespace, String> needsSnapshot) {
    this.options = settings.tables();
    this.template = options.name();
    this.context =
        new CollectionTable.Context(
            settings,
            lake,
            new SchemaEvolution(settings, warnings),
            warnings,
            mismatches,
            clock,
            new VacantTables(lake),
            new TenantTables(settings, lake, tables::values),
            this::isOccupied,
            needsSnapshot);
  }

  /** Returns the template for {@link Contents#tableNames}. */
  String chosenNames() {
    return options.name().isUndecided() ? template.template() : "";
  }

  /**
   * Continues from the result of a commit.
   *
   * @param names the template for the names of new tables
   */
  void restore(List<Contents.Entry> entries, TableName names) {
    template = names;
    context.tenants().retain(entries);
    Map<Namespace, CollectionTable> before = new HashMap<>(tables);
    tables.clear();
    dropped.clear();
    retired.clear();
    context.vacant().committed();
    for (Contents.Entry entry : entries) {
      CollectionTable table = before.get(entry.collection());
      if (table == null || !table.next().equals(Optional.of(entry))) {
        table = new CollectionTable(context, entry);
      }
      table.committed();
      Optional.ofNullable(entry.replaces()).ifPresent(dropped::add);
      tables.put(entry.collection(), table);
    }
  }

  /**
   * Finds tables of this pipeline that its state does not list. It drops those without a snapshot,
   * which a crash has left. It takes those of collections back, because the state was lost or
   * rolled back.
   *
   * @param requireFence fails if a newer writer exists, whose new tables are unlisted too
   * @param isLeftBehind whether a table is unlisted because its rows could not be moved
   * @param onDropped receives the name of each table that a drop has emptied
   * @return the tables that it has taken back
   */
  List<CollectionTable> recoverUnlisted(
      Runnable requireFence, Predicate<String> isLeftBehind, Consumer<String> onDropped) {
    Lake lake = context.lake();
    Set<String> names = new TreeSet<>(lake.tableNames());
    occupiedNames().forEach(names::remove);
    names.removeIf(
        it -> it.startsWith(IcebergNames.RESERVED_PREFIX) && !IcebergNames.isTemporary(it));
    List<CollectionTable> recovered = new ArrayList<>();
    for (String name : names) {
      try {
        lake.find(name)
            .filter(it -> lake.isOwn(name, it))
            .ifPresent(table -> {
              if (TableLabel.hasLostCollection(table)) {
                onDropped.accept(name);
              } else if (!isLeftBehind.test(name)) {
                requireFence.run();
                recover(name, table).ifPresent(recovered::add);
              }
            });
      } catch (MillraceException e) {
        throw e;
      } catch (RuntimeException e) {
        // It is probably a table of another team. If a collection needs its name, that is reported.
        LOG.debug("cannot read table {}: {}", name, lake.failures().reason(e));
      }
    }
    return recovered;
  }

  private Optional<CollectionTable> recover(String name, Table table) {
    String id = TableLabel.ID.of(table);
    String label = TableLabel.COLLECTION.of(table);
    if (label.isEmpty() && table.currentSnapshot() == null) {
      context.lake().drop(name, id);
    }
    if (label.isEmpty()
        || name.endsWith(REPLACED + id)
        || tables.containsKey(Namespace.parse(label))) {
      return Optional.empty();
    }
    Namespace collection = Namespace.parse(label);
    tables.put(
        collection,
        new CollectionTable(
            context,
            new Contents.Entry(
                collection,
                name,
                id,
                TableLabel.COMMIT.of(table),
                context.settings().rowSettings(collection),
                List.of())));
    return find(collection);
  }

  Set<Namespace> collections() {
    return Set.copyOf(tables.keySet());
  }

  /** All tables, including the {@link #retired} ones. */
  List<CollectionTable> all() {
    return Stream.concat(tables.values().stream(), retired.stream()).toList();
  }

  Optional<CollectionTable> find(Namespace collection) {
    return Optional.ofNullable(tables.get(collection));
  }

  CollectionTable getOrPlan(Namespace collection) {
    return tables.computeIfAbsent(
        collection, it -> CollectionTable.planned(context, it, freeName(it)));
  }

  /**
   * Takes the table that the collection needs from another pipeline, with its rows. Returns false
   * if there is none.
   */
  boolean adopt(Namespace collection) {
    String name = nameFor(collection);
    Table table = context.lake().findOfOtherPipeline(name).orElse(null);
    if (table == null) {
      return false;
    }
    LOG.info(
        "pipeline {} takes over table {} and its kept rows from pipeline {}",
        context.lake().pipeline(),
        name,
        TableLabel.PIPELINE.of(table));
    TableLabel.handOver(table.updateProperties(), table, context.lake().pipeline())
        .set(TableLabel.COLLECTION.key(), collection.toString())
        .remove(TableLabel.DROPPED.key())
        .commit();
    tables.remove(collection);
    recover(name, table);
    return true;
  }

  /** As {@link #adopt}, but empties the table. */
  void seize(Namespace collection) {
    context.vacant().seize(nameFor(collection));
  }

  boolean isForeign(Namespace collection) {
    return context.lake().findOfOtherPipeline(nameFor(collection)).isPresent();
  }

  private String nameFor(Namespace collection) {
    return find(collection).map(CollectionTable::name).orElseGet(() -> freeName(collection));
  }

  private String freeName(Namespace collection) {
    return context
        .settings()
        .names()
        .table(
            template,
            collection,
            name -> tables.values().stream().anyMatch(it -> it.name().equals(name)));
  }

  private boolean isOccupied(String name) {
    return occupiedNames().anyMatch(name::equals);
  }

  private Stream<String> occupiedNames() {
    return Stream.concat(dropped.stream(), all().stream().flatMap(it -> it.stored().stream()))
        .map(Contents.Entry::name);
  }

  void drop(Namespace collection, DropAction action, String version) {
    context.schemas().dropped(collection);
    CollectionTable table = tables.get(collection);
    if (table != null && action == DropAction.MARK) {
      table.sweep(version);
    } else if (table != null && action == DropAction.REMOVE) {
      tables.remove(collection);
      table.discard();
      table.stored().ifPresent(dropped::add);
    }
  }

  void rename(TableStep.Rename step, DropAction replaced) {
    Namespace from = step.from();
    Namespace to = step.to();
    boolean hadTable = tables.containsKey(to);
    drop(to, replaced, step.version());
    context.schemas().dropped(from);
    CollectionTable moving = tables.remove(from);
    if (moving == null) {
      // The collection was empty, or a snapshot follows. Its table stays in both cases.
      if (hadTable) {
        getOrPlan(to);
      }
      return;
    }
    CollectionTable kept = tables.remove(to);
    if (kept != null) {
      kept.rename(to, kept.name() + REPLACED + kept.id());
      retired.add(kept);
    }
    moving.rename(to, freeName(to));
    tables.put(to, moving);
  }

  /**
   * Call it before a commit. Empty collections get their tables, and new rows replace those of a
   * table only if they are complete.
   */
  void adaptToSnapshots(CopyState snapshots, Predicate<Namespace> isSuspended) {
    snapshots
        .collections()
        .forEach((collection, it) -> {
          boolean wasEmpty =
              it.status() == CollectionCopy.Status.DONE && it.uuid() != null && it.copied() == 0;
          if (wasEmpty && !isSuspended.test(collection)) {
            getOrPlan(collection);
          }
        });
    for (CollectionTable table : all()) {
      CollectionCopy snapshot = snapshots.collections().get(table.collection());
      boolean isIncomplete =
          isSuspended.test(table.collection())
              || (snapshots.active() && snapshot != null && snapshot.isPending());
      table.waitToReplace(isIncomplete ? predecessor(table) : Optional.empty());
    }
  }

  private Optional<Contents.Entry> predecessor(CollectionTable table) {
    return dropped.stream()
        .filter(it -> it.name().equals(table.name()) && it.collection().equals(table.collection()))
        .findFirst();
  }

  /** A collection that is suspended because its new table cannot be created keeps the old one. */
  List<Contents.Entry> entries() {
    return tables.values().stream()
        .flatMap(it -> it.next().or(() -> predecessor(it)).stream())
        .toList();
  }

  List<Contents.Entry> drops() {
    Set<Contents.Entry> kept =
        entries().stream()
            .map(it -> Objects.requireNonNullElse(it.replaces(), it))
            .collect(Collectors.toSet());
    return dropped.stream().filter(it -> !kept.contains(it)).toList();
  }

  /** The tables of readers that the next commit may leave without a collection. */
  List<String> vacatedNames() {
    return Stream.concat(
            drops().stream().map(Contents.Entry::name),
            renames().stream().map(PendingCommit.Rename::from))
        .filter(it -> !IcebergNames.isTemporary(it))
        .toList();
  }

  List<PendingCommit.Rename> renames() {
    return all().stream()
        .flatMap(table ->
            table.stored().stream()
                .map(it ->
                    new PendingCommit.Rename(
                        it.collection(), it.id(), it.name(), table.next().orElseThrow().name())))
        .filter(it -> !it.from().equals(it.to()))
        .toList();
  }
}
