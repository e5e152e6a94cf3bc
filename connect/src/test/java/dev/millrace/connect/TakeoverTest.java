package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.connect.debezium.DebeziumSourceConnector;
import dev.millrace.lab.Lab;
import dev.millrace.lab.OtherConnector;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A connector starts where the replaced one would, also after the user has changed its keys. */
@NeedsServers
@GuardsData
class TakeoverTest extends SwitchFixture {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void continuesWhereDebezium2Stopped(boolean namesReplicaSet) throws InterruptedException {
    Map<String, String> config =
        debezium("heartbeat.interval.ms=0 poll.interval.ms=10 tombstones.on.delete=false");
    if (!namesReplicaSet) {
      config.put(
          "mongodb.connection.string",
          "mongodb://127.0.0.1:%1$d,localhost:%1$d".formatted(Lab.mongo().port(0)));
    }
    insert("items", 1);
    try (OtherConnector old = OtherConnector.debezium2(config, Map.of())) {
      old.take(1);
      insert("items", 2);
      SourceRecord last = old.take(1).getLast();
      assertThat(last.sourcePartition().keySet()).containsExactly("rs", "server_id");
      worker.offsets().put(last.sourcePartition(), last.sourceOffset());
    }
    insert("items", 3);
    insert("others", 1);
    collection("items").deleteOne(new Document("_id", 1));

    run(config, 3);
    deliver("items", 4);

    assertThat(ids("items")).containsExactly(3, 1, 4);
    assertThat(log()).doesNotContain("MR-CONNECT-OFFSET");
  }

  @Test
  void aStartWithoutAnOldOffsetSaysSo() {
    run(debezium("snapshot.mode=never"), 1);
    assertThat(log()).contains("MR-CONNECT-OFFSET", "publishes no earlier changes", "server_id=a");
  }

  @ParameterizedTest
  @CsvSource({"topic.prefix, 1", "offset.partition.name, 2"})
  void aNewNameStartsFromScratchAndAFormerOneContinues(String key, int tasks) {
    Map<String, String> first =
        key.equals("topic.prefix") ? debezium("") : mongoKafka("startup.mode=copy_existing");
    Map<String, String> renamed = new HashMap<>(first);
    renamed.put(key, "b");
    insert("items", 1);
    insert("others", 1);
    run(first, tasks);

    run(renamed, tasks);
    run(renamed, 1);
    deliver("items", 2);
    assertThat(ids("items")).containsExactly(1, 1, 2);

    run(first, tasks);
    deliver("items", 3);
    assertThat(ids("items")).containsExactly(1, 1, 2, 2, 3);
    assertThat(ids("others")).containsExactly(1, 1);
  }

  @Test
  void aRequestForASnapshotAppliesOnceUnderANewName() {
    insert("items", 1);
    run(debezium(""), 1);
    run(debezium("topic.prefix=b"), 1);
    worker.offsets().put(Map.of("collection", database + ".items"), Map.of("snapshot", "again"));
    run(debezium("topic.prefix=b"), 1);
    run(debezium("topic.prefix=b"), 1);
    deliver("items", 2);
    assertThat(ids("items")).containsExactly(1, 1, 1, 2);
  }

  @Test
  void anotherHostLosesNoChange() {
    run(mongoKafka(""), 1);
    worker.stopTasks();
    insert("items", 1);
    run(mongoKafka("connection.uri=" + mongo().uri().replace("127.0.0.1", "localhost")), 1);
    deliver("items", 2);
    assertThat(ids("items")).containsExactly(1, 2);
  }

  @Test
  void aSnapshotModeHasNoEffectOnceThereIsAnOffset() {
    insert("items", 1);
    run(mongoKafka(""), 1);
    run(mongoKafka("startup.mode=copy_existing"), 1);
    run(
        mongoKafka("startup.mode=copy_existing pipeline=[{$match:{'fullDocument._id':{$gt:0}}}]"),
        1);
    deliver("items", 2);
    assertThat(ids("items")).containsExactly(2);
    assertThat(log()).contains("publishes no existing documents");
  }

