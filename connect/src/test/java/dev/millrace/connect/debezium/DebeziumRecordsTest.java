package dev.millrace.connect.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.connect.Compared;
import dev.millrace.connect.MillraceRecords;
import dev.millrace.connect.Writes;
import dev.millrace.connect.offsets.Entry;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.connect.record.OutgoingRecord;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.OtherConnector;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares records with Debezium's, for the same writes and configuration. */
@NeedsServers
@SystemTest
class DebeziumRecordsTest {
  private static final String DATABASE = "shop";
  private static final long YEAR_2020 = 1_577_836_800_000L;

  private static final MongoServers servers = Lab.mongo();

  private static BsonDocument before;

  @BeforeAll
  static void write() {
    Writes writes = new Writes(servers.client(), DATABASE);
    writes.storeImages();
    before = writes.position();
    writes.change();
    writes.insertAll("all");
    writes.end();
  }

  @AfterAll
  static void drop() {
    servers.client().getDatabase(DATABASE).drop();
  }

  private static Map<String, String> config(String options) {
    Map<String, String> config = new HashMap<>();
    config.put("mongodb.connection.string", servers.uri());
    config.put("topic.prefix", "server");
    config.put("snapshot.mode", "no_data");
    config.put("poll.interval.ms", "10");
    // Debezium waits for its threads when it stops, and nothing here needs that.
    config.put("executor.shutdown.timeout.ms", "10");
    options
        .lines()
        .map(line -> line.strip().split("=", 2))
        .filter(pair -> pair.length == 2)
        .forEach(pair -> config.put(pair[0], pair[1]));
    return config;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "capture.mode=change_streams\nextended.headers.enabled=false",
        """
        capture.mode=change_streams_update_full_with_pre_image
        capture.mode.full.update.type=post_image
        schema.name.adjustment.mode=avro
        topic.delimiter=-
        """,
        "tombstones.on.delete=false\nskipped.operations=c,t\ncollection.include.list=shop.(items|all)",
        "cursor.pipeline=[{$match: {'ns.coll': {$regex: '^(all|items|renamed)$'}}}]",
        "cursor.pipeline=[{$match: {$or: [{operationType: 'insert'}, {operationType: 'drop'}]}}]",
        "cursor.pipeline=[{$match: {operationType: {$in: ['insert', 'update']}}}]",
        "capture.scope=database\ncapture.target=shop\ncursor.pipeline=[{$match: {'ns.coll': 'items'}}]",
        "collection.include.list=SHOP.Items*|shop.[a-c]l{2}",
        "database.include.list=shop\ncollection.exclude.list=shop.ALL,shop.(?!items|all).*",
        "cursor.pipeline=[{$unset: ['fullDocument.a', 'updateDescription.updatedFields.a']}]",
        "database.include.list=sh.*\ncollection.exclude.list=shop\\.all,.*Odd.*",
        """
        field.exclude.list=shop.items.a,*.items.in.y.z,shop.*.objects.a
        field.renames=shop.items.in.x:renamed,shop.all.f1:g1
        """,
        "cursor.pipeline=[{\"$match\": {\"fullDocument.a\": 1}}]"
      })
  void areTheSame(String options) throws Exception {
    Map<String, String> config = config(options);
    CapturePlan plan = DebeziumConfig.of(config);
    List<Compared> ours =
        MillraceRecords.after(Position.of(before), plan).stream()
            .map(record -> withoutClock(Compared.of(record)))
            .toList();

    CapturePlan.Predecessor predecessor = plan.predecessor().orElseThrow();
    String token = Base64.getEncoder().encodeToString(RawValue.of(before).copy());
    try (OtherConnector other =
        OtherConnector.debezium(
            config,
            Map.of(predecessor.partition(), Map.of("resume_token", token, "sec", 1, "ord", 1)))) {
      List<SourceRecord> theirs = other.take(ours.size());
      assertThat(ours)
          .isEqualTo(theirs.stream().map(record -> withoutClock(Compared.of(record))).toList());
      assertThat(theirs.getLast().sourcePartition()).isEqualTo(predecessor.partition());
      assertThat(predecessor.position(theirs.getLast().sourceOffset())).isPresent();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "field.exclude.list=shop.all.in",
        "cursor.pipeline=[{$match: {'fullDocument.a': 1, 'ns.coll': 'items'}}]",
        "cursor.pipeline=[{$match: {'ns.coll': /^i/, $or: [{operationType: 'update'}]}}]",
        "snapshot.collection.filter.overrides=shop.all\nsnapshot.collection.filter.overrides.shop.all={a: 1}"
      })
  void ofASnapshotAreTheSame(String options) throws Exception {
    Map<String, String> config = config(options);
    config.put("snapshot.mode", "initial");
    config.put("collection.include.list", "shop.all");
    CapturePlan plan = DebeziumConfig.of(config);
    assertThat(plan.snapshot()).isTrue();
    List<Compared> ours =
        MillraceRecords.snapshot(new Namespace(DATABASE, "all"), plan).stream()
            .map(record -> withoutClock(Compared.of(record)))
            .toList();

    CapturePlan.Predecessor predecessor = plan.predecessor().orElseThrow();
    try (OtherConnector other = OtherConnector.debezium(config, Map.of())) {
      List<SourceRecord> theirs = other.take(ours.size());
      assertThat(ours)
          .containsExactlyInAnyOrderElementsOf(
              theirs.stream().map(record -> withoutClock(Compared.of(record))).toList());
      assertThat(predecessor.position(theirs.getFirst().sourceOffset()))
          .as("the snapshot has not completed")
          .isEmpty();
      assertThat(predecessor.position(theirs.getLast().sourceOffset()))
          .as("the snapshot has completed")
          .isPresent();
    }
  }

  @Test
  void haveHeadersOfTheirOwn() throws Exception {
    List<OutgoingRecord> records =
        MillraceRecords.after(Position.of(before), DebeziumConfig.of(config("")));

    // As the outbox router does.
    records.forEach(it -> it.headers().addString("id", "1"));

    assertThat(records)
        .hasSizeGreaterThan(1)
        .allSatisfy(it -> assertThat(it.headers().allWithName("id")).toIterable().hasSize(1));
  }

  /** With zeros for the times at which a record was made, once they are times. */
  private static Compared withoutClock(Compared record) {
    if (record.value() instanceof Struct value) {
      zero(value, "ts_ms");
      Struct source = value.getStruct("source");
      // The last of a snapshot is marked, which several tasks cannot know.
      if ("last".equals(source.getString("snapshot"))) {
        source.put("snapshot", "true");
      }
      if ("true".equals(source.getString("snapshot"))) {
        List.of("ts_ms", "ts_us", "ts_ns").forEach(name -> zero(source, name));
      }
    }
    return new Compared(
        record.topic(),
        record.key(),
        record.keySchema(),
        record.value(),
        record.valueSchema(),
        record.headers().stream()
            .map(header -> header.replaceAll("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", "UUID"))
            .toList());
  }

  private static void zero(Struct struct, String name) {
    assertThat(struct.getInt64(name)).as(name).isGreaterThan(YEAR_2020);
    struct.put(name, 0L);
  }

  @Test
  void heartbeatsAreTheSame() throws Exception {
    Map<String, String> config = config("heartbeat.interval.ms=1");
    CapturePlan plan = DebeziumConfig.of(config);
    SourceRecord ours =
        plan.heartbeats().of(new Entry(Map.of("run", "1"), Map.of()), Position.of(before));
    try (OtherConnector other = OtherConnector.debezium(config, Map.of())) {
      SourceRecord theirs = other.take(1).getFirst();
      List.of(ours, theirs).forEach(it -> zero((Struct) it.value(), "ts_ms"));
      assertThat(Compared.of(ours))
          .usingRecursiveComparison()
          .ignoringFields("headers")
          .isEqualTo(Compared.of(theirs));
    }
  }
}
