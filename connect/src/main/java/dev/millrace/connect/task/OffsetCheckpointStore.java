package dev.millrace.connect.task;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.connect.offsets.Entry;
import dev.millrace.connect.offsets.OffsetRequest;
import dev.millrace.connect.offsets.Pointer;
import dev.millrace.connect.offsets.RangeOffsets;
import dev.millrace.connect.offsets.ResumedOpener;
import dev.millrace.connect.offsets.Resumption;
import dev.millrace.connect.offsets.RunEntries;
import dev.millrace.connect.offsets.TaskNames;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.connect.record.SchemaStore;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.source.CopySource;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Stores a pipeline's checkpoint in the offsets of Kafka Connect. It reads the checkpoint only at
 * the first start. After that, the {@link RecordQueue} has the newest one.
 */
final class OffsetCheckpointStore implements CheckpointStore, SchemaStore {
  private static final String SCHEMA = "schema";
  private static final String FIELDS = "fields";

  private final int task;
  private final CapturePlan plan;
  private final PipelineScope scope;
  private final MongoSourceOptions source;
  private final ConnectorState state;
  private final OffsetStorageReader offsets;
  private final RecordQueue queue;
  private volatile @Nullable Resumption resumption;

  /**
   * The schemas that were prefetched at startup, by collection. Each is removed at its first use.
   * An empty string means none is stored.
   */
  private final Map<String, String> schemas = new ConcurrentHashMap<>();

  /**
   * @param task the task's number
   * @param source the plan's source, limited to {@code scope}
   */
  OffsetCheckpointStore(
      int task,
      CapturePlan plan,
      PipelineScope scope,
      MongoSourceOptions source,
      ConnectorState state,
      RecordQueue queue) {
    this.task = task;
    this.plan = plan;
    this.scope = scope;
    this.source = source;
    this.state = state;
    this.offsets = state.offsets();
    this.queue = queue;
  }

  /** Returns where the task resumed at startup. */
  Resumption resumption() {
    Resumption found = resumption;
    return found == null ? Resumption.FIRST : found;
  }

  @Override
  public Begun begin(Holder holder) {
    if (resumption == null) {
      SourceOpener mongo = new MongoSourceOpener(source);
      try (CopySource reader = mongo.copying(CopyState.Edits.NONE)) {
        String scopeText = ResumedOpener.scope(source.scopeOf(CopyState.Edits.NONE));
        switch (scope) {
          case TaskCollections it -> load(it, scopeText, reader);
          case PipelineScope.OfRange it ->
              load(new RangeOffsets(it.divided(), it.range(), offsets), scopeText, reader);
        }
      }
    }
    Optional<Checkpoint> last = queue.last();
    return new Begun(last.map(Checkpoint::term).orElse(Term.NONE).next(), last);
  }

  private void load(RangeOffsets range, String scopeText, CopySource reader) {
    Resumption found = range.resumption(scopeText);
    begin(found, run -> range.initialEntries(run, found, reader.now()));
  }

  private void load(TaskCollections collections, String scopeText, CopySource reader) {
    Pointer.CatchAll catchAll = readCatchAll();
    Set<Namespace> names = names(collections, reader, catchAll);
    Map<Namespace, Pointer> pointers = pointers(names);
    Map<Namespace, Pointer> copies = copies(names);
    readSchemas(names);
    Set<String> runs = new HashSet<>();
    pointers.values().forEach(each -> runs.add(each.run()));
    copies.values().forEach(each -> runs.add(each.run()));
    if (catchAll != null) {
      runs.add(catchAll.pointer().run());
    }
    Resumption.Stored all =
        new Resumption.Stored(
            names,
            collections.isCatchAll(),
            scopeText,
            pointers,
            catchAll,
            RunEntries.read(offsets, runs),
            copies);
    Resumption stored = Resumption.of(all);
    boolean isFirst = stored.checkpoint().isEmpty() && pointers.isEmpty() && catchAll == null;
    Resumption found =
        plan.predecessor()
            .map(it -> new Takeover(plan, it, offsets, reader))
            .map(it -> isFirst ? it.firstStart(scopeText) : it.laterStart(stored))
            .orElse(stored);
    if (collections.isCatchAll()) {
      state.warnOfSettings(isFirst && found.checkpoint().isPresent());
    }
    if (!plan.snapshot()) {
      found.snapshotRequests().forEach(OffsetCheckpointStore::warnOfIgnoredRequest);
    }
    List<Entry> updates = found.run().isPresent() ? state.toStore(missingEntries(all)) : List.of();
    begin(found, run -> initialEntries(collections, run, found, names, catchAll, reader.now()));
    updates.forEach(queue::store);
    boolean tookSnapshots =
        !state.hasNewDerivedName()
            && found.checkpoint().filter(it -> it.copy().active()).isPresent();
    plan.predecessor()
        .ifPresent(it -> new OriginalOffset(plan, it, offsets).markIn(queue, tookSnapshots));
  }