  /** Without heartbeats, the originals store their first offset with their first record. */
  @ParameterizedTest
  @CsvSource({"true, false", "false, false", "false, true"})
  void aSnapshotModeHasEffectUntilTheFirstRecord(boolean isDebezium, boolean publishes) {
    insert("items", 1);
    String quiet = "heartbeat.interval.ms=0 ";
    run(isDebezium ? debezium(quiet + "snapshot.mode=no_data") : mongoKafka(quiet), 1);
    if (publishes) {
      deliver("items", 2);
    }

    run(isDebezium ? debezium("") : mongoKafka("startup.mode=copy_existing"), 1);
    deliver("items", 3);

    assertThat(ids("items")).containsExactly(publishes ? 2 : 1, 3);
  }

  @Test
  void aSnapshotModeHasEffectForAnotherCollection() {
    insert("others", 1);
    run(mongoKafka("collection=items"), 1);
    deliver("items", 1);
    run(mongoKafka("collection=others startup.mode=copy_existing"), 1);
    assertThat(ids("others")).containsExactly(1);
  }

  @Test
  void theSnapshotOfAFormerCollectionDoesNotCountForAnother() {
    List.of("items", "others").forEach(name -> insert(name, 1));
    run(mongoKafka("collection=items startup.mode=copy_existing"), 1);
    run(mongoKafka("collection=others heartbeat.interval.ms=0"), 1);
    run(mongoKafka("collection=others startup.mode=copy_existing"), 1);
    assertThat(ids("others")).containsExactly(1);
  }

  @Test
  void switchingSnapshotsOffAndOnRepeatsNone() {
    insert("items", 1);
    run(debezium(""), 1);
    run(debezium("heartbeat.interval.ms=0 snapshot.mode=no_data"), 1);
    run(debezium(""), 1);
    deliver("items", 2);
    assertThat(ids("items")).containsExactly(1, 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "offset.partition.name=b"})
  void aStartTimeThatComesTooLateGetsOneWarning(String name) {
    run(mongoKafka(""), 1);
    run(mongoKafka(name), 1);
    Map<String, String> timed =
        mongoKafka(
            "startup.mode=timestamp startup.mode.timestamp.start.at.operation.time=30 " + name);
    run(timed, 1);
    run(timed, 1);
    assertThat(log()).containsOnlyOnce("not at its new start time");
  }

  @Test
  void aTakeoverNamesTheChangesThatDebeziumSelectsByAPartOfTheDatabasesName()
      throws InterruptedException {
    Map<String, String> config = debezium("heartbeat.interval.ms=0 poll.interval.ms=10");
    insert("items", 1);
    try (OtherConnector old = OtherConnector.debezium(config, Map.of())) {
      old.take(1);
      mongo().client().getDatabase(database + "_eu").getCollection("a").insertOne(new Document());
      SourceRecord last = old.take(1).getLast();
      assertThat(last.topic()).endsWith("_eu.a");
      worker.offsets().put(last.sourcePartition(), last.sourceOffset());
    }

    run(debezium(""), 1);

    assertThat(log()).contains("MR-CONNECT-LISTS: the connector leaves out " + database + "_eu.a,");
  }

  @Test
  void theOffsetOfAReplacedConnectorCanBeDeleted() {
    assertThat(
            new DebeziumSourceConnector()
                .alterOffsets(
                    debezium(""),
                    Collections.singletonMap(Map.of("rs", "rs0", "server_id", "a"), null)))
        .isTrue();
  }

  @Test
  void aRequestForSnapshotsLosesNoDeleteOfAnyTask() {
    List<String> names = List.of("a", "b", "c");
    names.forEach(name -> insert(name, 1));
    Map<String, String> config = mongoKafka("startup.mode=copy_existing");
    run(config, 3);
    // Releases up to 1.2 stored no copies of pointers, so a start must add them.
    worker.offsets().keySet().removeIf(partition -> partition.containsKey("copy_of"));
    run(config, 3);
    worker.stopTasks();
    for (String name : names) {
      collection(name).deleteMany(new Document());
      worker
          .offsets()
          .put(Map.of("collection", database + "." + name), Map.of("snapshot", "again"));
    }

    run(config, 3);
    names.forEach(name -> deliver(name, 2));

    assertThat(names).map(this::ids).containsOnly(List.of(1, 1, 2));
  }
}
