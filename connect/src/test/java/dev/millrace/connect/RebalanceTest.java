package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.ReplaceOptions;
import dev.millrace.connect.offsets.DividedCollections;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.connect.task.TaskCollections;
import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import dev.millrace.testing.Repeats;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.LongStream;
import org.apache.kafka.connect.source.SourceRecord;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Collections move between tasks that end at any time, while they are copied and written to. */
@NeedsServers
@GuardsData
class RebalanceTest {
  private static final int ROUNDS = 12;
  private static final int DOCUMENTS = 3_000;

  private final String database = Lab.freshName("rebalance");
  private final Map<String, Map<Integer, Integer>> written = new TreeMap<>();
  private int created;

  /** Those that the connector would divide, were they new. */
  private final Set<Namespace> large = new HashSet<>();

  /** More of them: {@code ./try RebalanceTest -Drebalance.seeds=100}. */
  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("rebalance.seeds", Repeats.of(1, 2, 2)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachChangeArrivesOnceWhicheverTaskHasTheCollection(long seed) throws Exception {
    Random random = new Random(seed);
    Supplier<CapturePlan> plan =
        () -> MillraceConfig.plan(Map.of("uri", Lab.mongo().uri(database)));
    // Some with so many that the state of their snapshots has an offset of its own.
    int collections = 3 + random.nextInt(25);
    for (int i = 0; i < collections; i++) {
      create(random.nextInt(DOCUMENTS / collections * 5));
    }
    for (int i = 0; i < 2; i++) {
      large.add(new Namespace(database, "c" + i));
    }
    List<Arrived> arrived = new ArrayList<>();
    DocumentVersions versions = new DocumentVersions();
    try (SimulatedWorker worker = new SimulatedWorker()) {
      for (int round = 0; round < ROUNDS; round++) {
        worker.start(plan, spread(random), divided(random));
        for (int i = random.nextInt(8); i > 0; i--) {
          change(random, random.nextInt(20));
          worker.poll();
        }
        switch (random.nextInt(6)) {
          case 0, 1 -> create(random.nextInt(100));
          case 2 -> drop(any(random));
          case 3 -> rename(any(random), "r" + round);
          case 4 -> {
            String name = any(random);
            drop(name);
            create(name, random.nextInt(100));
          }
          default -> {}
        }
        change(random, 10);
        worker.loseBatch(random.nextInt(10));
        for (Namespace name : DividedCollections.read(worker).names()) {
          if (random.nextInt(8) == 0) {
            worker
                .offsets()
                .put(Map.of("collection", name.toString()), Map.of("snapshot", "again"));
          }
        }
      }
      worker.start(plan, spread(random), divided(random));
      int taken = 0;
      BooleanSupplier inTime = Patience.begin();
      while (inTime.getAsBoolean() && !versions.newest().equals(written)) {
        worker.poll();
        List<SourceRecord> records = worker.records();
        for (SourceRecord record : records.subList(taken, records.size())) {
          if (record.topic().startsWith(database + ".") && record.value() != null) {
            arrived.add(new Arrived(record.topic(), BsonDocument.parse((String) record.value())));
          }
        }
        if (taken < records.size()) {
          versions = versions(arrived, DividedCollections.read(worker).names());
        }
        taken = records.size();
      }
    }
    assertThat(versions.wrong()).isEmpty();
    assertThat(versions.newest()).isEqualTo(written);
  }

  private record Arrived(String topic, BsonDocument event) {
    /** Of a snapshot's end, which has none, that of its beginning. */
    long time(Map<BsonValue, Long> snapshots) {
      BsonValue generation = event.get("generation");
      if (generation == null) {
        return event.getTimestamp("clusterTime").getValue();
      }
      return snapshots.computeIfAbsent(generation, any -> event.getTimestamp("since").getValue());
    }

    boolean isEnd() {
      return Set.of("drop", "rename").contains(event.getString("operationType").getValue());
    }
  }

  /**
   * What a consumer has. One task has the record of a drop, and others may not have come so far, or
   * be past it: in the topic of a divided collection, a drop is of all that is older.
   */
  private static DocumentVersions versions(List<Arrived> all, Set<Namespace> divided) {
    Map<BsonValue, Long> snapshots = new HashMap<>();
    all.stream().filter(it -> it.event().containsKey("since")).forEach(it -> it.time(snapshots));
    // A snapshot that a drop has restarted ends without a reset of its own, and has nothing to
    // sweep.
    List<Arrived> arrived =
        all.stream()
            .filter(it ->
                !it.event().containsKey("generation")
                    || snapshots.containsKey(it.event().get("generation")))
            .toList();
    Map<String, TreeSet<Long>> ends = new HashMap<>();
    for (Arrived each : arrived) {
      if (each.isEnd() && divided.contains(Namespace.parse(each.topic()))) {
        assertThat(
                ends.computeIfAbsent(each.topic(), any -> new TreeSet<>())
                    .add(each.time(snapshots)))
            .as("one record for %s", each)
            .isTrue();
      }
    }
    ToIntFunction<Arrived> drops =
        each ->
            ends.getOrDefault(each.topic(), new TreeSet<>()).headSet(each.time(snapshots)).size();
    Map<String, Integer> last = new HashMap<>();
    for (Arrived each : arrived) {
      if (ends.containsKey(each.topic()) && each.event().containsKey("documentKey")) {
        int now = drops.applyAsInt(each);
        Integer before = last.put(each.topic() + each.event().get("documentKey"), now);
        assertThat(before == null || before <= now).as("%s in order", each).isTrue();
      }
    }
    DocumentVersions versions = new DocumentVersions();
    arrived.stream()
        .sorted(
            Comparator.comparingInt(drops)
                .thenComparing(each -> each.isEnd() && ends.containsKey(each.topic())))
        .forEach(each -> versions.take(each.topic(), each.event()));
    return versions;
  }

  /** Each time others: those that are stored have to hold. */
  private DividedCollections divided(Random random) {
    Map<Namespace, List<BsonValue>> cuts = new HashMap<>();
    for (Namespace name : large) {
      if (random.nextInt(4) > 0) {
        cuts.put(
            name,
            random
                .ints(1 + random.nextInt(4), 0, 30)
                .sorted()
                .distinct()
                .<BsonValue>mapToObj(BsonInt32::new)
                .toList());
      }
    }
    return new DividedCollections(cuts);
  }

  private MongoCollection<BsonDocument> collection(String name) {
    return Lab.mongo().client().getDatabase(database).getCollection(name, BsonDocument.class);
  }

  private void create(int documents) {
    create("c" + created++, documents);
  }

  private void create(String name, int documents) {
    Map<Integer, Integer> versions = new TreeMap<>();
    List<BsonDocument> inserted = new ArrayList<>();
    for (int i = 0; i <= documents; i++) {
      versions.put(i, 0);
      inserted.add(document(i, 0));
    }
    collection(name).insertMany(inserted);
    written.put(database + "." + name, versions);
  }

  private static BsonDocument document(int id, int version) {
    return new BsonDocument("_id", new BsonInt32(id))
        .append("n", new BsonInt32(version))
        .append("text", new BsonString("x".repeat(50)));
  }

  private String any(Random random) {
    List<String> names = List.copyOf(written.keySet());
    return names.get(random.nextInt(names.size())).substring(database.length() + 1);
  }

  private void drop(String name) {
    collection(name).drop();
    written.remove(database + "." + name);
  }

  private void rename(String name, String to) {
    collection(name).renameCollection(new MongoNamespace(database, to));
    written.put(database + "." + to, written.remove(database + "." + name));
  }

  private void change(Random random, int times) {
    for (int i = 0; i < times; i++) {
      String name = any(random);
      int id = random.nextInt(20);
      int version = written.get(database + "." + name).merge(id, 0, (old, any) -> old + 1);
      collection(name)
          .replaceOne(
              Filters.eq("_id", id), document(id, version), new ReplaceOptions().upsert(true));
    }
  }

  private List<TaskCollections> spread(Random random) {
    List<Set<Namespace>> groups = new ArrayList<>();
    int tasks = 1 + random.nextInt(4);
    for (int i = 0; i < tasks; i++) {
      groups.add(new HashSet<>());
    }
    written.keySet().forEach(name -> groups.get(random.nextInt(tasks)).add(Namespace.parse(name)));
    List<TaskCollections> all = new ArrayList<>();
    Set<Namespace> named = new HashSet<>();
    for (Set<Namespace> group : groups.subList(1, tasks)) {
      if (!group.isEmpty()) {
        all.add(new TaskCollections(false, group));
        named.addAll(group);
      }
    }
    all.add(new TaskCollections(true, named));
    return all;
  }
}
