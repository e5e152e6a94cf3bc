package dev.millrace.bench.postgres;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoCursor;
import com.mongodb.client.model.Sorts;
import dev.millrace.bench.connectors.Connector;
import dev.millrace.bench.connectors.ConnectorFiles;
import dev.millrace.bench.connectors.WorkerApi;
import dev.millrace.bench.process.Cost;
import dev.millrace.lab.Binaries;
import dev.millrace.lab.ConnectServer;
import dev.millrace.lab.KafkaServer;
import dev.millrace.lab.MavenJars;
import dev.millrace.lab.MongoServers;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.bson.BsonDocument;
import org.bson.types.ObjectId;

/**
 * Debezium, a Kafka broker and Debezium's JDBC sink, from the orders into a table that has only a
 * primary key and the document as {@code jsonb}.
 */
final class DebeziumToPostgres implements Follower, AutoCloseable {
  private static final String TABLE = "debezium_orders";
  private static final List<String> JVM = List.of("-Xmx2g", "-XX:+UseG1GC");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration DEADLINE = Duration.ofMinutes(30);

  private static final MavenJars SINK_JARS =
      new MavenJars(
          "debezium-jdbc",
          List.of("io.debezium:debezium-connector-jdbc:3.5.0.Final"),
          "61ab0ff9837769fe701fc720551c0a7c6de64ea111b006a483ed117c81fb9947");

  /** The sink requires messages with schemas. */
  private static final String WORKER =
      """
      exactly.once.source.support=disabled
      key.converter=org.apache.kafka.connect.json.JsonConverter
      value.converter=org.apache.kafka.connect.json.JsonConverter
      producer.batch.size=1000000
      producer.linger.ms=50
      producer.compression.type=lz4
      consumer.max.poll.records=5000
      consumer.max.partition.fetch.bytes=8000000
      session.timeout.ms=30000
      """;

  /**
   * Reduces each event to the JSON text of its document. This spares the worker from parsing the
   * document, and from repeating the large schema of an event in each message.
   */
  private static final String SOURCE =
      """
      {"key.converter.schemas.enable": "true", "value.converter.schemas.enable": "true",
       "poll.interval.ms": "50", "transforms": "after,row",
       "transforms.after.type": "org.apache.kafka.connect.transforms.ExtractField$Value", "transforms.after.field": "after",
       "transforms.row.type": "org.apache.kafka.connect.transforms.HoistField$Value", "transforms.row.field": "document"}
      """;

  private final MongoServers mongo;
  private final MongoCollection<BsonDocument> orders;
  private final TargetSchema target;
  private final KafkaServer kafka;
  private final WorkerApi worker;
  private int partitions;

  /** Starts the broker and the worker. The first use downloads the sink. */
  DebeziumToPostgres(MongoServers mongo, OrdersDatabase source, TargetSchema target, Path folder)
      throws IOException {
    this.mongo = mongo;
    this.orders = source.orders(mongo).withDocumentClass(BsonDocument.class);
    this.target = target;
    Path plugins = Files.createDirectory(folder.resolve("plugins"));
    installSink(Files.createDirectory(plugins.resolve("jdbc")));
    String pluginPath = plugins + "," + ConnectorFiles.debeziumFolder();
    this.kafka = KafkaServer.builder().jvm(JVM).start();
    try {
      this.worker = new WorkerApi(ConnectServer.start(kafka.address(), pluginPath, WORKER, JVM));
    } catch (RuntimeException e) {
      kafka.close();
      throw e;
    }
  }

  /**
   * Leaves out Jackson. Hibernate finds the worker's Jackson modules, which fail with a second copy
   * of it.
   */
  private static void installSink(Path plugin) throws IOException {
    try (DirectoryStream<Path> jars =
        Files.newDirectoryStream(Binaries.system().mavenJars(SINK_JARS))) {
      for (Path jar : jars) {
        String name = jar.getFileName().toString();
        if (!name.startsWith("jackson-")) {
          Files.copy(jar, plugin.resolve(name));
        }
      }
    }
  }

