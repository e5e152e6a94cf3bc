package dev.millrace.streaming;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.CreateCollectionOptions;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.harness.Relay;
import dev.millrace.harness.RelayFixture;
import dev.millrace.lab.Lab;
import dev.millrace.lab.NatsClients;
import dev.millrace.model.Position;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Patience;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Millrace replaces mongodb-nats-connector, with the variables and streams that its users have. */
@GuardsData
class ConnectorSetUpsTest extends RelayFixture {
  private final String otherDatabase = database + "_staff";
  private Connection connection;

  @BeforeEach
  void connect() throws Exception {
    connection = keep(NatsClients.connect(nats().url()));
  }

  private void addStream(String name, String... subjects) throws Exception {
    connection
        .jetStreamManagement()
        .addStream(StreamConfiguration.builder().name(name).subjects(subjects).build());
  }

  /** Returns the subjects of the stream's messages, without the prefix. */
  private List<String> messages(String name) throws Exception {
    JetStreamManagement streams = connection.jetStreamManagement();
    List<String> subjects = new ArrayList<>();
    for (long n = 1; n <= streams.getStreamInfo(name).getStreamState().getLastSequence(); n++) {
      subjects.add(streams.getMessage(name, n).getSubject().replace(stream + ".", ""));
    }
    return subjects;
  }

  private void awaitMessages(String... expected) {
    Awaitility.await().untilAsserted(() -> assertThat(messages(stream)).containsExactly(expected));
  }

  /**
   * @param settings each as {@code NAME=value}
   */
  private Map<String, String> variablesWith(String... settings) {
    Map<String, String> variables = variables();
    variables.put("MONGO_WATCH_COLLECTIONS", "users");
    Stream.of(settings).map(it -> it.split("=", 2)).forEach(it -> variables.put(it[0], it[1]));
    return variables;
  }

  private Relay instance(String... settings) {
    return relay(Lab.freshName("relay"), variablesWith(settings)).inThisJvm();
  }

  private Relay running(String... settings) {
    Relay relay = instance(settings);
    relay.run();
    return relay;
  }

  private String ofOtherDatabase() {
    return "MONGO_URI=" + mongo().uri(otherDatabase);
  }

  private MongoCollection<BsonDocument> otherUsers() {
    return mongo().client().getDatabase(otherDatabase).getCollection("users", BsonDocument.class);
  }

  /** Inserts a document and publishes its event as the connector does. Returns the resume token. */
  private String insertWithConnector(
      MongoCollection<BsonDocument> collection, int id, UnaryOperator<String> editBody)
      throws Exception {
    try (var changes = collection.watch().withDocumentClass(BsonDocument.class).cursor()) {
      collection.insertOne(new BsonDocument("_id", new BsonInt32(id)));
      BsonDocument event = changes.next();
      String token = event.getDocument("_id").getString("_data").getValue();
      connection
          .jetStream()
          .publish(
              "%s.%s.insert.%d"
                  .formatted(stream, collection.getNamespace().getCollectionName(), id),
              new Headers().put("Nats-Msg-Id", token),
              editBody.apply(event.toJson()).getBytes(StandardCharsets.UTF_8));
      return token;
    }
  }

  private void storeToken(String token) {
    collection(TOKENS).insertOne(new BsonDocument("value", new BsonString(token)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"database", "deployment", "operation"})
  void ignoresThePositionOfAnotherConnector(String difference) throws Exception {
    addStream(stream, stream + ".*.*.*");
    storeToken(insertWithConnector(collection("users"), 1, it -> it));
    insert("users", 2, 2);
    switch (difference) {
      case "database" -> insertWithConnector(otherUsers(), 9, it -> it);
      case "deployment" ->
          insertWithConnector(otherUsers(), 9, it -> it.replace(otherDatabase, database));
      default -> insertWithConnector(collection("users"), 9, it -> it.replace("insert", "update"));
    }

    running("MONGO_WATCH_OPERATIONS=insert");

    Awaitility.await()
        .untilAsserted(() ->
            assertThat(messages(stream))
                .startsWith("users.insert.1", "users.insert.9", "users.insert.2"));
  }

  @Test
  void resumesAfterAMessageWhoseTokenTheConnectorHasNotStored() throws Exception {
    addStream(stream, stream + ".*.*.*");
    storeToken(insertWithConnector(collection("users"), 1, it -> it));
    String unstored = insertWithConnector(collection("users"), 2, it -> it);
    insertWithConnector(otherUsers(), 9, it -> it);

    assertThat(running().said())
        .contains("starting from position " + Position.of(unstored).withoutDocumentKey());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "database",
        "collection",
        "collection and store",
        "more collections and store",
        "operation and store"
      })
  void refusesASecondPipelineAndLeavesTheFirstAlone(String difference) {
    Relay first = running();
    insert("users", 1, 1);
    insert("movies", 1, 1);
    otherUsers().insertOne(new BsonDocument());
    awaitMessages("users.insert.1");
    String[] settings = {
      switch (difference) {
        case "database" -> ofOtherDatabase();
        case "more collections and store" -> "MONGO_WATCH_COLLECTIONS=users,movies";
        case "operation and store" -> "MONGO_WATCH_OPERATIONS=update";
        default -> "MONGO_WATCH_COLLECTIONS=movies";
      },
      "MONGO_RESUME_TOKENS_COLLECTION=" + (difference.endsWith("store") ? "own" : TOKENS)
    };

    Relay second = instance(settings);
    second.start();

    assertThat(second.awaitStopped()).contains("MR-POSITION-SHARED", database + ".users");
    assertThat(millrace(variablesWith(settings), "check").out()).contains("MR-POSITION-SHARED");
    insert("users", 2, 2);
    awaitMessages("users.insert.1", "users.insert.2");
    assertThat(first.restarts()).isZero();
  }

