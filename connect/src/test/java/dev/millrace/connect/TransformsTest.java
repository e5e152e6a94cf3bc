package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import dev.millrace.connect.debezium.DebeziumSourceConnector;
import dev.millrace.connect.heartbeat.Heartbeats;
import dev.millrace.connect.mongokafka.MongoKafkaSourceConnector;
import dev.millrace.connect.offsets.Entry;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.connect.record.OutgoingRecord;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.transforms.Transformation;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Offsets are stored whatever transforms, predicates and converters do to records. */
@SystemTest
class TransformsTest {
  private static final Position POSITION = Position.of("826B283D13000000032B0229296E04");
  private static final Entry ENTRY = new Entry(Map.of("run", "1"), Map.of("a", "b"));
  private static final String BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter";

  /** Kafka's transforms but Filter, with the settings that make them require something else. */
  private static final String TRANSFORMS =
      """
      Cast spec=n:int32
      Cast spec=int32
      DropHeaders headers=a
      ExtractField field=n
      ExtractField field=a.b field.syntax.version=V2
      Flatten delimiter=_
      HeaderFrom fields=n headers=n operation=move
      HoistField field=n
      InsertField topic.field=t timestamp.field=at
      InsertHeader header=a value.literal=b
      MaskField fields=n
      RegexRouter regex=.* replacement=data
      RegexRouter regex=other replacement=data
      ReplaceField exclude=n
      SetSchemaMetadata schema.name=a
      TimestampConverter target.type=unix field=n
      TimestampConverter target.type=Date format=yyyy-MM-dd
      TimestampRouter topic.format=${timestamp}
      ValueToKey fields=n
      """;

  private static List<String> plugins(Class<?> kind) {
    return ServiceLoader.load(kind).stream().map(it -> it.type().getName()).toList();
  }

  /** The settings of each of them, under this name. */
  private static List<String> transforms(String name) {
    List<String> all = new ArrayList<>();
    for (String type : plugins(Transformation.class)) {
      String simple = type.replaceAll(".*\\.|\\$.*", "");
      List<String> lines = TRANSFORMS.lines().filter(it -> it.startsWith(simple + " ")).toList();
      assertThat(lines.isEmpty()).as("no settings for %s", type).isEqualTo(simple.equals("Filter"));
      lines.forEach(line ->
          all.add(line.replace(simple, " type=" + type).replace(" ", " transforms." + name + ".")));
    }
    assertThat(all).hasSizeGreaterThan(25);
    return all;
  }

  static Stream<String> formats() {
    String own = "uri=mongodb://127.0.0.1/shop format=";
    String mongo =
        "task.connector=" + MongoKafkaSourceConnector.class.getName() + " output.format.value=";
    return Stream.of(
        own + "json",
        own + "struct",
        own + "struct value=document",
        mongo + "json",
        mongo + "bson",
        mongo + "schema",
        "mongodb.connection.string=mongodb://127.0.0.1 topic.prefix=a task.connector="
            + DebeziumSourceConnector.class.getName());
  }

  private static CapturePlan plan(String settings) {
    Map<String, String> config = WorkerSteps.settings(settings);
    return MillraceSourceConnector.of(config).plan(config);
  }

  private static SourceRecord heartbeat(String settings) {
    return plan(settings).heartbeats().of(ENTRY, POSITION);
  }

  private static SourceRecord sent(SourceRecord record, String settings) {
    return new WorkerSteps(WorkerSteps.settings(settings)).apply(record);
  }

  private static void assertArrives(String settings) {
    SourceRecord heartbeat = assertDoesNotThrow(() -> heartbeat(settings), settings);
    SourceRecord sent = sent(heartbeat, settings + " errors.tolerance=all");
    assertThat(sent).as(settings).isNotNull();
    assertThat(sent.topic()).as(settings).isEqualTo(heartbeat.topic());
    assertThat(sent.key()).as(settings).isNotNull();
  }

  @ParameterizedTest
  @MethodSource("formats")
  void aHeartbeatPassesEachTransformAndConverter(String format) {
    assertThat(plugins(Converter.class)).contains(BYTES, JsonConverter.class.getName());
    List<String> transforms = transforms("a");
    for (String converter : plugins(Converter.class)) {
      for (String transform : transforms) {
        assertArrives(
            "%s key.converter=%2$s value.converter=%2$s transforms=a%3$s"
                .formatted(format, converter, transform));
      }
    }
  }

  @Test
  void aHeartbeatPassesEachPairOfTransforms() {
    for (String first : transforms("a")) {
      for (String second : transforms("b")) {
        assertArrives("uri=mongodb://127.0.0.1 transforms=a,b" + first + second);
      }
    }
  }

  @Test
  void aHeartbeatBesideBsonPassesTheWorkersOwnConverter() {
    SourceRecord heartbeat =
        heartbeat(
            "output.format.value=bson task.connector=" + MongoKafkaSourceConnector.class.getName());
    assertThat(sent(heartbeat, "value.converter=" + BYTES)).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {BYTES, "ByteArrayConverter", "ByteArray"})
  void anEventWithASchemaCanHaveAKeyOfBytes(String converter) {
    List<OutgoingRecord> records = new ArrayList<>();
    plan("uri=mongodb://127.0.0.1 format=struct key.converter=" + converter)
        .format()
        .write(
            new Change.Read(
                new Namespace("a", "b"),
                RawValue.of(new BsonInt32(1)),
                RawValue.of(BsonDocument.parse("{_id: 1}")),
                Generation.NONE,
                0),
            records::add);
    assertThat(records.getFirst().key()).isEqualTo(new byte[] {'1'});
    assertThat(((Struct) records.getFirst().value()).get("key")).isEqualTo("1");
  }

