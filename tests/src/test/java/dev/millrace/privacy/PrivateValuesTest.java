package dev.millrace.privacy;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.harness.Relay;
import dev.millrace.harness.RelayFixture;
import dev.millrace.lab.Lab;
import dev.millrace.lab.NatsClients;
import dev.millrace.lab.Ports;
import dev.millrace.testing.GuardsData;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Looks for one word in everything that a process writes anywhere: first without private fields,
 * when it is everywhere, then with them.
 */
@GuardsData
class PrivateValuesTest extends RelayFixture {
  private static final String CANARY = "canary";
  private static final String PRIVATE =
      """
      private:
              mask: [email, address, notes.*]
              hash: [customer, items.buyer]
              exclude: [card.number, items.secret]
              hash_key: "${HASH_KEY}"
              collections: {orders: {mask: [comment]}}
      """
          .strip();

  private static final List<String> DOCUMENTS = List.of("tables", "file", "copy", "stream", "out");
  private static final List<String> DELTAS = List.of("delta_copy", "delta_stream");

  private final int port = Ports.free();

  private String kept() {
    return database + "_kept";
  }

  private String deltas() {
    return database + "_deltas";
  }

  private String own() {
    return database + "_own";
  }

  private static BsonDocument user(int id, String value) {
    return BsonDocument.parse(
        """
        {_id: %d, v: '%s', email: 'canary@x', address: {city: 'canary', 'of canary': [1]}, notes: ['canary', 'canary'],
         customer: 'canary', card: {number: 'canary', type: 'v'},
         items: [{buyer: 'canary', secret: ['canary'], n: 1}, {buyer: {name: 'canary'}, n: 2}]}
        """
            .formatted(id, value));
  }

  private Path configure(boolean isPrivate, List<String> pipelines) throws IOException {
    Map<String, String> sinks =
        Map.of(
            "tables",
                "{type: postgres, url: '%s', schema: %s}".formatted(Lab.postgres().uri(), database),
            "file", "{type: sqlite, file: '%s'}".formatted(table()),
            "filtered", "{type: sqlite, file: '%s'}".formatted(folder.resolve("filtered.db")),
            "copy", intoMongo(kept()),
            "stream", "{type: nats, url: '%s', stream: %s}".formatted(nats().url(), stream),
            "out", "{type: stdout}",
            "delta_copy", intoMongo(deltas()),
            "delta_stream",
                "{type: nats, url: '%s', stream: %s}".formatted(nats().url(), stream + "_deltas"));
    StringBuilder text =
        new StringBuilder(
            "http: {port: %d, token: t}\nlog: {level: trace}\npipelines:\n".formatted(port));
    for (String name : pipelines) {
      text.append(
          """
            - name: %s
              sink: %s
              snapshot: %s
              source:
                uri: "%s"
                pre_images: when_available
                full_document: %s
                %s
                %s
          """
              .formatted(
                  name,
                  sinks.get(name),
                  DELTAS.contains(name) ? "never" : "initial",
                  mongo().uri(database),
                  DELTAS.contains(name) ? "delta" : "lookup",
                  name.equals("filtered") ? "filter: {$expr: {$eq: [$email, canary@x]}}" : "",
                  isPrivate ? PRIVATE : ""));
    }
    return Files.writeString(folder.resolve("private.yaml"), text);
  }

  private String intoMongo(String to) {
    return "{type: mongodb, uri: '%s', namespaces: {%s: %s}, database: %s}"
        .formatted(mongo().uri(), database, to, own());
  }

  private Relay run(Path file) {
    Map<String, String> environment = Map.of("HASH_KEY", "a canary of the tests");
    Relay relay = keep(new Relay(folder, "r", environment, "run", file.toString()));
    relay.run();
    return relay;
  }

  private void awaitAll(Relay relay) {
    settle(relay);
    relay.until(
        "copied",
        true,
        () ->
            relay.pipelines().stream()
                .map(pipeline -> pipeline.path("copy"))
                .allMatch(copy ->
                    !copy.path("active").asBoolean()
                        || copy.path("commit").path("consistent").asBoolean()));
  }

