package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.client.MongoCollection;
import dev.millrace.connect.offsets.DividedCollections;
import dev.millrace.connect.task.TaskCollections;
import dev.millrace.lab.Lab;
import dev.millrace.lab.OtherConnector;
import dev.millrace.model.Namespace;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SystemTest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.bson.Document;
import org.junit.jupiter.api.Test;

class ConnectorTest {
  private static final Map<String, String> ALL = Map.of("collection", "*");
  private static final Map<String, String> ORDERS = Map.of("collection", "shop.orders");

  private final MillraceSourceConnector connector = new MillraceSourceConnector();

  private List<String> errors(String key, Map<String, String> config) {
    return connector.validate(config).configValues().stream()
        .filter(value -> value.name().equals(key))
        .map(ConfigValue::errorMessages)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void namesAWrongValueWithoutThePassword() {
    Map<String, String> config = Map.of("uri", "mongodb://joe:s3/cr&t@host/db", "value", "table");
    assertThat(errors("uri", config)).singleElement().asString().doesNotContain("s3", "cr&t");
    assertThat(errors("value", config)).singleElement().asString().contains("event", "document");
  }

  @Test
  @NeedsServers
  @SystemTest
  void findsWhatIsWrongWithMongoDb() {
    String database = Lab.freshName("validate");
    Lab.mongo().client().getDatabase(database).createCollection("orders");
    assertThat(errors("uri", Map.of("uri", Lab.mongo().uri(database)))).isEmpty();
    assertThat(errors("uri", Map.of("uri", Lab.mongo().uri(database + "x"))))
        .singleElement()
        .asString()
        .contains("did you mean " + database);
  }

  private void alter(Map<Map<String, ?>, Map<String, ?>> offsets) {
    assertThat(connector.alterOffsets(Map.of(), offsets)).isTrue();
  }

  @Test
  void acceptsOffsetsThatItCanResumeFrom() {
    alter(Map.of(ORDERS, Map.of("snapshot", "again")));
    Map<Map<String, ?>, Map<String, ?>> none = new HashMap<>();
    none.put(ALL, null);
    none.put(ORDERS, null);
    assertThatCode(() -> alter(none)).doesNotThrowAnyException();
    none.remove(ALL);
    assertThatThrownBy(() -> alter(none))
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("{\"snapshot\": \"again\"}");
    for (Map<String, ?> wrong : List.of(Map.of("snapshot", "new"), Map.of("position", 5))) {
      assertThatThrownBy(() -> alter(Map.of(ORDERS, wrong))).isInstanceOf(ConnectException.class);
    }
    assertThatThrownBy(() -> alter(Map.of(Map.of("ns", "a.b"), Map.of("x", 1))))
        .isInstanceOf(ConnectException.class);
  }

  @Test
  @NeedsServers
  @GuardsData
  void takesANewSnapshotOfOneCollectionOnRequest() throws Exception {
    String database = Lab.freshName("again");
    for (String name : List.of("orders", "users")) {
      Lab.mongo()
          .client()
          .getDatabase(database)
          .getCollection(name)
          .insertOne(new Document("_id", 1));
    }
    Map<String, String> config = Map.of("uri", Lab.mongo().uri(database), "topic", "{collection}");
    try (SimulatedWorker worker = new SimulatedWorker()) {
      worker.start(() -> MillraceConfig.plan(config), List.of(TaskCollections.ALL));
      awaitRecords(worker, 2);
      worker.offsets().put(Map.of("collection", database + ".orders"), Map.of("snapshot", "again"));
      worker.start(() -> MillraceConfig.plan(config), List.of(TaskCollections.ALL));
      assertThat(awaitRecords(worker, 5)).endsWith("orders", "orders", "orders");
      worker.start(() -> MillraceConfig.plan(config), List.of(TaskCollections.ALL));
      worker.poll();
      assertThat(awaitRecords(worker, 5)).hasSize(5);
    }
  }

  /** Documents may have been deleted that consumers still have. */
  @Test
  @NeedsServers
  @GuardsData
  void takesANewSnapshotOfTheOnlyCollectionOfATask() throws Exception {
    String database = Lab.freshName("again");
    Namespace orders = new Namespace(database, "orders");
    MongoCollection<Document> collection =
        Lab.mongo().client().getDatabase(database).getCollection("orders");
    collection.insertOne(new Document("_id", 1));
    Map<String, String> config = Map.of("uri", Lab.mongo().uri(database), "topic", "{collection}");
    List<TaskCollections> tasks =
        List.of(
            new TaskCollections(false, Set.of(orders)), new TaskCollections(true, Set.of(orders)));
    try (SimulatedWorker worker = new SimulatedWorker()) {
      worker.start(() -> MillraceConfig.plan(config), tasks);
      awaitRecords(worker, 1);
      worker.offsets().put(Map.of("collection", orders.toString()), Map.of("snapshot", "again"));
      worker.start(() -> MillraceConfig.plan(config), tasks);
      awaitRecords(worker, 4);
      assertThat(worker.records())
          .filteredOn(record -> record.topic().equals("orders"))
          .extracting(SourceRecord::value)
          .satisfiesExactly(
              read -> assertThat(read).asString().contains("\"read\""),
              reset -> assertThat(reset).asString().contains("\"reset\""),
              again -> assertThat(again).asString().contains("\"read\""),
              swept -> assertThat(swept).asString().contains("\"swept\""));
    }
  }

  /** What the connector gives to so many tasks. */
  private static List<Map<String, String>> configs(
      SimulatedWorker worker, Map<String, String> config, int tasks) {
    MillraceSourceConnector connector = new MillraceSourceConnector();
    connector.initialize(new OtherConnector.OfConnector(worker));
    connector.start(config);
    try {
      return connector.taskConfigs(tasks);
    } finally {
      connector.stop();
    }
  }

  @Test
  @NeedsServers
  @GuardsData
  void dividesALargeCollectionOnce() throws Exception {
    String database = Lab.freshName("large");
    Lab.mongo()
        .client()
        .getDatabase(database)
        .getCollection("orders")
        .insertMany(IntStream.range(0, 1_000).mapToObj(i -> new Document("_id", "k" + i)).toList());
    Map<String, String> config =
        Map.of("uri", Lab.mongo().uri(database), "divide.collections.bytes", "10000");
    try (SimulatedWorker worker = new SimulatedWorker()) {
      List<Map<String, String>> three = configs(worker, config, 3);
      assertThat(three).hasSize(3);
      worker.startConfigured(() -> MillraceConfig.plan(config), three);
      assertThat(awaitRecords(worker, 1_000)).hasSize(1_000);
      assertThat(DividedCollections.read(worker).ranges()).hasSize(3);
      assertThat(configs(worker, config, 3)).isEqualTo(three);
      for (int tasks = 1; tasks < 5; tasks++) {
        worker.startConfigured(() -> MillraceConfig.plan(config), configs(worker, config, tasks));
        worker.poll();
        worker.poll();
      }
      assertThat(awaitRecords(worker, 1_000)).hasSize(1_000);
    }
  }

  /** The topics of all records but heartbeats, in their order. */
  private static List<String> awaitRecords(SimulatedWorker worker, int count) throws Exception {
    List<String> topics = new ArrayList<>();
    BooleanSupplier inTime = Patience.begin();
    while (inTime.getAsBoolean() && topics.size() < count) {
      worker.poll();
      topics =
          worker.records().stream()
              .map(SourceRecord::topic)
              .filter(topic -> !topic.equals("millrace-heartbeats"))
              .toList();
    }
    return topics;
  }

  @Test
  @NeedsServers
  @GuardsData
  void keepsTheSchemaOverARestart() throws Exception {
    String database = Lab.freshName("struct");
    MongoCollection<Document> orders =
        Lab.mongo().client().getDatabase(database).getCollection("orders");
    orders.insertOne(new Document("_id", 1).append("price", 5));
    Map<String, String> config =
        Map.of("uri", Lab.mongo().uri(database), "format", "struct", "value", "document");
    try (SimulatedWorker worker = new SimulatedWorker()) {
      worker.start(() -> MillraceConfig.plan(config), List.of(TaskCollections.ALL));
      awaitRecords(worker, 1);
      worker.start(() -> MillraceConfig.plan(config), List.of(TaskCollections.ALL));
      worker.poll();
      orders.insertOne(new Document("_id", 2).append("price", "free"));
      awaitRecords(worker, 2);
      Struct last = (Struct) worker.records().getLast().value();
      assertThat(last.getInt64("price")).isNull();
      assertThat(last.getString("price_string")).isEqualTo("free");
    }
  }

  @Test
  @NeedsServers
  @GuardsData
  void writesEventsWithASchema() throws Exception {
    String database = Lab.freshName("struct");
    MongoCollection<Document> orders =
        Lab.mongo().client().getDatabase(database).getCollection("orders");
    orders.insertOne(new Document("_id", 1).append("price", 5));
    Map<String, String> config = Map.of("uri", Lab.mongo().uri(database), "format", "struct");
    try (SimulatedWorker worker = new SimulatedWorker()) {
      worker.start(() -> MillraceConfig.plan(config), List.of(TaskCollections.ALL));
      awaitRecords(worker, 1);
      orders.deleteOne(new Document("_id", 1));
      awaitRecords(worker, 3);
      List<Struct> events =
          worker.records().stream()
              .filter(record -> record.value() instanceof Struct)
              .map(record -> (Struct) record.value())
              .toList();
      assertThat(events)
          .extracting(event -> event.getString("operation"))
          .containsExactly("read", "delete");
      assertThat(events.getFirst().getStruct("document").getInt64("price")).isEqualTo(5);
      assertThat(events.getLast().getString("key")).isEqualTo("1");
      assertThat(worker.records().getLast().value()).isNull();
    }
  }
}