  private static void warnOfIgnoredRequest(Namespace name) {
    Warning.of(
            "MR-CONNECT-NO-SNAPSHOT",
            "consumers of {collection} can lack documents: you have requested its snapshot, but the connector's snapshots are off",
            name)
        .advice("To publish its documents, switch snapshots on. Then {}", OffsetRequest.STEPS)
        .log(OffsetCheckpointStore.class);
  }

  /**
   * Returns what a run that continues must store too, for example because an older release began
   * it.
   */
  private List<Entry> missingEntries(Resumption.Stored stored) {
    Pointer.CatchAll catchAll = stored.catchAll();
    if (stored.isCatchAll()) {
      return catchAll != null && state.hasNewSettings()
          ? List.of(new Entry(Pointer.partition(Pointer.CATCH_ALL), catchAll.offset()))
          : List.of();
    }
    return stored.pointers().entrySet().stream()
        .filter(it -> !it.getValue().equals(stored.copies().get(it.getKey())))
        .map(it -> new Entry(Pointer.copyPartition(it.getKey()), it.getValue().offset()))
        .toList();
  }

  private Pointer.@Nullable CatchAll readCatchAll() {
    Pointer.CatchAll stored =
        Pointer.parseCatchAll(offsets.offset(Pointer.partition(Pointer.CATCH_ALL)));
    return stored == null
        ? null
        : new Pointer.CatchAll(stored.pointer(), state.followedBy(stored.scope()));
  }

  /**
   * Tells the queue where the pipeline resumes.
   *
   * @param first returns the offset entries to store if a new run begins, given the run's id
   */
  private void begin(Resumption found, Function<String, List<Entry>> first) {
    String run = found.run().orElseGet(() -> UUID.randomUUID().toString());
    queue.begin(
        new RunEntries(run, offsets),
        found.checkpoint(),
        found.run().isPresent() ? List.of() : state.toStore(first.apply(run)));
    resumption = found;
  }

  /**
   * Returns the collections whose offsets this task needs. Includes dropped collections, whose drop
   * events may not have been delivered yet.
   */
  private Set<Namespace> names(
      TaskCollections collections, CopySource reader, Pointer.@Nullable CatchAll catchAll) {
    if (!collections.isCatchAll()) {
      return collections.names();
    }
    Set<Namespace> names = new HashSet<>(reader.existing());
    names.addAll(TaskNames.read(offsets));
    if (catchAll != null) {
      names.addAll(catchAll.excluded());
      String run = catchAll.pointer().run();
      RunEntries.read(offsets, Set.of(run))
          .values()
          .forEach(each -> names.addAll(each.delivered().each().keySet()));
    }
    names.removeIf(name -> !source.scope().includes(name));
    return names;
  }

  private Map<Namespace, Pointer> pointers(Set<Namespace> names) {
    List<Map<String, String>> partitions = new ArrayList<>();
    for (Namespace name : names) {
      partitions.add(Pointer.partition(name));
      partitions.add(Pointer.movedPartition(name));
    }
    Map<Map<String, String>, Map<String, Object>> found = offsets.offsets(partitions);
    Map<Namespace, Pointer> pointers = new HashMap<>();
    for (Namespace name : names) {
      Pointer pointer =
          Pointer.later(
              Pointer.of(found.get(Pointer.partition(name))),
              Pointer.of(found.get(Pointer.movedPartition(name))));
      if (pointer != null) {
        pointers.put(name, pointer);
      }
    }
    return pointers;
  }

