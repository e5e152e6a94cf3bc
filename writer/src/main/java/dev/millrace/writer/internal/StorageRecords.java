package dev.millrace.writer.internal;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.owner.Holdings;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.Owners;
import dev.millrace.removal.internal.RecordKind;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.table.TableName;
import dev.millrace.targets.TargetParts.PositionKeeper;
import dev.millrace.writer.catalog.TableEntries;
import dev.millrace.writer.records.RowRecords;
import dev.millrace.writer.storage.Records;
import dev.millrace.writer.storage.StorageCalls;
import dev.millrace.writer.storage.TableEntry;
import dev.millrace.writer.storage.TableStorage;
import dev.millrace.writer.storage.internal.RemovableRecords;
import dev.millrace.writer.storage.internal.RemovableStorage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The records of a removed pipeline in a {@link TableStorage}. Closing them closes the storage. */
public final class StorageRecords implements TargetRecords {
  private final StorageCalls calls;
  private final TableStorage storage;
  private final Records records;
  private final RemovableRecords removable;
  private final StorageOwners owners;

  private StorageRecords(
      StorageCalls calls,
      TableEntries entries,
      RemovableRecords removable,
      @Nullable PositionKeeper positions) {
    this.calls = calls;
    this.storage = calls.storage();
    this.records = entries.records();
    this.removable = removable;
    this.owners = new StorageOwners(calls, entries, positions);
  }

  /**
   * Returns empty, and closes the storage, if that has records of its own that cannot be removed.
   *
   * @param positions null if the target stores no checkpoints
   */
  public static Optional<TargetRecords> of(
      StorageCalls calls, TableName template, String pipeline, @Nullable PositionKeeper positions) {
    Records records = RowRecords.of(calls, pipeline);
    RemovableRecords removable = records.removal().orElse(null);
    if (removable != null) {
      TableEntries entries = new TableEntries(records, calls.storage(), template, pipeline);
      return Optional.of(new StorageRecords(calls, entries, removable, positions));
    }
    calls.storage().close();
    return Optional.empty();
  }

  @Override
  public String name() {
    return storage.name();
  }

  @Override
  public Optional<Stored> read() {
    return removable.storedTerm().map(it -> new Stored(it, Optional.empty(), Optional.empty()));
  }

  @Override
  public Optional<OwnerStore> owners() {
    return Optional.of(owners);
  }

  @Override
  public List<Table> tables(Set<String> keys) {
    List<Table> tables = new ArrayList<>();
    existingAmong(keys)
        .forEach((name, key) ->
            tables.add(
                storage
                    .removal()
                    .map(it -> new Table(key, it.label(name), it.dropCommands(name)))
                    .orElseGet(() -> new Table(key, "table " + name, List.of()))));
    return tables;
  }

  /** Returns the key of each existing table. During a rename, a collection can have two. */
  private Map<String, String> existingAmong(Set<String> keys) {
    Predicate<String> exists = calls.existingTables();
    Map<String, String> tables = new TreeMap<>();
    entriesOf(keys)
        .forEach((name, entry) ->
            Stream.of(entry.table(), entry.movingFrom())
                .filter(it -> !it.isEmpty() && exists.test(it))
                .forEach(it -> tables.put(it, owners.tableOf(name))));
    return tables;
  }

  private Map<Namespace, TableEntry> entriesOf(Set<String> keys) {
    Map<Namespace, TableEntry> entries = new HashMap<>(records.readTables());
    entries.keySet().removeIf(it -> !keys.contains(owners.tableOf(it)));
    return entries;
  }

  @Override
  public Map<RecordKind, Long> count(Deletion deletion) {
    return Map.of(
        RecordKind.COMMIT_POINT, removable.hasCommitPoint() ? 1L : 0L,
        RecordKind.SUSPENSIONS, (long) records.readSuspensions().size(),
        RecordKind.DROPPED_TABLES, (long) entriesOf(deletion.vacated()).size());
  }

  @Override
  public void fence(Term term) {
    records.takeOver(term);
    storage.takeOver(() -> records.requireTerm(term));
    RemovableStorage tables = storage.removal().orElse(null);
    if (tables != null) {
      Holdings own = new Holdings(owners, Optional.empty());
      Set<String> keys = new HashSet<>(own.tables());
      // The fence of a shared table would also interrupt the other pipeline.
      keys.removeIf(key -> !own.partnersIn(key).isEmpty());
      existingAmong(keys).keySet().forEach(tables::fence);
    }
  }

  @Override
  public void delete(Term term, Deletion deletion) {
    removable.renewDataId();
    removable.deleteCommitPoint();
    records.readSuspensions().keySet().forEach(it -> records.writeSuspension(it, null));
    Owners present = Owners.read(owners);
    entriesOf(deletion.vacated()).keySet().stream()
        .filter(it -> !present.isForeign(it))
        .forEach(it -> records.writeTable(it, null));
  }

  @Override
  public void deleteWriter() {
    owners.unregister();
  }

  @Override
  public void close() {
    storage.close();
  }
}
