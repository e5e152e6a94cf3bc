package dev.millrace.targets.iceberg.commit;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.settings.CatalogVendor;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.targets.iceberg.table.TableException;
import dev.millrace.targets.iceberg.table.TableLabel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the renames and drops of one {@link PendingCommit}, even if the catalog refuses such
 * requests. If a table with the new name exists, the rows are copied into it ({@link Refill}). If
 * the catalog refuses a rename, the rows are copied into a new table. {@link TableRemoval} takes
 * the tables that are dropped, and those whose rows were copied.
 *
 * <p>The table property {@link TableLabel#ID} identifies a set of rows, and is copied with them. So
 * after a crash, any instance can see which steps are done.
 */
final class TableMoves {
  private static final Logger LOG = LoggerFactory.getLogger(TableMoves.class);

  private final IcebergSettings settings;
  private final Lake lake;
  private final Refill refill;
  private final PendingCommit commit;

  /** Throws if another writer has taken over the pipeline. */
  private final Runnable requireWriter;

  /** The name of the table that has each {@link TableLabel#ID} at present. */
  private final Map<String, String> namesById = new ConcurrentHashMap<>();

  TableMoves(
      IcebergSettings settings,
      WarnOnce warnings,
      Lake lake,
      PendingCommit commit,
      Runnable requireWriter) {
    this.lake = lake;
    this.settings = settings;
    this.refill = new Refill(settings, warnings);
    this.commit = commit;
    this.requireWriter = requireWriter;
  }

  /**
   * Loads the table that now has the rows of this entry. If the commit renames the table, it may
   * have its old name, its new name or a temporary name. Thread-safe.
   */
  Table find(Contents.Entry entry) {
    return load(
        commit.renames().stream()
            .filter(it -> it.tableId().equals(entry.id()))
            .findFirst()
            .map(this::currentName)
            .orElse(entry.name()),
        entry.id());
  }

  private Table load(String name, String id) {
    return lake.findRecent(name, id).orElseThrow(() -> TableException.missing(name));
  }

  /** The name of the table that has the rows of this rename at present. */
  private String currentName(PendingCommit.Rename step) {
    return namesById.computeIfAbsent(
        step.tableId(),
        id ->
            Stream.of(step.to(), IcebergNames.temporary(id))
                .filter(name -> name.equals(step.from()) || lake.find(name, id).isPresent())
                .findFirst()
                .orElse(step.from()));
  }

  /**
   * Whether the rows with this id belong to no collection after the commit. Such <em>retired</em>
   * rows come from a collection that another collection has replaced. The user has configured
   * Millrace to keep them, so they move to a table with another name.
   */
  boolean isRetired(String id) {
    return commit.contents().tables().stream().noneMatch(it -> it.id().equals(id));
  }

  /** Runs all renames, ordered so that each new name is free when it is needed. */
  void moveAll(BiConsumer<PendingCommit.Rename, RuntimeException> onError) {
    List<PendingCommit.Rename> waiting = new ArrayList<>(commit.renames());
    while (!waiting.isEmpty()) {
      Set<String> inUse =
          waiting.stream()
              .map(it -> namesById.getOrDefault(it.tableId(), it.from()))
              .collect(Collectors.toSet());
      Optional<PendingCommit.Rename> free =
          waiting.stream().filter(it -> !inUse.contains(it.to())).findFirst();
      PendingCommit.Rename step = free.orElse(waiting.getFirst());
      try {
        if (!currentName(step).equals(step.to())) {
          // If no new name is free, the renames form a cycle, as in a swap. Break it by moving one
          // table to a temporary name.
          move(step, free.isPresent() ? step.to() : IcebergNames.temporary(step.tableId()));
        }
        waiting.remove(step);
        if (!currentName(step).equals(step.to())) {
          waiting.add(step);
        }
      } catch (RuntimeException e) {
        waiting.remove(step);
        onError.accept(step, e);
      }
    }
  }

  private void move(PendingCommit.Rename step, String to) {
    String from = currentName(step);
    if (from.equals(to)) {
      return;
    }
    Table source = load(from, step.tableId());
    Optional<Table> existing = lake.find(to);
    requireWriter.run();
    if (existing.isPresent() && !mayReplace(to, existing.get())) {
      throw TableException.foreign(to, existing.get(), lake.pipeline());
    }
    // Copy the rows if the new name is taken, or the catalog refuses the rename. Always copy
    // retired rows: their old table then keeps its name and grants for the replacing collection.
    if (existing.isPresent() || isRetired(step.tableId()) || !rename(step.tableId(), from, to)) {
      LOG.info(
          "table {} gets the rows of table {}. Delivery waits while Millrace copies them",
          to,
          from);
      refill.run(
          new PendingCommit.Rename(step.collection(), step.tableId(), step.from(), to),
          source,
          existing.orElseGet(() ->
              lake.create(
                  to,
                  IcebergNames.randomId(),
                  RowFormat.OWN_COLUMNS,
                  TableUtil.formatVersion(source))),
          // If the destination existed, these rows are new to its readers. Raise the time in the
          // column changed_at, so that readers who poll by that column find them.
          existing.isPresent() ? commit.changedAt() : 0);
    }
    namesById.put(step.tableId(), to);
  }

  /**
   * A table may be overwritten only if the commit drops it, its rows were copied elsewhere, or it
   * is vacant.
   */
  private boolean mayReplace(String name, Table table) {
    String id = TableLabel.ID.of(table);
    return commit.drops().stream().anyMatch(it -> it.id().equals(id) && it.name().equals(name))
        || commit.renames().stream()
            .anyMatch(it ->
                it.tableId().equals(id) && it.from().equals(name) && !currentName(it).equals(name))
        || VacantTables.isVacant(lake, name, table);
  }

  /** Tries to rename a table in the catalog. Returns false if the rows must be copied instead. */
  private boolean rename(String id, String from, String to) {
    // Never rename in AWS Glue. Its client creates the new table and then drops the old one, so a
    // crash in between would leave two tables that share their files.
    return settings.catalog().vendor() != CatalogVendor.GLUE
        && new RefusableRequests(lake, requireWriter)
            .isAccepted(
                "rename table " + from,
                () -> lake.rename(from, to),
                () -> lake.find(to, id).isPresent());
  }

  /** Removes the tables that the rows of a completed rename were copied from. */
  void removeSources(PendingCommit.Rename step) {
    Stream.of(step.from(), IcebergNames.temporary(step.tableId()))
        .distinct()
        .forEach(name -> remove(name, step.tableId()));
  }

  /** See {@link TableRemoval#begin}. */
  void remove(String name, String id) {
    new TableRemoval(settings.lake(), lake, requireWriter).begin(name, id);
  }
}
