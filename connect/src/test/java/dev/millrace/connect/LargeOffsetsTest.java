package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.connect.offsets.DeliveredChanges;
import dev.millrace.connect.offsets.Entry;
import dev.millrace.connect.offsets.Pointer;
import dev.millrace.connect.offsets.Run;
import dev.millrace.connect.offsets.RunEntries;
import dev.millrace.connect.offsets.TaskNames;
import dev.millrace.connect.task.TaskCollections;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.source.mongo.options.Scope;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The offsets of thousands of collections fit into Kafka's records. */
class LargeOffsetsTest {
  private static final Position POSITION = Position.of("826B283D13000000022B0229296E04");
  private static final int RECORD_LIMIT = 1_000_000;

  private final SimulatedWorker worker = new SimulatedWorker();
  private final NavigableMap<Namespace, CollectionCopy> collections = new TreeMap<>();
  private long revision;

  private void create(int count) {
    for (int i = 0; i < count; i++) {
      UUID id = UUID.randomUUID();
      collections.put(
          new Namespace("shop", "x".repeat(200) + id),
          CollectionCopy.pending(id, Generation.NONE, false));
    }
  }

  private Checkpoint checkpoint() {
    return Checkpoint.initial(POSITION, Term.NONE)
        .with(
            new CopyState(true, ++revision, true, collections, 1, 0, false, CopyState.Edits.NONE));
  }

  private void store(List<Entry> entries) {
    for (Entry entry : entries) {
      assertThat(entry.toString().length()).isLessThan(RECORD_LIMIT);
      worker.offsets().put(entry.partition(), entry.offset());
    }
  }

  private Run stored() {
    return RunEntries.read(worker, Set.of("run")).get("run");
  }

  @Test
  void aBatchStoresOnlyWhatChangedOfFiveThousand() {
    create(5_000);
    RunEntries run = new RunEntries("run", worker);
    store(run.of(checkpoint()));
    collections.pollFirstEntry();
    collections.compute(collections.lastKey(), (name, copy) -> copy.done());
    create(1);
    Checkpoint few = checkpoint();
    List<Entry> entries = run.of(few);
    assertThat(entries.toString().length()).isLessThan(4_000);
    store(entries);
    assertThat(stored().checkpoint()).isEqualTo(few);

    collections.replaceAll((name, copy) -> copy.done());
    Checkpoint all = checkpoint();
    store(run.of(all));
    assertThat(stored().checkpoint()).isEqualTo(all);
  }

  @Test
  void fiveThousandCanMoveBetweenTasks() {
    create(5_000);
    Set<Namespace> names = collections.keySet();
    DeliveredChanges delivered =
        new DeliveredChanges(
            POSITION, names.stream().collect(Collectors.toMap(it -> it, it -> POSITION)), null);
    Pointer.CatchAll others =
        new Pointer.CatchAll(
            new Pointer("run", 1),
            new Scope(
                null,
                List.of(),
                Set.of(),
                names.stream().map(Namespace::toString).collect(Collectors.toSet())));
    store(RunEntries.initialEntries("run", delivered));
    store(new RunEntries("run", worker).of(checkpoint()));
    store(
        List.of(
            TaskNames.of(0, names, null, worker),
            new Entry(Pointer.partition(Pointer.CATCH_ALL), others.offset())));
    Map<String, String> config = new TaskCollections(true, names).in(Map.of());

    assertThat(stored().delivered()).isEqualTo(delivered);
    assertThat(TaskNames.read(worker)).isEqualTo(names);
    assertThat(Pointer.parseCatchAll(others.offset())).isEqualTo(others);
    assertThat(config.toString().length()).isLessThan(RECORD_LIMIT);
    assertThat(TaskCollections.of(config).names()).isEqualTo(names);
  }

  @Test
  void pagesWithoutTheirPositionChangeNothing() {
    create(100);
    Checkpoint before = checkpoint();
    store(new RunEntries("run", worker).of(before));
    collections.replaceAll((name, copy) -> copy.done());
    for (int crashes = 0; crashes < 2; crashes++) {
      List<Entry> entries = new RunEntries("run", worker).of(checkpoint());
      store(entries.subList(0, entries.size() - 1));
      assertThat(stored().checkpoint()).isEqualTo(before);
    }
  }

  @Test
  void aPositionWithoutItsPagesLeadsToANewSnapshot() {
    create(100);
    collections.replaceAll((name, copy) -> copy.done());
    store(new RunEntries("run", worker).of(checkpoint()));
    store(new RunEntries("run", worker).of(checkpoint()));
    store(List.of(new RunEntries("run", worker).of(checkpoint()).getLast()));
    assertThat(stored().checkpoint().copy().isAnyPending()).isTrue();
  }

  @Test
  void readsALargeStateThatIsStoredInOneEntry() {
    create(200);
    Checkpoint old = checkpoint();
    worker.offsets().put(Map.of("snapshots", "run"), Map.of("checkpoint", old.toJson()));
    worker
        .offsets()
        .put(
            Map.of("run", "run"),
            Map.of("checkpoint", old.with(CopyState.NONE).toJson(), "snapshots", "1"));
    assertThat(stored().checkpoint()).isEqualTo(old);

    create(1);
    Checkpoint next = checkpoint();
    store(new RunEntries("run", worker).of(next));
    assertThat(stored().checkpoint()).isEqualTo(next);
  }
}
