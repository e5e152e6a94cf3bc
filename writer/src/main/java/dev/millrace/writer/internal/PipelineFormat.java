package dev.millrace.writer.internal;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.writer.records.RowRecords;
import dev.millrace.writer.storage.Blame;
import dev.millrace.writer.storage.Records;
import dev.millrace.writer.storage.StorageCalls;
import dev.millrace.writer.storage.TableEntry;
import dev.millrace.writer.storage.TableStorage;
import dev.millrace.writer.storage.internal.NativeStorage;
import dev.millrace.writer.storage.internal.OwnerRecords;
import dev.millrace.writer.storage.internal.OwnerRecords.Entry;
import dev.millrace.writer.storage.internal.RemovableRecords;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;

/**
 * Decides whether a pipeline creates native tables in a {@link NativeStorage}. Queries depend on
 * the format, so it must not change when a drop or {@code $out} replaces a table. The first rule
 * that applies decides:
 *
 * <ol>
 *   <li>The setting.
 *   <li>A pipeline that has run keeps the format that it has stored. Without that record, it is
 *       native if it has native tables, and no others.
 *   <li>A new pipeline is native, unless a pipeline with the older format has one of its tables.
 * </ol>
 */
public final class PipelineFormat {
  private static final String PREFIX = "format ";
  private static final String NATIVE = "native";

  private final NativeStorage storage;
  private final Records records;
  private final String pipeline;
  private final Map<String, Entry> stored = new HashMap<>();

  private PipelineFormat(NativeStorage storage, Records records, String pipeline) {
    this.storage = storage;
    this.records = records;
    this.pipeline = pipeline;
    records.owners().readAll().forEach(it -> stored.put(it.id(), it));
  }

  /**
   * Returns the format that a start would choose now, and writes nothing.
   *
   * @param replicates selects the pipeline's collections. It matters only before the first start
   */
  public static boolean isNative(
      TableStorage storage, String pipeline, Predicate<Namespace> replicates) {
    NativeStorage formats = storage.formats().orElseThrow();
    Records records = RowRecords.of(new StorageCalls(storage, new Escalation()), pipeline);
    return formats
        .nativeSetting()
        .orElseGet(() -> new PipelineFormat(formats, records, pipeline).find(replicates));
  }

  /**
   * Stores the format, and passes it to the storage. Call it after the takeover and before the
   * pipeline registers, because a registered pipeline without this record counts as an old one.
   */
  public static void settle(
      NativeStorage storage, Records records, String pipeline, Predicate<Namespace> replicates) {
    PipelineFormat format = new PipelineFormat(storage, records, pipeline);
    boolean isNative = storage.nativeSetting().orElseGet(() -> format.find(replicates));
    format.store(isNative);
    storage.useFormat(isNative);
  }

  static void delete(OwnerRecords records, String pipeline) {
    if (!records.read(Set.of(PREFIX + pipeline)).isEmpty()) {
      records.delete(PREFIX + pipeline);
    }
  }

  private boolean find(Predicate<Namespace> replicates) {
    Map<Namespace, TableEntry> tables = records.readTables();
    Map<Namespace, List<String>> owners = new HashMap<>();
    tables.forEach((collection, entry) -> {
      if (!entry.isClaim()) {
        owners.put(collection, List.of(entry.owner()));
      }
    });
    StorageOwners.claimsAmong(stored.values())
        .forEach(it -> owners.put(it.collection(), it.pipelines()));
    // Of a release without owners, only the commit point outlasts the drop of all collections.
    boolean hasRun =
        stored.containsKey(StorageOwners.idOfWriter(pipeline))
            || owners.values().stream().anyMatch(it -> it.contains(pipeline))
            || records.removal().filter(RemovableRecords::hasCommitPoint).isPresent();
    Stream<String> deciding =
        hasRun
            ? Stream.of(pipeline)
            : owners.entrySet().stream()
                .filter(it -> replicates.test(it.getKey()))
                .flatMap(it -> it.getValue().stream())
                .distinct();
    return deciding.allMatch(
        it -> recordOf(it).orElseGet(() -> hasOnlyNativeTables(it, owners, tables)));
  }

  private Optional<Boolean> recordOf(String name) {
    return Optional.ofNullable(stored.get(PREFIX + name))
        .map(it -> it.content().getBoolean(NATIVE).getValue());
  }

  private boolean hasOnlyNativeTables(
      String name, Map<Namespace, List<String>> owners, Map<Namespace, TableEntry> tables) {
    Set<Boolean> formats = new HashSet<>();
    tables.forEach((collection, entry) -> {
      if (!formats.contains(false) && owners.getOrDefault(collection, List.of()).contains(name)) {
        formatOf(entry.table()).ifPresent(formats::add);
      }
    });
    return formats.equals(Set.of(true));
  }

  /** One table that cannot be read must not keep the pipeline from starting. */
  private Optional<Boolean> formatOf(String table) {
    try {
      return storage.isNativeTable(table);
    } catch (MillraceException e) {
      if (!Blame.isAssigned(e)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private void store(boolean isNative) {
    if (recordOf(pipeline).equals(Optional.of(isNative))) {
      return;
    }
    String id = PREFIX + pipeline;
    Entry before = stored.get(id);
    Entry next =
        new Entry(
            id,
            before == null ? 1 : before.revision() + 1,
            new BsonDocument(NATIVE, BsonBoolean.valueOf(isNative)));
    records.owners().write(List.of(next));
    if (!records.owners().read(Set.of(id)).contains(next)) {
      throw Failure.transientFailure(
          "MR-TABLES", "the target did not store the format of pipeline " + pipeline, null);
    }
  }
}
