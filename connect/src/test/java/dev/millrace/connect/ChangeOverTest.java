package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.ConnectionString;
import com.mongodb.client.MongoCollection;
import dev.millrace.lab.ConnectServer;
import dev.millrace.lab.Lab;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.connect.source.SourceConnector;
import org.awaitility.Awaitility;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Puts Millrace into the place of a running connector in a real worker, by the steps of REPLACE.md.
 * Run by {@code ./bench/soak change-over}; the build has {@link ReplacedConnectorTest}.
 */
@NeedsServers
@EnabledIfSystemProperty(named = "change.over", matches = "true")
@SystemTest
class ChangeOverTest {
  private static final String MONGO_KAFKA = "com.mongodb.kafka.connect.MongoSourceConnector";
  private static final String DEBEZIUM = "io.debezium.connector.mongodb.MongoDbConnector";
  private static final int STEP = 100;

  private final String database = Lab.freshName("change");
  private final MongoCollection<BsonDocument> items =
      Lab.mongo().client().getDatabase(database).getCollection("items", BsonDocument.class);
  private int written;

  @Test
  void losesAndRepeatsNothing(@TempDir Path folder) {
    Path plugins = PluginFolder.in(folder);
    install(Path.of("target/mongo-kafka"), plugins.resolve("mongo-kafka"), MONGO_KAFKA);
    install(Path.of("target/debezium"), plugins.resolve("debezium"), DEBEZIUM);
    try (ConnectServer worker = ConnectServer.start(Lab.kafka().address(), plugins, "")) {
      changeOver(
          worker,
          MONGO_KAFKA,
          "dev.millrace.connect.mongokafka.MongoKafkaSourceConnector",
          Map.of(
              "connection.uri",
              Lab.mongo().uri(),
              "database",
              database,
              "startup.mode",
              "copy_existing",
              "topic.prefix",
              "one"),
          "one." + database + ".items",
          token ->
              """
              {"partition": {"ns": "mongodb://%s/%s"}, "offset": {"_id": "{\\"_data\\": \\"%s\\"}"}}\
              """
                  .formatted(
                      new ConnectionString(Lab.mongo().uri()).getHosts().getFirst(),
                      database,
                      token));
      changeOver(
          worker,
          DEBEZIUM,
          "dev.millrace.connect.debezium.DebeziumSourceConnector",
          Map.of(
              "mongodb.connection.string",
              Lab.mongo().uri(),
              "topic.prefix",
              "two",
              "database.include.list",
              database,
              "value.converter",
              "org.apache.kafka.connect.json.JsonConverter",
              "key.converter",
              "org.apache.kafka.connect.json.JsonConverter",
              "key.converter.schemas.enable",
              "false"),
          "two." + database + ".items",
          token ->
              """
              {"partition": {"server_id": "two"}, "offset": {"resume_token": "%s"}}\
              """
                  .formatted(token));
    }
  }

  private void changeOver(
      ConnectServer worker,
      String from,
      String to,
      Map<String, String> config,
      String topic,
      UnaryOperator<String> offsetOf) {
    String path = "/connectors/" + topic;
    write();
    configure(worker, path, from, config);
    try (Keys keys = new Keys(topic)) {
      keys.await(written);
      write();
      keys.await(written);
      request(worker, "PUT", path + "/stop", "");
      awaitState(worker, path, "STOPPED");
      write();
      assertThat(validated(worker, to, config)).contains("\"error_count\":0");
      configure(worker, path, to, config);
      request(worker, "PUT", path + "/resume", "");
      keys.await(written);
      write();
      keys.await(written);
      request(worker, "PUT", path + "/stop", "");
      awaitState(worker, path, "STOPPED");
      write();
      goBack(worker, path, from, config, offsetOf);
      keys.await(written);
      write();
      keys.await(written);
      request(worker, "PUT", path + "/stop", "");
      awaitState(worker, path, "STOPPED");
      keys.readToTheEnd();
      assertThat(keys.found).isEqualTo(IntStream.range(0, written).boxed().toList());
    }
  }