  @Test
  void reachNoOutput() throws Exception {
    mongo()
        .client()
        .getDatabase(database)
        .runCommand(
            BsonDocument.parse("{create: 'users', changeStreamPreAndPostImages: {enabled: true}}"));
    MongoCollection<BsonDocument> users = collection("users");
    MongoCollection<BsonDocument> orders = collection("orders");
    users.insertMany(List.of(user(1, "good"), user(2, "good"), user(3, "good")));
    orders.insertOne(
        BsonDocument.parse("{_id: 1, v: 'good', customer: 'canary', comment: 'canary'}"));
    Connection nats = NatsClients.connect(nats().url());
    try {
      JetStreamManagement streams = nats.jetStreamManagement();
      streams.addStream(
          StreamConfiguration.builder()
              .name(stream)
              .subjects(stream + ".>")
              .maximumMessageSize(8_000)
              .build());
      try (Relay relay = run(configure(false, DOCUMENTS))) {
        awaitAll(relay);
        reject();
        users.insertOne(user(4, "bad"));
        users.updateOne(Filters.eq(1), Updates.set("card.number", "canary 2"));
        settle(relay);
        Map<String, String> outputs = outputs(relay, streams, 1);
        assertThat(outputs.keySet())
            .contains("dead_letters of copy", "millrace_dead_letters of tables");
        assertThat(outputs)
            .allSatisfy((name, text) -> {
              if (name.matches(
                  "(users|orders|(millrace_)?dead_letters) of (tables|file|copy)|stream|stdout")) {
                assertThat(text).as(name).containsIgnoringCase(CANARY);
              }
            });
        relay.terminate();
      }

      long before = streams.getStreamInfo(stream).getStreamState().getLastSequence();
      List<String> all = new ArrayList<>(DOCUMENTS);
      all.addAll(DELTAS);
      all.add("filtered");
      Path file = configure(true, all);
      try (Relay relay = run(file)) {
        awaitAll(relay);
        users.insertMany(List.of(user(5, "good"), user(6, "bad"), user(7, "good")));
        users.insertOne(user(8, "x".repeat(9_000)));
        users.updateOne(
            Filters.eq(5),
            Updates.combine(
                Updates.set("address.city", "canary 3"),
                Updates.set("items.0.secret", "canary 3"),
                Updates.set("items.1.buyer.name", "canary 3"),
                Updates.set("notes.1", "canary 3"),
                Updates.set("n", 1)));
        users.updateOne(Filters.eq(5), List.of(Updates.set("notes", List.of("canary"))));
        users.updateOne(Filters.eq(7), Updates.set("email", "canary@y"));
        users.replaceOne(Filters.eq(2), user(2, "better"));
        users.deleteOne(Filters.eq(3));
        settle(relay);

        Map<String, String> outputs = outputs(relay, streams, before + 1);
        assertThat(outputs.keySet())
            .contains(
                "users of tables",
                "users of file",
                "users of copy",
                "users of deltas",
                "stream",
                "stream of deltas",
                "stdout",
                "log",
                "/api/pipelines/tables/deadletters");
        assertThat(outputs)
            .allSatisfy((name, text) ->
                assertThat(text.toLowerCase(Locale.ROOT)).as(name).doesNotContain(CANARY));
        assertThat(outputs.get("millrace_dead_letters of tables")).contains("***", "\"_id\": 6");
        assertThat(outputs.get("stdout")).contains("fullDocumentBeforeChange", "***");

        assertThat(document(deltas(), 5)).isEqualTo(document(kept(), 5));
        assertThat(
                select(
                    Lab.postgres().url() + "&currentSchema=" + database,
                    "SELECT count(*) FROM users u JOIN orders o ON u.document ->> 'customer' = o.document ->> 'customer'"))
            .isNotEqualTo("0\n");
        assertThat(select("jdbc:sqlite:" + folder.resolve("filtered.db"), "SELECT id FROM users"))
            .contains("5\n")
            .doesNotContain("7\n");
        assertVerified(file);
      }
    } finally {
      nats.close();
      for (String name : List.of(kept(), deltas(), own())) {
        mongo().client().getDatabase(name).drop();
      }
    }
  }

  private void assertVerified(Path file) throws SQLException {
    Map<String, String> environment = Map.of("HASH_KEY", "a canary of the tests");
    for (String name : List.of("tables", "file", "copy")) {
      Said same = millrace(environment, "verify", name, "-f", file.toString());
      assertThat(same.code()).as(same.toString()).isZero();
      assertThat(same.toString()).doesNotContain(CANARY);
    }
    String url = "jdbc:sqlite:" + table() + "?busy_timeout=30000";
    execute(url, "UPDATE users SET document = '{}' WHERE id = '5'");
    Said mended = millrace(environment, "verify", "file", "--repair", "-f", file.toString());
    assertThat(mended.code()).as(mended.toString()).isZero();
    assertThat(select(url, "SELECT document FROM users WHERE id = '5'"))
        .contains("***")
        .doesNotContain(CANARY);
  }