  @Test
  void aPipelineWithAnotherStoreContinuesAStoppedOneOnlyIfItHasAllItsCollections() {
    Relay first = running();
    insert("users", 1, 1);
    awaitMessages("users.insert.1");
    String[] second = {
      "MONGO_WATCH_COLLECTIONS=users,logs", "MONGO_RESUME_TOKENS_COLLECTION=second"
    };
    assertRefused(second);
    first.stop();
    insert("users", 2, 2);

    assertRefused(second);
    assertRefused(
        "MONGO_WATCH_COLLECTIONS=users,logs",
        "MONGO_WATCH_OPERATIONS=insert",
        "MONGO_RESUME_TOKENS_COLLECTION=inserts");
    assertRefused("MONGO_WATCH_COLLECTIONS=movies", "MONGO_RESUME_TOKENS_COLLECTION=other");

    running("MONGO_WATCH_COLLECTIONS=users,movies", "MONGO_RESUME_TOKENS_COLLECTION=own");
    insert("movies", 1, 1);
    awaitMessages("users.insert.1", "users.insert.2", "movies.insert.1");
  }

  private void assertRefused(String... settings) {
    Relay relay = instance(settings);
    relay.start();
    assertThat(relay.awaitStopped()).contains("MR-POSITION-SHARED");
  }

  @Test
  void refusesASecondPipelineBeforeTheFirstHasPublished() {
    running();
    Awaitility.await()
        .until(() ->
            collection(TOKENS).countDocuments(Filters.regex("checkpoint.mark", "stream")) > 0);
    otherUsers().insertOne(new BsonDocument());

    // On a busy machine, the first pipeline may answer too late for one attempt.
    Awaitility.await()
        .untilAsserted(() ->
            assertThat(millrace(variablesWith(ofOtherDatabase()), "check").out())
                .contains("MR-POSITION-SHARED"));
  }

  @Test
  void aRefusedPipelineKeepsItsPositionIfItFollowsTheAdvice() throws Exception {
    Relay late = running(ofOtherDatabase());
    late.stop();
    otherUsers().insertOne(new BsonDocument("_id", new BsonInt32(9)));
    running();
    insert("users", 1, 1);
    awaitMessages("users.insert.1");

    late.start();
    String token = late.awaitStopped().replaceAll("(?s).*position set --token (\\w+).*", "$1");
    String[] settings = {ofOtherDatabase(), "NATS_STREAM_NAME=" + stream + "_own"};
    assertThat(millrace(variablesWith(settings), "position", "set", "--token", token).code())
        .isZero();
    running(settings).awaitEvents(1);

    assertThat(messages(stream + "_own")).containsExactly(stream + "_own.users.insert.9");
  }

  @Test
  void takesItsOwnTokenFromACollectionThatTwoConnectorsShare() throws Exception {
    addStream(stream, stream + ".*.*.*");
    storeToken(insertWithConnector(collection("users"), 1, it -> it));
    insert("users", 2, 2);
    storeToken(insertWithConnector(collection("movies"), 9, it -> it));

    running("NATS_STREAM_NAME=" + stream + "_own").awaitEvents(1);

    assertThat(messages(stream + "_own")).containsExactly(stream + "_own.users.insert.2");
  }

  @Test
  void aPipelineKeepsItsStreamWithOtherCollectionsAndWithoutItsStore() {
    Relay first = running();
    insert("users", 1, 1);
    awaitMessages("users.insert.1");
    first.stop();

    // A kill would have left its owner in the store.
    collection(TOKENS)
        .updateMany(
            Filters.exists("checkpoint"),
            Updates.set("owner", BsonDocument.parse("{instance: 'killed', address: ''}")));
    running("MONGO_WATCH_COLLECTIONS=movies").stop();
    assertThat(
            millrace(variablesWith("MONGO_WATCH_COLLECTIONS=movies"), "position", "set", "--now")
                .code())
        .isZero();
    insert("movies", 2, 2);
    Relay edited = running("MONGO_WATCH_COLLECTIONS=movies");
    awaitMessages("users.insert.1", "movies.insert.2");
    edited.stop();

    collection(TOKENS).drop();
    insert("movies", 3, 3);
    running("MONGO_WATCH_COLLECTIONS=movies");
    awaitMessages("users.insert.1", "movies.insert.2", "movies.insert.3");
  }