  @Test
  void aPrefixForAllTopicsAppliesToHeartbeats() {
    String settings =
        """
        uri=mongodb://127.0.0.1 transforms=a transforms.a.type=~RegexRouter
        transforms.a.regex=.* transforms.a.replacement=team.$0
        """;
    assertThat(sent(heartbeat(settings), settings).topic()).isEqualTo("team.millrace-heartbeats");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "RecordIsTombstone",
        "HasHeaderKey predicates.p.name=a",
        "TopicNameMatches predicates.p.pattern=data"
      })
  void aFilterIsRefusedOnlyIfItDropsHeartbeats(String predicate) {
    String settings =
        """
        uri=mongodb://127.0.0.1 transforms=a,b transforms.a.type=~ValueToKey transforms.a.fields=n
        transforms.b.type=~Filter transforms.b.predicate=p predicates=p predicates.p.type=~predicates.%s
        """
            .formatted(predicate);
    assertArrives(settings);
    assertThatThrownBy(() -> heartbeat(settings + " transforms.b.negate=true"))
        .hasMessageContainingAll("MR-CONFIG", "`b`", "millrace-heartbeats");
  }

  @Test
  void aTaskStopsIfTheWorkerDropsOrReroutesAHeartbeat() throws InterruptedException {
    SourceRecord heartbeat = heartbeat("uri=mongodb://127.0.0.1");
    MillraceSourceTask task = new MillraceSourceTask();
    task.commitRecord(heartbeat, writtenTo("millrace-heartbeats"));
    task.commitRecord(new SourceRecord(Map.of(), Map.of(), "data", null, "dropped"), null);
    assertThat(task.poll()).isNull();

    task.commitRecord(heartbeat, null);
    assertThatThrownBy(task::poll).hasMessageContaining("dropped a heartbeat");
    task.commitRecord(heartbeat, writtenTo("data"));
    assertThatThrownBy(task::poll).hasMessageContaining("`data`");
  }

  @ParameterizedTest
  @MethodSource("formats")
  void aRouteForHeartbeatsAloneApplies(String format) {
    String settings =
        format
            + " transforms=a transforms.a.type=~RegexRouter transforms.a.regex=(__|millrace-).* transforms.a.replacement=cdc.pulse";
    SourceRecord heartbeat = heartbeat(settings);
    assertThat(sent(heartbeat, settings).topic()).isEqualTo("cdc.pulse");
    assertThat(Heartbeats.problem(heartbeat, writtenTo("cdc.pulse"))).isEmpty();
  }

  @Test
  void aRouteToTheTopicOfACollectionDoesNotApply() {
    assertArrives(
        "uri=mongodb://127.0.0.1/shop topic=millrace-{collection} transforms=a transforms.a.type=~RegexRouter transforms.a.regex=millrace-.* transforms.a.replacement=all");
  }

  private static RecordMetadata writtenTo(String topic) {
    return new RecordMetadata(new TopicPartition(topic, 0), 0, 0, 0, 0, 0);
  }

  /** The last two drop the tombstone, which is the last record of its batch. */
  @ParameterizedTest
  @NeedsServers
  @ValueSource(
      strings = {
        "ValueToKey transforms.t.fields=user publish.full.document.only.tombstone.on.delete=false",
        "RegexRouter transforms.t.regex=.* transforms.t.replacement=routed.orders",
        "ValueToKey transforms.t.fields=user errors.tolerance=all",
        "Filter transforms.t.predicate=p predicates=p predicates.p.type=~predicates.RecordIsTombstone"
      })
  void eachChangeArrivesOnceOverRestarts(String transform) {
    String database = Lab.freshName("transforms");
    MongoCollection<Document> orders =
        Lab.mongo().client().getDatabase(database).getCollection("orders");
    Map<String, String> config =
        WorkerSteps.settings(
            """
            connection.uri=%s database=%s output.format.value=schema output.schema.infer.value=true
            publish.full.document.only=true publish.full.document.only.tombstone.on.delete=true
            transforms=t transforms.t.type=~%s
            """
                .formatted(Lab.mongo().uri(), database, transform));
    try (SimulatedWorker worker = new SimulatedWorker()) {
      worker.start(new MongoKafkaSourceConnector(), config);
      worker.pollUntil(() -> !worker.offsets().isEmpty());
      for (String user : List.of("ann", "bob")) {
        worker.stopTasks();
        try (ClientSession session = Lab.mongo().client().startSession()) {
          session.withTransaction(() -> {
            orders.insertOne(session, new Document("user", user));
            return orders.deleteMany(session, new Document());
          });
        }
        worker.start(new MongoKafkaSourceConnector(), config);
        worker.pollUntil(() -> users(worker).contains(user));
      }
      assertThat(users(worker)).containsExactly("ann", "bob");
    }
  }

  private static List<Object> users(SimulatedWorker worker) {
    return worker.records().stream()
        .filter(it -> it.topic().endsWith(".orders") && it.value() != null)
        .map(it -> it.value() instanceof Struct document ? document.get("user") : it.value())
        .toList();
  }
}