  /** Has the old connector continue at the position that Millrace stored. */
  private static void goBack(
      ConnectServer worker,
      String path,
      String type,
      Map<String, String> config,
      UnaryOperator<String> offsetOf) {
    String token =
        BsonDocument.parse(worker.request("GET", path + "/offsets", "").body())
            .getArray("offsets")
            .stream()
            .map(each -> each.asDocument().getDocument("offset"))
            .filter(offset -> offset.containsKey("checkpoint"))
            .map(offset -> BsonDocument.parse(offset.getString("checkpoint").getValue()))
            .map(checkpoint -> checkpoint.getDocument("token").getString("_data").getValue())
            .max(Comparator.naturalOrder())
            .orElseThrow();
    request(worker, "DELETE", path + "/offsets", "");
    configure(worker, path, type, config);
    request(worker, "PATCH", path + "/offsets", "{\"offsets\": [" + offsetOf.apply(token) + "]}");
    request(worker, "PUT", path + "/resume", "");
  }

  private void write() {
    items.insertMany(
        IntStream.range(written, written + STEP)
            .mapToObj(i -> new BsonDocument("_id", new BsonInt32(i)))
            .toList());
    written += STEP;
  }

  private static void configure(
      ConnectServer worker, String path, String type, Map<String, String> config) {
    String name = path.substring(path.lastIndexOf('/') + 1);
    request(worker, "PUT", path + "/config", body(name, type, config));
  }

  private static String validated(ConnectServer worker, String type, Map<String, String> config) {
    String path = "/connector-plugins/" + type + "/config/validate";
    return worker.request("PUT", path, body("any", type, config)).body();
  }

  private static String body(String name, String type, Map<String, String> config) {
    BsonDocument body = new BsonDocument("connector.class", new BsonString(type));
    config.forEach((key, value) -> body.append(key, new BsonString(value)));
    body.append("tasks.max", new BsonString("1"));
    body.append("topic.creation.default.replication.factor", new BsonString("1"));
    body.append("topic.creation.default.partitions", new BsonString("1"));
    body.append("name", new BsonString(name));
    return body.toJson();
  }

  private static void awaitState(ConnectServer worker, String path, String state) {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(50))
        .untilAsserted(() ->
            assertThat(worker.request("GET", path + "/status", "").body())
                .contains("\"connector\":{\"state\":\"" + state + "\"", "\"tasks\":[]"));
  }

  private static void request(ConnectServer worker, String method, String path, String json) {
    ConnectServer.Answer answer = worker.request(method, path, json);
    assertThat(answer.status()).as("%s %s: %s", method, path, answer.body()).isLessThan(300);
  }

  private static void install(Path from, Path to, String connector) {
    try (Stream<Path> files = Files.walk(from)) {
      Files.createDirectories(to);
      for (Path jar : files.filter(file -> file.toString().endsWith(".jar")).toList()) {
        Files.createSymbolicLink(to.resolve(jar.getFileName()), jar.toAbsolutePath());
      }
      // A worker that is to find it elsewhere looks into every class, which takes long.
      try (JarOutputStream names =
          new JarOutputStream(Files.newOutputStream(to.resolve("names.jar")))) {
        names.putNextEntry(new JarEntry("META-INF/services/" + SourceConnector.class.getName()));
        names.write(connector.getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The numbers in the keys of a topic, in its order. */
  private static final class Keys implements AutoCloseable {
    final List<Integer> found = new ArrayList<>();
    private final KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                Lab.kafka().address(),
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest"),
            new StringDeserializer(),
            new StringDeserializer());

    Keys(String topic) {
      consumer.assign(List.of(new TopicPartition(topic, 0)));
    }

    void await(int count) {
      Awaitility.await()
          .pollInterval(Duration.ofMillis(10))
          .untilAsserted(() -> {
            poll();
            assertThat(found).hasSizeGreaterThanOrEqualTo(count);
          });
    }

    void readToTheEnd() {
      TopicPartition all = consumer.assignment().iterator().next();
      long end = consumer.endOffsets(List.of(all)).get(all);
      while (consumer.position(all) < end) {
        poll();
      }
    }

    private void poll() {
      consumer
          .poll(Duration.ofMillis(200))
          .forEach(record -> found.add(Integer.valueOf(record.key().replaceAll("\\D", ""))));
    }

    @Override
    public void close() {
      consumer.close();
    }
  }
}
