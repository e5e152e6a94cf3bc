package dev.millrace.writer;

import dev.millrace.json.JsonMode;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.owner.FilledTable;
import dev.millrace.owner.OwnedTables;
import dev.millrace.owner.OwnerStore;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.table.TableParcel;
import dev.millrace.table.TableView;
import dev.millrace.writer.catalog.ExistingRows;
import dev.millrace.writer.catalog.TableEntries;
import dev.millrace.writer.internal.StorageOwners;
import dev.millrace.writer.records.RowRecords;
import dev.millrace.writer.storage.Records;
import dev.millrace.writer.storage.StorageCalls;
import dev.millrace.writer.storage.TableStorage;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the tables of a {@link TableStorage} for {@code millrace verify} and for the audit. Extend
 * it if the storage returns documents in another form than it received them.
 */
public class StorageView implements OwnedTables {
  private final TableTarget target;
  private final String pipeline;
  private final StorageCalls calls;

  /** Millrace's own records in the target, such as dead letters. */
  private final Records records;

  private final TableEntries entries;

  /** The settings with which the writer converts documents to rows, and ids to row keys. */
  private final TableParcel.Form form;

  /**
   * Caches the name of each collection's table, until a caller lists its keys from the beginning or
   * calls {@link #forgetColumns}. The absence of a table is not cached, because the pipeline may
   * create it at any time.
   */
  private final Map<Namespace, String> tables = new HashMap<>();

  /** Closing the view closes the storage. */
  public StorageView(TableTarget target, TableStorage storage, String pipeline) {
    this.target = target;
    this.pipeline = pipeline;
    this.calls = new StorageCalls(storage, new Escalation());
    this.records = RowRecords.of(calls, pipeline);
    this.entries = new TableEntries(records, storage, target.tables().name(), pipeline);
    this.form = target.form(storage);
  }

  /** The collection's table, if it exists. */
  protected final Optional<String> table(Namespace collection) {
    return Optional.ofNullable(
        tables.computeIfAbsent(
            collection,
            it -> entries.read().tableOf(it).filter(calls.existingTables()).orElse(null)));
  }

  /** Reads from the storage which collection has which table. */
  protected final TableEntries entries() {
    return entries.read();
  }

  @Override
  public JsonMode json() {
    return target.tables().json();
  }

  /** Discards what is cached about the collection's table. This class caches only its name. */
  @Override
  public void forgetColumns(Namespace collection) {
    tables.remove(collection);
  }

  @Override
  public String key(RawValue id) {
    return form.key().apply(id);
  }

  @Override
  public Set<Namespace> collections() {
    return entries().all().keySet();
  }

  /** Describes the tables that have neither their collection's name nor the configured one. */
  @Override
  public List<String> unexpectedNames(Predicate<Namespace> collections) {
    return entries()
        .unexpectedNames(target.tables(), collections().stream().filter(collections).toList())
        .lines();
  }

  @Override
  public List<String> keys(Namespace collection, @Nullable String after, int limit) {
    if (after == null) {
      forgetColumns(collection);
    }
    return table(collection).map(it -> calls.readKeys(it, after, limit)).orElse(List.of());
  }

  /** Reads the rows with these keys, and passes each to {@code receiver}. */
  @Override
  public void rows(Namespace collection, Collection<String> keys, Shown receiver) {
    table(collection).ifPresent(it -> calls.readRows(it, keys, receiver));
  }

  /**
   * Returns those of the keys whose documents have a dead letter. Ignores a dead letter if the row
   * already has the rejected change or a later one. Such a dead letter is left over from a crash
   * between writing the row and deleting the dead letter.
   */
  @Override
  public Set<String> deadLetters(Namespace collection, Collection<String> keys) {
    Map<String, String> versions = records.deadLetters().versions(collection, keys);
    Set<String> unresolved = new HashSet<>(versions.keySet());
    Shown removeIfWritten =
        (key, document, version) -> {
          if (version != null && versions.getOrDefault(key, "").compareTo(version) <= 0) {
            unresolved.remove(key);
          }
        };
    if (!unresolved.isEmpty()) {
      table(collection).ifPresent(it -> calls.readRows(it, versions.keySet(), removeIfWritten));
    }
    return unresolved;
  }

  /** Whether the table may lack changes, for example because it has rejected writes. */
  @Override
  public boolean isBehind(Namespace collection) {
    return records.readSuspensions().containsKey(collection);
  }

  @Override
  public Map<Namespace, FilledTable> filledTables(
      Set<Namespace> sources, boolean includesRecorded) {
    return new ExistingRows(calls, entries()).filledTables(sources, includesRecorded);
  }

  @Override
  public OwnerStore owners() {
    return new StorageOwners(calls, entries(), target.parts().positionKeeper().orElse(null));
  }

  /** Opens a further view of the same target, so that rows can be read in parallel. */
  @Override
  public Optional<TableView> another() {
    return target.parts().tables().map(it -> it.open(pipeline));
  }

  @Override
  public void close() {
    calls.storage().close();
  }
}
