package dev.millrace.writer.catalog;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.owner.Owners;
import dev.millrace.table.TableName;
import dev.millrace.writer.storage.Blame;
import dev.millrace.writer.storage.StorageCalls;
import dev.millrace.writer.storage.TableEntry;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Chooses a table name for each collection, creates the tables, and detects missing tables. */
public final class TableCatalog {
  private final StorageCalls calls;

  /** The setting {@code sink.table}, which may have placeholders such as {@code {collection}}. */
  private final TableName template;

  /** The stored records of which collection has which table. */
  private final TableEntries entries;

  private final NameReview review;

  /** The names of the <em>open</em> tables: those that {@code open()} has made ready for writes. */
  private final Map<Namespace, String> open = new HashMap<>();

  public TableCatalog(StorageCalls calls, TableName template, TableEntries entries) {
    this.calls = calls;
    this.template = template;
    this.entries = entries;
    this.review = new NameReview(template, entries);
  }

  /** Warns if tables that have passed from another pipeline lack the configured names. */
  public void reviewInherited(Set<Namespace> collections) {
    if (!collections.isEmpty()) {
      review.log(review.warnings(collections::contains));
    }
  }

  /**
   * Checks the recorded tables when the pipeline starts: whether their names match the settings,
   * and whether they still exist.
   *
   * @param replicated the collections that the pipeline replicates, according to its checkpoint
   * @return the pipeline's collections whose tables another program has dropped or replaced
   */
  public Set<Namespace> review(Set<Namespace> replicated, Owners owners) {
    // Call nameOf only for its check: it throws if sink.table is now a fixed name (one without
    // {collection}) that differs from the name of the existing table.
    replicated.stream()
        .filter(it -> entries.of(it).isPresent() && !owners.isForeign(it))
        .forEach(this::nameOf);
    review.log(
        review.warnings(
            it -> !owners.isForeign(it) && (replicated.isEmpty() || replicated.contains(it))));
    Predicate<String> tableExists = calls.existingTables();
    Set<Namespace> missing = new TreeSet<>();
    entries
        .all()
        .forEach((collection, entry) -> {
          if (!owners.isForeign(collection)
              && (!tableExists.test(entry.table()) || calls.storage().isReplaced(entry.table()))) {
            missing.add(collection);
          }
        });
    return missing;
  }

  public boolean isOpen(Namespace collection) {
    return open.containsKey(collection);
  }

  /**
   * Whether the collection's table name is final. It is final if the table is open. It is also
   * final if it is recorded, {@code sink.table} contains {@code {collection}}, and no drop or
   * rename of the table is unfinished.
   *
   * <p>If the name is not final, {@link #open} may choose or change it. The caller must not open
   * two such collections concurrently.
   */
  public boolean hasName(Namespace collection) {
    return isOpen(collection)
        || (entries.of(collection).isPresent()
            && template.isOfEachCollection()
            && entries.pendingOnTableOf(collection).isEmpty());
  }

  /** Returns the name of the collection's table, and creates the table if it is missing. */
  public String open(Namespace collection) {
    String openTable = open.get(collection);
    if (openTable != null) {
      return openTable;
    }
    boolean isNew = entries.of(collection).isEmpty();
    if (!isNew && !hasName(collection)) {
      entries.reloadNames();
    }
    String table = nameOf(collection);
    if (isNew) {
      // If a table of this name cannot store documents, makeRoom renames it or throws.
      calls.storage().userTables().ifPresent(it -> it.makeRoom(table));
    }
    calls.of(collection).createTable(table);
    Optional<TableEntry> recorded = entries.of(collection).filter(it -> it.table().equals(table));
    if (recorded.isEmpty() || !entries.isOwn(collection)) {
      // Pipelines of Millrace 1.0 take the entry's last writer for the owner. The empty string
      // means that the collection did not get its name by a rename.
      entries.put(collection, recorded.orElse(TableEntry.of(table, "")));
    }
    open.put(collection, table);
    return table;
  }

  /**
   * Forgets that the collection's table is ready, so that the next {@link #open} prepares it again,
   * and creates it if it is missing.
   */
  public void close(Namespace collection) {
    open.remove(collection);
  }

  /**
   * Returns the recorded name, or else a newly reserved one. There is one exception: the user has
   * changed {@code sink.table} to a fixed name (one without {@code {collection}}) that no other
   * collection uses. Then this method throws as long as the old table exists, and returns the new
   * name once that table has been dropped or renamed.
   */
  private String nameOf(Namespace collection) {
    Optional<String> recorded = entries.tableOf(collection);
    String configured = entries.configuredName(collection);
    if (recorded.isEmpty()) {
      return claim(collection);
    }
    String table = recorded.get();
    if (template.isOfEachCollection()
        || table.equals(configured)
        || entries.isTaken(configured, collection)) {
      return table;
    }
    if (calls.existingTables().test(table)) {
      throw Failure.fatal(
          calls.errorCode("TABLE-NAME"),
          "the data of collection %s is in table %s, but the configuration names table %s. %s. Or set the old name again; or rename or drop the table and start again: Millrace then takes a new snapshot"
              .formatted(collection, table, configured, entries.renamingAdvice()));
    }
    return configured;
  }

  /** Reserves an unused table name for the collection, and returns that name. */
  String claim(Namespace collection) {
    String table = entries.claim(collection);
    review.warnIfNameWasTaken(collection, table);
    if (template.isConstant() && !table.equals(entries.configuredName(collection))) {
      Warning.of(
              calls.errorCode("TABLE-NAME"),
              "collection {collection} is written to table {table}, because the name {} is already in use",
              collection,
              table,
              template.template())
          .log(TableCatalog.class);
    }
    return table;
  }

  /**
   * Returns for each collection whether its table is empty. Omits a collection if its table is
   * missing or cannot be read.
   */
  public Map<Namespace, Boolean> areEmpty(Set<Namespace> collections) {
    Predicate<String> tableExists = calls.existingTables();
    Map<Namespace, Boolean> areEmpty = new HashMap<>();
    for (Namespace each : collections) {
      try {
        entries
            .tableOf(each)
            .filter(tableExists)
            .ifPresent(table -> areEmpty.put(each, calls.of(each).isEmpty(table)));
      } catch (MillraceException e) {
        // Ignore only the errors that this table or one of its documents has caused.
        if (!Blame.isAssigned(e)) {
          throw e;
        }
      }
    }
    return areEmpty;
  }
}
