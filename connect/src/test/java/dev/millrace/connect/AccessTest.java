package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import com.mongodb.client.MongoChangeStreamCursor;
import com.mongodb.client.MongoCollection;
import dev.millrace.connect.debezium.DebeziumSourceConnector;
import dev.millrace.connect.mongokafka.MongoKafkaSourceConnector;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.errors.ConnectException;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A connector needs no access beyond its database, and shows no password or private value. */
@NeedsServers
@SystemTest
class AccessTest {
  private static final String SECRET = "qzxw";
  private static MongoServers mongo;

  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeAll
  static void start() {
    mongo = MongoServers.builder().auth().start();
    mongo.runOnPrimary(
        new Document("createUser", "joe")
            .append("pwd", SECRET + "/@")
            .append("roles", List.of(new Document("role", "read").append("db", "shop"))));
  }

  @AfterAll
  static void stop() {
    if (mongo != null) {
      mongo.close();
    }
  }

  @BeforeEach
  void readTheLog() {
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    root.addAppender(log);
  }

  @AfterEach
  void theLogHasNoSecret() {
    root.detachAppender(log);
    assertThat(log.list)
        .map(it -> it.getFormattedMessage() + ThrowableProxyUtil.asString(it.getThrowableProxy()))
        .noneMatch(line -> line.contains(SECRET));
  }

  private static Map<String, String> debezium(String more) {
    return WorkerSteps.settings(
        """
        mongodb.connection.string=mongodb://127.0.0.1:%d mongodb.user=joe mongodb.password=%s/@
        topic.prefix=a capture.scope=database capture.target=shop field.exclude.list=shop.*.card %s
        """
            .formatted(mongo.port(0), SECRET, more));
  }

  private static void insert(String collection, String id) {
    mongo
        .client()
        .getDatabase("shop")
        .getCollection(collection)
        .insertOne(new Document("_id", id).append("card", SECRET));
  }

  @Test
  void aUserOfOneDatabaseCanCaptureIt() {
    insert("orders", "existing");
    insert("logs", "excluded");
    Map<String, String> config = debezium("collection.exclude.list=.*logs");
    assertThat(new DebeziumSourceConnector().validate(config).configValues())
        .flatMap(ConfigValue::errorMessages)
        .isEmpty();
    try (SimulatedWorker worker = new SimulatedWorker()) {
      worker.start(new DebeziumSourceConnector(), config);
      worker.pollUntil(() -> worker.records().toString().contains("existing"));
      worker.stopTasks();
      insert("logs", "excluded too");
      insert("orders", "while stopped");
      worker.start(new DebeziumSourceConnector(), config);
      worker.pollUntil(() -> worker.records().toString().contains("while stopped"));
      assertThat(worker.records().toString()).doesNotContain("excluded", SECRET);
    }
  }

  /** Only warnings concern the other database: one at a takeover, one for lists of 1.2. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDatabaseThatIsNotFollowedNeedsNoRole(boolean isTakeover) {
    String name = Lab.freshName("few");
    mongo.runOnPrimary(
        Document.parse(
            """
            {createRole: 'NAME', roles: [{role: 'read', db: 'NAME_'}], privileges: [
              {resource: {cluster: true}, actions: ['listDatabases']},
              {resource: {db: '', collection: ''}, actions: ['find', 'changeStream']}]}
            """
                .replace("NAME", name)));
    mongo.runOnPrimary(
        Document.parse("{createUser: '%1$s', pwd: 'p', roles: ['%1$s']}".formatted(name)));
    mongo.client().getDatabase(name + "__").createCollection("unlistable");
    MongoCollection<Document> items = mongo.client().getDatabase(name + "_").getCollection("items");
    String inOtherCase = isTakeover ? "" : "," + name.toUpperCase(Locale.ROOT) + "__";
    Map<String, String> config =
        WorkerSteps.settings(
            "mongodb.connection.string=%s topic.prefix=a database.include.list=%s_%s"
                .formatted(mongo.uri(name, "p", ""), name, inOtherCase));
    try (SimulatedWorker worker = new SimulatedWorker()) {
      if (isTakeover) {
        try (MongoChangeStreamCursor<?> stream = items.watch().cursor()) {
          stream.tryNext();
          String token = stream.getResumeToken().getString("_data").getValue();
          worker.offsets().put(Map.of("server_id", "a"), Map.of("resume_token", token));
        }
      } else {
        worker.startAsRelease12(new DebeziumSourceConnector(), config);
        worker.pollUntil(() -> !worker.offsets().isEmpty());
        worker.stopTasks();
      }
      items.insertOne(new Document("_id", "while stopped"));

      worker.start(new DebeziumSourceConnector(), config);

      worker.pollUntil(() -> worker.records().toString().contains("while stopped"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "snapshot.mode=no_data cursor.pipeline=[{$match:{$expr:{$toInt:'$fullDocument.card'}}}]",
        "snapshot.collection.filter.overrides=shop.cards snapshot.collection.filter.overrides.shop.cards={$expr:{$toInt:'$card'}}"
      })
  void anExpressionThatFailsDoesNotShowTheValue(String settings) {
    insert("cards", Lab.freshName("card"));
    try (SimulatedWorker worker = new SimulatedWorker()) {
      worker.start(new DebeziumSourceConnector(), debezium(settings));
      worker.pollUntil(() -> !worker.offsets().isEmpty());
      insert("cards", Lab.freshName("card"));
      await()
          .pollInSameThread()
          .until(() -> {
            try {
              worker.poll();
            } catch (ConnectException stopped) {
              root.error("the status of the task", stopped);
            }
            return log.list.toString().matches("(?s).*(omits MongoDB's message|" + SECRET + ").*");
          });
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mongodb://joe:S/S@H",
        "mongodb://joe:S@S@H",
        "mongodb://joe:S?S@H",
        "mongodb://joe:S%S@H",
        "mongodb+srv://joe:S%S@H",
        "mongodb+srv://joe:S:S@H",
        "mongo://joe:S@H",
        "mongodb://joe:S@H"
      })
  void aValidationShowsNoPartOfAWrongAddress(String form) {
    String uri = form.replace("S", SECRET).replace("H", "127.0.0.1:" + mongo.port(0));
    assertRefused(new MillraceSourceConnector(), Map.of("uri", uri));
    assertRefused(new MongoKafkaSourceConnector(), Map.of("connection.uri", uri));
    assertRefused(
        new MongoKafkaSourceConnector(),
        Map.of("connection.uri", uri, "offset.partition.name", "a"));
    assertRefused(new DebeziumSourceConnector(), debezium("mongodb.connection.string=" + uri));
  }

  @ParameterizedTest
  @ValueSource(strings = {"connection.ssl.keystorePassword", "connection.ssl.truststorePassword"})
  void aValidationDoesNotShowThePasswordOfAStore(String key) {
    assertRefused(
        new MongoKafkaSourceConnector(), Map.of("connection.uri", mongo.uri(), key, SECRET));
  }

  private static void assertRefused(MillraceSourceConnector connector, Map<String, String> config) {
    List<ConfigValue> values = connector.validate(config).configValues();
    assertThat(values).flatMap(ConfigValue::errorMessages).isNotEmpty();
    assertThat(values.toString()).doesNotContain(SECRET.substring(0, 2));
  }
}