  /** Starts both connectors with one task, and returns when the table has the existing orders. */
  void snapshot(int partitions) throws Exception {
    this.partitions = partitions;
    target.execute(
        "CREATE TABLE %s (id text COLLATE \"C\" PRIMARY KEY, document jsonb)".formatted(TABLE));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.address()))) {
      admin.createTopics(List.of(new NewTopic(topic(), partitions, (short) 1))).all().get();
    }
    BsonDocument source =
        Connector.DEBEZIUM.config("peer", mongo.uri(), orders.getNamespace().getDatabaseName());
    source.putAll(BsonDocument.parse(SOURCE));
    worker.create("source", source.toJson());
    worker.create("sink", sink(1));
    awaitNewestOrders();
  }

  /** Returns when the sink runs with this many tasks. */
  void useSinkTasks(int tasks) {
    worker.stop("sink");
    worker.create("sink", sink(tasks));
    worker.resume("sink");
    worker.awaitTasks("sink", tasks);
  }

  private String topic() {
    return "peer." + orders.getNamespace().getFullName();
  }

  /** With {@code unnest}, the sink writes each batch with one statement. */
  private String sink(int tasks) {
    return """
    {"connector.class": "io.debezium.connector.jdbc.JdbcSinkConnector", "topics": "%s", "tasks.max": "%d",
     "connection.url": "%s", "connection.username": "postgres", "connection.password": "unused",
     "collection.name.format": "%s", "insert.mode": "upsert", "primary.key.mode": "record_key", "delete.enabled": "true",
     "batch.size": "5000", "use.reduction.buffer": "true", "dialect.postgres.unnest.insert.enabled": "true"}
    """
        .formatted(topic(), tasks, target.jdbcUrl(), TABLE);
  }

  /**
   * Delivers the backlog, which must end with an insert, and then stops Debezium. The time runs
   * from resuming Debezium until that insert is readable.
   */
  Cost catchUp() throws Exception {
    long start = System.nanoTime();
    worker.resume("source");
    awaitNewestOrders();
    Cost cost = new Cost((System.nanoTime() - start) / 1e9, 0);
    worker.stop("source");
    return cost;
  }

  /** A partition keeps its order, so its earlier changes arrive before its newest order. */
  private void awaitNewestOrders() throws Exception {
    List<String> newest =
        orders
            .find()
            .sort(Sorts.descending("_id"))
            .limit(partitions == 1 ? 1 : OrdersDatabase.LAST_INSERTS)
            .map(it -> "'" + key(it.getObjectId("_id").getValue()) + "'")
            .into(new ArrayList<>());
    String query =
        "SELECT count(*) FROM %s WHERE id IN (%s)".formatted(TABLE, String.join(", ", newest));
    long start = System.nanoTime();
    while (target.number(query) < newest.size()) {
      if (worker.hasFailed() || System.nanoTime() - start > DEADLINE.toNanos()) {
        throw new IOException("Debezium did not deliver all orders: " + worker.status());
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  @Override
  public String table() {
    return TABLE;
  }

  @Override
  public String key(ObjectId order) {
    return "{\"$oid\": \"%s\"}".formatted(order);
  }

  @Override
  public List<Long> pids() {
    return List.of(kafka.pid(), worker.server().pid());
  }

  @Override
  public void verify() throws SQLException {
    try (MongoCursor<BsonDocument> documents =
        orders.find().sort(Sorts.ascending("_id")).cursor()) {
      target.forEachText(
          "SELECT document FROM %s ORDER BY id".formatted(TABLE),
          json -> {
            if (!documents.hasNext() || !documents.next().equals(BsonDocument.parse(json))) {
              throw new IllegalStateException("Debezium's table differs at " + json);
            }
          });
      if (documents.hasNext()) {
        throw new IllegalStateException("Debezium's table lacks " + documents.next());
      }
    }
  }

  @Override
  public void close() {
    try (kafka) {
      worker.server().close();
    }
  }
}
