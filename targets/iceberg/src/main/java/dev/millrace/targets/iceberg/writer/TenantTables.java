package dev.millrace.targets.iceberg.writer;

import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.commit.Contents;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.targets.iceberg.table.SchemaEvolution;
import dev.millrace.targets.iceberg.table.TableLabel;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.NamesakeColumns;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows the columns of the tables of a pipeline with several databases, so that a new column can
 * follow its {@linkplain NamesakeColumns namesakes}. Thread-safe.
 */
final class TenantTables {
  private static final Logger LOG = LoggerFactory.getLogger(TenantTables.class);

  private final IcebergSettings settings;
  private final Lake lake;
  private final Supplier<Collection<CollectionTable>> tables;

  /** By the id of the table. It has planned columns too, which the catalog does not show yet. */
  private final Map<String, Known> known = new HashMap<>();

  private record Known(long createdMillis, List<FieldColumn> columns) {}

  /**
   * @param tables supplies the pipeline's present tables
   */
  TenantTables(IcebergSettings settings, Lake lake, Supplier<Collection<CollectionTable>> tables) {
    this.settings = settings;
    this.lake = lake;
    this.tables = tables;
  }

  /**
   * Plans the new columns of a table. Tables are written in parallel, so this lets one plan at a
   * time, or two tenants would each find no namesake.
   *
   * @param planner gets the means to read the other databases' tables, the oldest first
   */
  SchemaEvolution.Plan plan(
      CollectionTable own,
      Table table,
      Function<Supplier<List<NamesakeColumns.Table>>, SchemaEvolution.Plan> planner) {
    if (!settings.tables().columns().declared().hasSeveralDatabases()) {
      return planner.apply(List::of);
    }
    synchronized (this) {
      SchemaEvolution.Plan plan = planner.apply(() -> namesakesOf(own.collection()));
      Known before = describe(table);
      known.put(
          own.id(),
          new Known(
              before.createdMillis(),
              Stream.concat(before.columns().stream(), plan.choice().added().stream())
                  .map(it -> plan.choice().maps().contains(it.field()) ? it.asMap() : it)
                  .toList()));
      return plan;
    }
  }

  /** Forgets all other tables. */
  synchronized void retain(List<Contents.Entry> entries) {
    known.keySet().retainAll(entries.stream().map(Contents.Entry::id).collect(Collectors.toSet()));
  }

  private List<NamesakeColumns.Table> namesakesOf(Namespace collection) {
    return tables.get().stream()
        .filter(it ->
            it.collection().collection().equals(collection.collection())
                && !it.collection().equals(collection))
        .flatMap(it -> it.stored().stream())
        .flatMap(entry -> find(entry).map(it -> Map.entry(entry.collection(), it)).stream())
        .sorted(Comparator.comparingLong(it -> it.getValue().createdMillis()))
        .map(it ->
            new NamesakeColumns.Table(
                it.getKey(),
                settings.tables().columns().rules().of(it.getKey()),
                it.getValue().columns()))
        .toList();
  }

  private Optional<Known> find(Contents.Entry entry) {
    try {
      return Optional.ofNullable(
          known.computeIfAbsent(
              entry.id(),
              id -> lake.find(entry.name(), id).map(TenantTables::describe).orElse(null)));
    } catch (MillraceException e) {
      throw e;
    } catch (RuntimeException e) {
      // One tenant's damaged table must not suspend the others. Its own writes report the error.
      LOG.debug("cannot read table {}: {}", entry.name(), lake.failures().reason(e));
      return Optional.empty();
    }
  }

  private static Known describe(Table table) {
    RowFormat format = new RowFormat(table);
    return new Known(
        TableLabel.createdMillis(table),
        format.columns().stream().filter(format::exists).map(format::describe).toList());
  }
}