  @Test
  void overwriteGivesTheStreamToAnotherPipeline() {
    Relay first = running();
    insert("users", 1, 1);
    awaitMessages("users.insert.1");
    first.stop();

    Relay heir = relay("heir", variablesWith(ofOtherDatabase()), "--overwrite");
    heir.run();
    heir.kill();
    otherUsers().insertOne(new BsonDocument("_id", new BsonInt32(9)));
    running(ofOtherDatabase());

    awaitMessages("users.insert.1", "users.insert.9");
    first.start();
    assertThat(first.awaitStopped()).contains("MR-POSITION-SHARED", otherDatabase);
  }

  @Test
  void theRecipeOfTheManualGivesConsumersOneStream() throws Exception {
    addStream(stream, stream + ".*.*.*");
    storeToken(insertWithConnector(collection("users"), 1, it -> it));
    insert("users", 2, 3);
    String manual = Files.readString(Path.of("../targets/nats/README.md"));
    String recipe =
        manual.substring(manual.indexOf("## Several pipelines")).split("```(json)?", -1)[1];
    BsonDocument config =
        BsonDocument.parse(
            connection.jetStreamManagement().getStreamInfo(stream).getConfiguration().toJson());
    config.putAll(BsonDocument.parse(recipe.replace("\"cs", '"' + stream)));

    running("NATS_STREAM_NAME=" + stream + "_shop");
    running("NATS_STREAM_NAME=" + stream + "_staff", ofOtherDatabase());
    connection.request(
        "$JS.API.STREAM.UPDATE." + stream,
        config.toJson().getBytes(StandardCharsets.UTF_8),
        Patience.LIMIT);

    awaitMessages("users.insert.1", "users.insert.2", "users.insert.3");
    otherUsers().insertOne(new BsonDocument("_id", new BsonInt32(9)));
    awaitMessages("users.insert.1", "users.insert.2", "users.insert.3", "users.insert.9");
  }

  @ParameterizedTest
  @CsvSource({"'', *.*.*", "'', users.>", ".eu, *.*.*"})
  void findsTheStreamByItsSubjectsAndLeavesThemAlone(String tokens, String rest) throws Exception {
    String subject = stream + tokens + "." + rest;
    addStream(stream + "_EVENTS", subject);

    Relay relay = running("NATS_STREAM_NAME=" + stream + tokens);
    insert("users", 1, 3);
    relay.awaitEvents(3);

    assertThat(messages(stream + "_EVENTS")).hasSize(3);
    assertThat(
            connection
                .jetStreamManagement()
                .getStreamInfo(stream + "_EVENTS")
                .getConfiguration()
                .getSubjects())
        .containsExactly(subject);
  }

  @ParameterizedTest
  @ValueSource(strings = {"*.*.*", "users.*.*", "users.>"})
  void addsTheSubjectsOfSnapshotsBesideThoseOfTheConnector(String subject) throws Exception {
    addStream(stream, stream + "." + subject);
    insert("users", 1, 1);

    running("MONGO_SNAPSHOT=true", "MONGO_COMMIT_POINTS=true", "NATS_ON_MISFIT=dead_letter");

    Awaitility.await().untilAsserted(() -> assertThat(messages(stream)).contains("$commit"));
    assertThat(messages(stream)).filteredOn(it -> it.contains(".")).containsExactly("users.read.1");
  }

  @Test
  void natsAcceptsTheAdviceForAStreamThatLacksACollection() throws Exception {
    addStream(stream, stream + ".movies.*.*", "audit." + stream);
    Relay refused = instance();
    refused.start();
    String advised = refused.awaitStopped().replaceAll("(?s).*--subjects '(.*?)'.*", "$1");
    refused.stop();

    connection
        .jetStreamManagement()
        .updateStream(
            StreamConfiguration.builder().name(stream).subjects(advised.split(",", -1)).build());
    running();
    insert("users", 1, 1);

    assertThat(advised).contains("audit.");
    awaitMessages("users.insert.1");
  }

  @Test
  void checkAcceptsACappedCollectionOfTokens() {
    mongo()
        .client()
        .getDatabase(database)
        .createCollection(TOKENS, new CreateCollectionOptions().capped(true).sizeInBytes(1 << 20));

    insert("users", 1, 1);

    Said checked = millrace(variablesWith(), "check");

    assertThat(checked.code()).as(checked.out()).isZero();
  }
}