  private Map<Namespace, Pointer> copies(Set<Namespace> names) {
    Map<Map<String, String>, Map<String, Object>> found =
        offsets.offsets(names.stream().map(Pointer::copyPartition).toList());
    Map<Namespace, Pointer> copies = new HashMap<>();
    for (Namespace name : names) {
      Optional.ofNullable(Pointer.of(found.get(Pointer.copyPartition(name))))
          .ifPresent(it -> copies.put(name, it));
    }
    return copies;
  }

  /**
   * Prefetches the stored schemas of these collections in one call, because the worker reads its
   * offsets topic to the end for each call.
   */
  private void readSchemas(Set<Namespace> names) {
    Map<Map<String, String>, Map<String, Object>> found =
        offsets.offsets(names.stream().map(name -> Map.of(SCHEMA, name.toString())).toList());
    for (Namespace name : names) {
      schemas.put(name.toString(), fields(found.get(Map.of(SCHEMA, name.toString()))));
    }
  }

  private static String fields(@Nullable Map<String, Object> schema) {
    return schema == null ? "" : Objects.toString(schema.get(FIELDS));
  }

  private List<Entry> initialEntries(
      TaskCollections collections,
      String run,
      Resumption found,
      Set<Namespace> names,
      Pointer.@Nullable CatchAll before,
      long now) {
    Pointer pointer = new Pointer(run, now);
    List<Entry> entries = new ArrayList<>(RunEntries.initialEntries(run, found.delivered()));
    Set<Namespace> named = collections.isCatchAll() ? found.snapshotRequests() : names;
    for (Namespace name : new TreeSet<>(named)) {
      entries.add(new Entry(Pointer.partition(name), pointer.offset()));
      entries.add(new Entry(Pointer.copyPartition(name), pointer.offset()));
    }
    if (!collections.isCatchAll()) {
      entries.add(TaskNames.of(task, named, before, offsets));
    } else {
      for (Namespace name : new TreeSet<>(collections.names())) {
        if (before != null && before.scope().includes(name)) {
          entries.add(new Entry(Pointer.movedPartition(name), before.pointer().offset()));
        }
      }
      if (before != null && plan.predecessor().isPresent()) {
        entries.addAll(forgetUnfollowed(before, now));
      }
      entries.add(
          new Entry(
              Pointer.partition(Pointer.CATCH_ALL),
              new Pointer.CatchAll(pointer, source.scope()).offset()));
    }
    return entries;
  }

  /**
   * Returns pointers without a run for the collections of other tasks that the user no longer
   * selects. If the user selects one again, the replaced connectors do not publish its changes in
   * between.
   */
  private List<Entry> forgetUnfollowed(Pointer.CatchAll before, long now) {
    return TaskNames.read(offsets).stream()
        .filter(before.excluded()::contains)
        .filter(name -> !plan.source().scope().includes(name))
        .map(name -> new Entry(Pointer.partition(name), new Pointer("", now).offset()))
        .toList();
  }

  @Override
  public Begun resume(Term term) {
    return new Begun(term, queue.last());
  }

  @Override
  public Optional<BsonTimestamp> save(Checkpoint checkpoint) {
    queue.advance(checkpoint);
    return Optional.empty();
  }

  @Override
  public Optional<Stored> read() {
    return queue.last().map(it -> new Stored(it.term(), Optional.of(it), Optional.empty()));
  }

  @Override
  public @Nullable String read(String name) {
    String known = schemas.remove(name);
    String text = known != null ? known : fields(offsets.offset(Map.of(SCHEMA, name)));
    return text.isEmpty() ? null : text;
  }

  @Override
  public void write(String name, String text) {
    queue.store(new Entry(Map.of(SCHEMA, name), Map.of(FIELDS, text)));
  }

  @Override
  public void release(Term term) {}

  @Override
  public void close() {}
}
