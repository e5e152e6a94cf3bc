package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static dev.millrace.source.mongo.Reading.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.lab.MongoServers;
import dev.millrace.model.Change;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.source.Source;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Servers that refuse to look up the documents of updates, or fail while they do. */
@NeedsServers
@GuardsData
class LookupFailuresTest {
  private static MongoServers servers;

  private Reading r;

  @BeforeAll
  static void start() {
    servers = MongoServers.builder().start();
  }

  @AfterAll
  static void stop() {
    servers.close();
  }

  @BeforeEach
  void insert() {
    r = new Reading(servers, "shop");
    r.in("a").insertOne(doc("{_id: 1}"));
  }

  @AfterEach
  void allow() {
    servers.failPointOff("failCommand");
    r.db().drop();
  }

  private static void failFind(String how) {
    BsonDocument data = doc("{failCommands: ['find'], appName: 'millrace'}");
    data.putAll(doc(how));
    servers.failPoint("failCommand", new BsonString("alwaysOn"), data);
  }

  @Test
  void theServerAddsTheDocumentsIfTheUserMayNotFindThem() {
    failFind("{errorCode: 13}");
    try (Source source = r.now()) {
      r.in("a").updateOne(doc("{_id: 1}"), doc("{$set: {n: 1}}"));
      Change.Upsert update = (Change.Upsert) take(source, 1).getFirst();
      assertThat(update.document().toDocument()).isEqualTo(doc("{_id: 1, n: 1}"));
    }
  }

  @Test
  void aLostConnectionIsTransient() {
    try (Source source = r.now()) {
      r.in("a").updateOne(doc("{_id: 1}"), doc("{$set: {n: 1}}"));
      failFind("{closeConnection: true}");
      assertTransient(source);
    }
  }

  @Test
  void anElectionIsTransient() {
    try (Source source = r.now()) {
      r.in("a").updateOne(doc("{_id: 1}"), doc("{$set: {n: 1}}"));
      failFind("{errorCode: 189}");
      assertTransient(source);
    }
  }

  private static void assertTransient(Source source) {
    assertThatThrownBy(() -> take(source, 1))
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.Transient.class));
  }
}
