package dev.millrace.writer.catalog;

import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.table.UnexpectedNames;
import dev.millrace.writer.storage.Records;
import dev.millrace.writer.storage.TableEntry;
import dev.millrace.writer.storage.TableStorage;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Caches the table {@code millrace_collections}, whose entries say which collection has which
 * table. All pipelines that write to the same storage share these entries. So before a pipeline
 * creates a table, it reserves the name with a provisional entry, called a <em>claim</em>.
 */
public final class TableEntries {
  /** Reads and writes Millrace's own tables in the target. */
  private final Records records;

  private final TableStorage storage;

  /** The setting {@code sink.table}, which may have placeholders such as {@code {collection}}. */
  private final TableName template;

  private final String pipeline;
  private final Map<Namespace, TableEntry> entries = new TreeMap<>();

  /**
   * All stored entries as last read or written, used to find free names. Unlike {@code entries}, it
   * includes claims, and {@link #reloadNames} refreshes it.
   */
  private final Map<Namespace, TableEntry> latest = new HashMap<>();

  public TableEntries(Records records, TableStorage storage, TableName template, String pipeline) {
    this.records = records;
    this.storage = storage;
    this.template = template;
    this.pipeline = pipeline;
  }

  public Records records() {
    return records;
  }

  public String pipeline() {
    return pipeline;
  }

  /** Reloads the whole cache from the target, and returns this object. */
  public TableEntries read() {
    reloadNames();
    entries.clear();
    entries.putAll(latest);
    entries.values().removeIf(TableEntry::isClaim);
    return this;
  }

  /**
   * Reads which names other pipelines have taken or freed, without changing what {@link #all} and
   * {@link #of} return.
   */
  void reloadNames() {
    Map<Namespace, TableEntry> stored = records.readTables();
    latest.clear();
    latest.putAll(stored);
  }

  /** Returns a sentence that tells users how to give existing tables their configured names. */
  String renamingAdvice() {
    return storage.renamingAdvice();
  }

  /** Returns a copy of the entries of all pipelines, without claims. */
  public Map<Namespace, TableEntry> all() {
    return new TreeMap<>(entries);
  }

  public Optional<TableEntry> of(Namespace collection) {
    return Optional.ofNullable(entries.get(collection));
  }

  public Optional<String> tableOf(Namespace collection) {
    return of(collection).map(TableEntry::table);
  }

  /** As {@link #tableOf}, with what {@link #reloadNames} has found. */
  Optional<String> latestTableOf(Namespace collection) {
    return Optional.ofNullable(latest.get(collection))
        .filter(it -> !it.isClaim())
        .map(TableEntry::table);
  }

  /** The name that the collection's table has, or would get. */
  public String presentOrFreeName(Namespace collection) {
    return tableOf(collection).orElseGet(() -> freeName(collection));
  }

  /** The name that a collection's table gets if no other collection has it. */
  public String configuredName(Namespace collection) {
    return storage.tableName(template.of(collection));
  }

  /**
   * Lists the tables of these collections whose names would surprise a user: the name is neither
   * the collection's name nor the name that the settings ask for. Includes the tables that are yet
   * to be created.
   */
  public UnexpectedNames unexpectedNames(TableOptions options, Collection<Namespace> collections) {
    UnexpectedNames names = new UnexpectedNames(options);
    collections.forEach(it -> names.table(it, presentOrFreeName(it)));
    return names;
  }

  /**
   * Returns the first name that is not taken: the configured name, or else {@code
   * database.collection}, with as many leading underscores as are needed.
   */
  private String freeName(Namespace collection) {
    String name = configuredName(collection);
    if (isTaken(name, collection)) {
      name = storage.tableName(collection.toString());
    }
    while (isTaken(name, collection)) {
      name = storage.tableName("_" + name);
    }
    return name;
  }

  /**
   * Whether this collection cannot use the table name. That is so if the name has the prefix of
   * Millrace's own tables, or if another collection was using or claiming the name when the entries
   * were last read.
   */
  public boolean isTaken(String name, Namespace collection) {
    return TableEntry.isReserved(name)
        || latest.entrySet().stream()
            .anyMatch(it -> it.getValue().occupies(name) && !it.getKey().equals(collection));
  }

  /**
   * Reserves an unused name for a collection that has no entry yet, and returns that name. {@link
   * #put} later replaces the claim with a real entry. Each pipeline first writes its claim and then
   * reads all entries. So if two pipelines claim the same name, at least one of them sees the
   * other's claim, and chooses another name.
   */
  String claim(Namespace collection) {
    if (isTaken(configuredName(collection), collection)) {
      // Another pipeline may have freed the name since the last read.
      reloadNames();
    }
    while (true) {
      records.writeTable(collection, TableEntry.claim(freeName(collection)));
      reloadNames();
      TableEntry stored = latest.get(collection);
      if (stored == null) {
        throw Failure.transientFailure(
            storage.codePrefix(),
            storage.name() + " did not store a row in millrace_collections",
            null);
      }
      // A claim never overwrites a real entry. If another pipeline has meanwhile stored a real
      // entry for this collection, use the table of that entry.
      if (!stored.isClaim() || !isTaken(stored.table(), collection)) {
        return stored.table();
      }
    }
  }

  /** Returns a copy of the table names of all pipelines, including those that are only claimed. */
  Map<Namespace, String> names() {
    Map<Namespace, String> names = new HashMap<>();
    latest.forEach((collection, entry) -> names.put(collection, entry.table()));
    return names;
  }

  /** Whether this pipeline wrote the collection's entry last. */
  public boolean isOwn(Namespace collection) {
    return of(collection).filter(it -> it.owner().equals(pipeline)).isPresent();
  }

  /** Returns the entries whose unfinished drop or rename affects the collection's table. */
  Map<Namespace, TableEntry> pendingOnTableOf(Namespace collection) {
    String table = tableOf(collection).orElse("");
    return entries.entrySet().stream()
        .filter(it -> it.getValue().isPending() && it.getValue().occupies(table))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** Stores an entry, with this pipeline's name. */
  public void put(Namespace collection, TableEntry entry) {
    TableEntry own = entry.ownedBy(pipeline);
    records.writeTable(collection, own);
    entries.put(collection, own);
    latest.put(collection, own);
  }

  void remove(Namespace collection) {
    records.writeTable(collection, null);
    entries.remove(collection);
    latest.remove(collection);
  }
}
