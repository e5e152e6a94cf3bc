package dev.millrace.connect.mongokafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.connect.Compared;
import dev.millrace.connect.MillraceRecords;
import dev.millrace.connect.Writes;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.OtherConnector;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares records with those of MongoDB's own connector, for the same writes and configuration.
 */
@NeedsServers
@SystemTest
class MongoKafkaRecordsTest {
  private static final String DATABASE = "shop";
  private static final String FORMATTERS = "com.mongodb.kafka.connect.source.json.formatter.";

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
    config.put("connection.uri", servers.uri());
    config.put("database", DATABASE);
    config.put("poll.await.time.ms", "100");
    options
        .lines()
        .filter(line -> !line.isBlank())
        .map(line -> line.strip().split("=", 2))
        .forEach(pair -> config.put(pair[0], pair[1].replace("FORMATTERS.", FORMATTERS)));
    return config;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "output.json.formatter=FORMATTERS.ExtendedJson",
        "output.json.formatter=FORMATTERS.SimplifiedJson\nchange.stream.full.document=updateLookup",
        """
        change.stream.full.document=whenAvailable
        change.stream.full.document.before.change=whenAvailable
        """,
        "output.format.key=bson\noutput.format.value=bson",
        "output.format.key=schema\noutput.format.value=schema",
        "collection=items\noutput.format.value=schema\noutput.schema.infer.value=true",
        "publish.full.document.only=true",
        "pipeline=[{$project: {ns: 1, documentKey: 1, 'fullDocument.in.y': 1, kind: '$operationType', app: 'shop'}}]",
        "pipeline=[{$unset: ['documentKey', 'fullDocument.a', 'updateDescription.updatedFields.a']}, {$match: {operationType: {$ne: 'delete'}}}]",
        "publish.full.document.only=true\npipeline=[{$project: {fullDocument: {objects: {a: 0}}}}]",
        """
        publish.full.document.only=true
        publish.full.document.only.tombstone.on.delete=true
        output.format.value=schema
        output.schema.value={"type": "record", "name": "item", "namespace": "a.b", "fields": [\
        {"name": "_id", "type": "string"}, {"name": "a", "type": ["double", "null"]}, \
        {"name": "in.y.z", "type": "long", "default": 7}]}
        """,
        "change.stream.document.key.as.key=false",
        """
        topic.prefix=before
        topic.suffix=behind
        topic.separator=-
        topic.namespace.map={"shop.items": "goods", "/shop\\\\.(a|O).*": "{db}{sep_coll_sep}x"}
        """,
        "collection=items",
        "pipeline=[{$match: {'ns.coll': {$regex: '^(all|items|renamed)$'}}}]",
        "pipeline=[{$match: {$or: [{operationType: 'insert'}, {operationType: 'drop'}]}}]",
        """
        pipeline=[{"$match": {"operationType": {"$in": ["insert", "drop"]}}}]
        """,
        """
        pipeline=[{"$match": {"$or": [{"fullDocument.a": 1}, {"fullDocument.other": true}]}}]
        """
      })
  void areTheSame(String options) throws Exception {
    Map<String, String> config = config(options);
    CapturePlan plan = MongoKafkaConfig.of(config);
    List<Compared> ours =
        MillraceRecords.after(Position.of(before), plan).stream().map(Compared::of).toList();

    CapturePlan.Predecessor predecessor = plan.predecessor().orElseThrow();
    try (OtherConnector other =
        OtherConnector.mongoKafka(
            config, Map.of(predecessor.partition(), Map.of("_id", before.toJson())))) {
      List<SourceRecord> theirs = other.take(ours.size());
      assertThat(ours).isEqualTo(theirs.stream().map(Compared::of).toList());
      assertThat(theirs.getLast().sourcePartition()).isEqualTo(predecessor.partition());
      assertThat(predecessor.position(theirs.getLast().sourceOffset())).isPresent();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "publish.full.document.only=true",
        "pipeline=[{$project: {ns: 1, documentKey: 1, 'fullDocument.in.y': 1, kind: '$operationType', app: 'shop'}}]",
        "pipeline=[{$unset: ['documentKey', 'fullDocument.a', 'updateDescription.updatedFields.a']}, {$match: {operationType: {$ne: 'delete'}}}]",
        "publish.full.document.only=true\npipeline=[{$project: {fullDocument: {objects: {a: 0}}}}]",
        "pipeline=[{$match: {'ns.coll': {$regex: '^(all|items|renamed)$'}}}]",
        "pipeline=[{$match: {$or: [{operationType: 'insert'}, {operationType: 'drop'}]}}]",
        "pipeline=[{$match: {$or: [{operationType: 'update'}, {'fullDocument.a': 1}]}}]",
        "startup.mode.copy.existing.pipeline=[{$project: {a: 1, b: '$in.x'}}]",
        "pipeline=[{\"$match\": {\"fullDocument.a\": 1}}]"
      })
  void ofASnapshotAreTheSame(String options) throws Exception {
    Map<String, String> config = config(options);
    config.put("startup.mode", "copy_existing");
    config.put("collection", "all");
    CapturePlan plan = MongoKafkaConfig.of(config);
    assertThat(plan.snapshot()).isTrue();
    List<Compared> ours =
        MillraceRecords.snapshot(new Namespace(DATABASE, "all"), plan).stream()
            .map(Compared::of)
            .toList();

    CapturePlan.Predecessor predecessor = plan.predecessor().orElseThrow();
    try (OtherConnector other = OtherConnector.mongoKafka(config, Map.of())) {
      List<SourceRecord> theirs = other.take(ours.size());
      assertThat(ours)
          .containsExactlyInAnyOrderElementsOf(theirs.stream().map(Compared::of).toList());
      assertThat(predecessor.position(theirs.getFirst().sourceOffset()))
          .as("the snapshot has not completed")
          .isEmpty();
      assertThat(predecessor.position(theirs.getLast().sourceOffset()))
          .as("the snapshot has completed")
          .isPresent();
    }
  }
}
