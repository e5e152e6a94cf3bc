package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoCommandException;
import com.mongodb.ServerAddress;
import com.mongodb.client.MongoCollection;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.mongo.MongoCheckpointStore;
import dev.millrace.checkpoint.mongo.WritingSession;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.Finding.Level;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.PreImage;
import dev.millrace.source.Source;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.NameFilter;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that refuses commands with the code of an Atlas Free or Flex cluster. */
@NeedsServers
@SystemTest
class AtlasLimitsTest {
  private static MongoServers servers;

  private Reading r;

  @BeforeEach
  void read() {
    r = new Reading(servers, "shop");
  }

  @BeforeAll
  static void start() {
    servers = MongoServers.builder().start();
    servers.client().getDatabase("shop").getCollection("orders").insertOne(new Document("_id", 1));
  }

  @AfterEach
  void allow() {
    servers.failPointOff("failCommand");
  }

  @AfterAll
  static void stop() {
    servers.close();
  }

  private static void refuse(BsonValue mode, String namespace, String... commands) {
    BsonDocument data =
        doc("{errorCode: 8000, appName: 'millrace'}")
            .append(
                "failCommands",
                new BsonArray(Arrays.stream(commands).map(BsonString::new).toList()));
    if (!namespace.isEmpty()) {
      data.append("namespace", new BsonString(namespace));
    }
    servers.failPoint("failCommand", mode, data);
  }

  private static void refuse(String... commands) {
    refuse(new BsonString("alwaysOn"), "", commands);
  }

  private List<Finding> check() {
    return new Preflight(r.options(), Optional.of(r.named("cs_resume_tokens"))).run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"replSetGetConfig", "connectionStatus", "listDatabases", "find"})
  void checkNamesTheTierAndNeedsNoCommandThatItRefuses(String command) {
    refuse("replSetGetConfig", command);
    List<Finding> findings = check();
    assertThat(findings).extracting(Finding::level).doesNotContain(Level.FAULT);
    assertThat(findings)
        .filteredOn(finding -> finding.code().equals("MR-SOURCE-ATLAS-SHARED"))
        .singleElement()
        .satisfies(finding -> assertThat(finding.message()).contains("Free or Flex", "M10"));
    assertThat(findings.toString()).doesNotContain("may not read");
  }

  @Test
  void checkSaysWhatToDoIfTheChangeStreamIsRefused() {
    refuse("replSetGetConfig", "aggregate");
    assertThat(check())
        .filteredOn(finding -> finding.level() == Level.FAULT)
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.code()).isEqualTo("MR-SOURCE-ATLAS-REFUSED");
          assertThat(finding.message()).contains("opening the change stream", "M10");
        });
  }

  @Test
  void readsTheTimeOfADeploymentWhoseAdminDatabaseCannotBeRead() {
    r.deployment();
    refuse(new BsonString("alwaysOn"), "admin.millrace_now", "find");
    try (CopySource source = r.copying()) {
      assertThat(source.list(source.now()).collections()).containsKey(r.named("orders"));
    }
  }

  @Test
  void requiresNoImagesOfTheInternalDatabases() {
    r.deployment().before(PreImage.REQUIRED);
    MongoCollection<Document> beats =
        servers.client().getDatabase("__mdb_internal_atlas").getCollection("beats");
    try (Source source = r.now()) {
      beats.insertOne(new Document("_id", 1));
      beats.deleteOne(new Document("_id", 1));
      r.in("orders").insertOne(doc("{_id: 2}"));
      assertThat(Reading.take(source, 1).stream().map(Reading::brief))
          .containsExactly("insert orders 2");
    }
  }

  @Test
  void checkDoesNotLookIntoTheInternalDatabases() {
    servers.client().getDatabase("__mdb_internal_search").createCollection("catalog");
    r.deployment().before(PreImage.WHEN_AVAILABLE);
    refuse(new BsonString("alwaysOn"), "__mdb_internal_search", "listCollections");
    assertThat(check()).extracting(Finding::level).doesNotContain(Level.FAULT);
  }

  @Test
  void aSortThatExceedsTheMemoryIsNotRetried() {
    MongoCommandException tooLarge =
        new MongoCommandException(
            doc("{ok: 0, code: 292, errmsg: 'Sort exceeded'}"), new ServerAddress());
    assertThat(MongoFailures.of(tooLarge, "scanning").failure())
        .isInstanceOfSatisfying(
            Failure.Fatal.class, it -> assertThat(it.message()).contains("Create an index"));
  }

  @Test
  void filtersDatabasesByStringsAndRegularExpressionsAlone() {
    BsonDocument match =
        NameFilter.of(
            new Scope(null, List.of("shop.orders", "crm_*.*"), Set.of()),
            "mongodb+srv://cluster0.example.mongodb.net/");
    assertThat(match.toJson())
        .contains("\"ns.db\": \"shop\"", "\"ns.db\": {\"$regularExpression\"")
        .doesNotContain("\"ns.db\": {\"$in\"", "\"ns\":");
  }

  @Test
  void takesOverAPipelineWhoseSessionCannotBeEnded() {
    Namespace place = r.named("cs_resume_tokens");
    BsonBinary session = new BsonBinary(UUID.randomUUID());
    r.in(place.collection())
        .insertOne(doc("{_id: 'p', format: 1, term: 1}").append(WritingSession.FIELD, session));
    refuse("killSessions");
    try (MongoCheckpointStore store = new MongoCheckpointStore(servers.uri(), place, "p")) {
      assertThat(store.begin(new Owner("a", "")).term().number()).isEqualTo(2);
    }
  }
}
