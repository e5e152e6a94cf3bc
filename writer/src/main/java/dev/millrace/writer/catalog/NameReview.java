package dev.millrace.writer.catalog;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.table.NameWarnings;
import dev.millrace.table.TableName;
import dev.millrace.writer.storage.TableEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Warns if the names of existing tables differ from those that {@code sink.table} would give them.
 */
public final class NameReview {
  /** The setting {@code sink.table}, which may have placeholders such as {@code {collection}}. */
  private final TableName template;

  private final TableEntries entries;
  private final WarnOnce once = new WarnOnce(NameReview.class);

  public NameReview(TableName template, TableEntries entries) {
    this.template = template;
    this.entries = entries;
  }

  /**
   * Returns warnings about tables whose names differ from those that {@code sink.table} gives.
   * Returns none if that setting is a fixed name, without the placeholder {@code {collection}}: if
   * a user changes a fixed name, {@link TableCatalog} stops the pipeline instead of warning.
   *
   * @param isOwn false for the collections of other pipelines
   */
  public List<Finding> warnings(Predicate<Namespace> isOwn) {
    Map<Namespace, String> tables = tables();
    // The lambda returns the name that a table should have. It returns the present name, which
    // avoids a warning, if the table belongs to another pipeline, or if the configured name has
    // the prefix that is reserved for Millrace's own tables.
    return template.isOfEachCollection()
        ? NameWarnings.ofTables(
            tables,
            it ->
                isOwn.test(it) && !TableEntry.isReserved(configured(it))
                    ? configured(it)
                    : tables.getOrDefault(it, ""),
            entries.renamingAdvice())
        : List.of();
  }

  /**
   * Warns if a new table cannot get the configured name, because a collection of another database
   * already has a table of that name.
   *
   * @param table the name that the new table has received
   */
  void warnIfNameWasTaken(Namespace collection, String table) {
    if (template.isOfEachCollection() && !table.equals(configured(collection))) {
      Map<Namespace, String> competingTables = entries.names();
      competingTables.values().retainAll(Set.of(configured(collection)));
      competingTables.put(collection, table);
      log(NameWarnings.shared(competingTables, this::configured, entries.renamingAdvice()));
    }
  }

  /** Logs the warnings that have not been logged before. */
  void log(List<Finding> warnings) {
    warnings.forEach(once::warn);
  }

  private String configured(Namespace collection) {
    return entries.configuredName(collection);
  }

  private Map<Namespace, String> tables() {
    Map<Namespace, String> tables = new HashMap<>();
    entries.all().forEach((collection, entry) -> tables.put(collection, entry.table()));
    return tables;
  }
}