  private BsonDocument document(String in, int id) {
    return mongo()
        .client()
        .getDatabase(in)
        .getCollection("users", BsonDocument.class)
        .find(Filters.eq(id))
        .first();
  }

  /** From now on tables and collections reject documents whose {@code v} is {@code bad}. */
  private void reject() throws SQLException {
    execute(
        Lab.postgres().url() + "&currentSchema=" + database,
        "ALTER TABLE users ADD CONSTRAINT narrow CHECK (document ->> 'v' <> 'bad')");
    execute(
        "jdbc:sqlite:" + table() + "?busy_timeout=30000",
        "CREATE TRIGGER narrow BEFORE INSERT ON users WHEN new.document ->> 'v' = 'bad' BEGIN SELECT RAISE(ABORT, 'too narrow'); END");
    mongo()
        .client()
        .getDatabase(kept())
        .runCommand(BsonDocument.parse("{collMod: 'users', validator: {v: {$ne: 'bad'}}}"));
  }

  private static void execute(String url, String sql) throws SQLException {
    try (var connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static String select(String url, String sql) throws SQLException {
    StringBuilder text = new StringBuilder();
    try (var connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      while (rows.next()) {
        for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
          text.append(i == 1 ? "" : " ").append(rows.getString(i));
        }
        text.append('\n');
      }
    }
    return text.toString();
  }

  /** Everything that the process wrote, each with the place's name. */
  private Map<String, String> outputs(Relay relay, JetStreamManagement streams, long from)
      throws Exception {
    Map<String, String> outputs = new LinkedHashMap<>();
    String postgres = Lab.postgres().url() + "&currentSchema=" + database;
    for (String table :
        select(
                postgres,
                "SELECT table_name FROM information_schema.tables WHERE table_schema = '%s'"
                    .formatted(database))
            .lines()
            .toList()) {
      outputs.put(table + " of tables", select(postgres, "SELECT * FROM \"" + table + "\""));
    }
    String sqlite = "jdbc:sqlite:" + table() + "?busy_timeout=30000";
    for (String table :
        select(sqlite, "SELECT name FROM sqlite_master WHERE type = 'table'").lines().toList()) {
      outputs.put(table + " of file", select(sqlite, "SELECT * FROM \"" + table + "\""));
    }
    read(kept(), "copy", outputs);
    read(own(), "copy", outputs);
    read(deltas(), "deltas", outputs);
    outputs.put("positions", collection(TOKENS).find().into(new ArrayList<>()).toString());
    outputs.put("stream", messages(streams, stream, from));
    if (streams.getStreamNames().contains(stream + "_deltas")) {
      outputs.put("stream of deltas", messages(streams, stream + "_deltas", 1));
    }
    outputs.put("stdout", relay.stdouts().getLast());
    outputs.put("log", relay.stderrs().getLast());
    List<String> paths = new ArrayList<>(List.of("", "api/instance", "api/cluster", "metrics"));
    paths.add("api/pipelines");
    for (JsonNode pipeline : relay.pipelines()) {
      paths.add("api/pipelines/%s/deadletters".formatted(pipeline.path("name").asString()));
    }
    try (HttpClient client = HttpClient.newHttpClient()) {
      for (String path : paths) {
        HttpRequest request =
            HttpRequest.newBuilder(URI.create(relay.page() + path))
                .header("Authorization", "Bearer " + relay.token())
                .build();
        outputs.put("/" + path, client.send(request, HttpResponse.BodyHandlers.ofString()).body());
      }
    }
    return outputs;
  }

  private void read(String name, String label, Map<String, String> outputs) {
    MongoDatabase target = mongo().client().getDatabase(name);
    for (String collection : target.listCollectionNames()) {
      outputs.put(
          collection + " of " + label,
          target
              .getCollection(collection, BsonDocument.class)
              .find()
              .into(new ArrayList<>())
              .toString());
    }
  }

  private static String messages(JetStreamManagement streams, String name, long from)
      throws Exception {
    StringBuilder text = new StringBuilder();
    long last = streams.getStreamInfo(name).getStreamState().getLastSequence();
    for (long at = from; at <= last; at++) {
      MessageInfo message = streams.getMessage(name, at);
      text.append(message.getSubject())
          .append(' ')
          .append(message.getHeaders())
          .append(' ')
          .append(
              message.getData() == null
                  ? ""
                  : new String(message.getData(), StandardCharsets.UTF_8))
          .append('\n');
    }
    return text.toString();
  }
}
