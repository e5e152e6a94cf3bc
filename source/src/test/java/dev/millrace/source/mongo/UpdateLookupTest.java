package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static dev.millrace.source.mongo.Reading.take;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Collation;
import com.mongodb.client.model.CollationStrength;
import com.mongodb.client.model.CreateCollectionOptions;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.RawValue;
import dev.millrace.source.PreImage;
import dev.millrace.source.Source;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.source.mongo.protocol.EventFields;
import dev.millrace.source.mongo.protocol.QueryExpression;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReplyOffsets;
import dev.millrace.source.mongo.protocol.StreamCommands;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Documents of updates are looked up together, and are what the server would look up. */
@NeedsServers
@GuardsData
class UpdateLookupTest {
  private final Reading r = new Reading(Lab.mongo(), Lab.freshName("lookup"));

  @AfterEach
  void drop() {
    r.db().drop();
  }

  /** The events as a stream with {@code updateLookup} has them. */
  private List<String> eventsOfTheServer(StreamCommands.From from, int count) {
    List<String> events = new ArrayList<>();
    try (MongoClient client = MongoClients.connect(r.servers.uri());
        ClientSession session = client.startSession()) {
      MongoDatabase database = client.getDatabase(r.database);
      StreamCommands commands =
          new StreamCommands(r.options(), false, new QueryExpression(false, false));
      long cursor = RawReply.run(database, session, commands.open(from, false)).cursorId;
      while (events.size() < count) {
        RawReply reply = RawReply.run(database, session, StreamCommands.getMore(cursor, 0, 1_000));
        for (ReplyOffsets at = new ReplyOffsets(reply); at.hasNext(); ) {
          events.add(hex(inUsualOrder(new EventFields(reply.bytes, at.next()).raw)));
        }
      }
    }
    return events;
  }

  /** 8.3 has the document of an update last. Millrace's messages are the same for all versions. */
  private static RawValue inUsualOrder(RawValue event) {
    BsonDocument fields = event.toDocument();
    BsonDocument ordered = new BsonDocument();
    fields.forEach((name, value) -> {
      if (name.equals("ns") && fields.containsKey("fullDocument")) {
        ordered.put("fullDocument", fields.get("fullDocument"));
      }
      ordered.put(name, value);
    });
    return RawValue.of(ordered);
  }

  private static String hex(RawValue value) {
    return HexFormat.of().formatHex(value.copy());
  }

  private void assertSameAsTheServer(Source source, int count) {
    List<String> ours =
        take(source, count).stream().map(change -> hex(change.event().raw())).toList();
    assertThat(ours)
        .isEqualTo(eventsOfTheServer(new StreamCommands.From.After(source.opened()), count));
  }

  @Test
  void makesTheSameEventsAsTheServerByteByByte() {
    r.before(PreImage.WHEN_AVAILABLE);
    r.db().runCommand(doc("{create: 'a', changeStreamPreAndPostImages: {enabled: true}}"));
    r.in("b").insertOne(doc("{_id: 'x'}"));
    try (Source source = r.now();
        ClientSession session = r.client().startSession()) {
      String[] ids = {
        "1",
        "{$numberLong: '2'}",
        "2.5",
        "{$numberDecimal: '7.10'}",
        "-0.0",
        "'text'",
        "null",
        "{a: 1, b: [1, 2]}",
        "{$oid: '0123456789abcdef01234567'}",
        "true",
        "{$minKey: 1}",
        "{$date: '2026-01-01T00:00:00Z'}"
      };
      for (String id : ids) {
        r.in("a").insertOne(doc("{_id: %s, n: 0}".formatted(id)));
      }
      for (int round = 0; round < 3; round++) {
        for (String id : ids) {
          r.in("a").updateOne(doc("{_id: {$eq: %s}}".formatted(id)), doc("{$inc: {n: 1}}"));
        }
        r.in("b").updateOne(doc("{}"), doc("{$inc: {n: 1}, $set: {m: [1, {x: 'y'}]}}"));
      }
      r.in("a").replaceOne(doc("{_id: 1}"), doc("{n: 'replaced'}"));
      session.withTransaction(() -> {
        r.in("a").updateOne(session, doc("{_id: 1}"), doc("{$set: {n: 'in'}}"));
        return r.in("b").updateOne(session, doc("{}"), doc("{$unset: {m: 1}}"));
      });
      assertSameAsTheServer(source, ids.length * 4 + 3 + 1 + 2);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"{n: 1, 'a.b': 1, z: 1}", "{_id: 1}", "{'a.b': 0, secret: 0}"})
  void takesTheSameOfADocumentAsTheServer(String projection) {
    r.subset("{}", projection).rules(new EventRules(doc("{}"), doc("{}"), true));
    r.in("a").insertOne(doc("{_id: 1, secret: 's', a: [{b: 1, c: 2}, {b: 2}, 7], n: 0, m: 1}"));
    r.in("a").insertOne(doc("{n: 0, _id: 2, a: {c: 1, b: {d: 1}}}"));
    r.in("a").insertOne(doc("{_id: 3}"));
    try (Source source = r.now()) {
      r.in("a").updateMany(doc("{}"), doc("{$inc: {n: 1}, $set: {secret: 't'}}"));
      r.in("a").deleteOne(doc("{_id: 3}"));
      assertSameAsTheServer(source, 4);
    }
  }

  @Test
  void looksUpManyDocumentsOnceEach() {
    List<BsonDocument> documents = new ArrayList<>();
    for (int i = 0; i < 2_500; i++) {
      documents.add(new BsonDocument("_id", new BsonInt32(i)));
    }
    r.in("a").insertMany(documents);
    try (Source source = r.now()) {
      r.in("a").updateMany(doc("{}"), doc("{$inc: {n: 1}}"));
      r.in("a").updateMany(doc("{}"), doc("{$inc: {n: 1}}"));
      long before = finds();
      assertSameAsTheServer(source, 5_000);
      assertThat(finds() - before).isBetween(3L, 50L);
    }
  }

  private long finds() {
    return r.client()
        .getDatabase("admin")
        .runCommand(doc("{serverStatus: 1}"), BsonDocument.class)
        .getDocument("metrics")
        .getDocument("commands")
        .getDocument("find")
        .getNumber("total")
        .longValue();
  }

  @Test
  void findsTheDocumentsOfARenamedCollection() {
    r.in("a").insertOne(doc("{_id: 1}"));
    try (Source source = r.now()) {
      r.in("a").updateOne(doc("{_id: 1}"), doc("{$set: {n: 1}}"));
      r.in("a").renameCollection(new MongoNamespace(r.database, "b"));
      r.in("a").insertOne(doc("{_id: 1, other: true}"));
      List<Change.Streamed> changes = take(source, 4);
      assertThat(changes.stream().map(Reading::brief))
          .containsExactly("update a 1", "rename a to b", "create a", "insert a 1");
      assertThat(((Change.Upsert) changes.getFirst()).document().toDocument())
          .isEqualTo(doc("{_id: 1, n: 1}"));
    }
  }

  @Test
  void deletesTheDocumentsOfADroppedCollection() {
    r.in("a").insertOne(doc("{_id: 1}"));
    try (Source source = r.now()) {
      r.in("a").updateOne(doc("{_id: 1}"), doc("{$set: {n: 1}}"));
      r.in("a").drop();
      assertThat(take(source, 2).stream().map(Reading::brief))
          .containsExactly("delete a 1", "drop a");
    }
  }

  @Test
  void looksUpLargeDocuments() {
    int large = 15_000_000;
    for (int i = 0; i < 4; i++) {
      r.in("a")
          .insertOne(
              new BsonDocument("_id", new BsonInt32(i))
                  .append("data", new BsonBinary(new byte[large])));
    }
    try (Source source = r.now()) {
      r.in("a").updateMany(doc("{}"), doc("{$set: {n: 1}}"));
      r.in("a").updateMany(doc("{}"), doc("{$set: {n: 2}}"));
      for (Change.Streamed change : take(source, 8)) {
        assertThat(((Change.Upsert) change).document().length()).isGreaterThan(large);
      }
    }
  }

  /** A server before 6.0.9 would have to leave out all but the document. */
  @Test
  void keepsAnEventWholeThatExceeds16MegabytesWithItsDocument() {
    r.before(PreImage.WHEN_AVAILABLE);
    r.db().runCommand(doc("{create: 'a', changeStreamPreAndPostImages: {enabled: true}}"));
    r.in("a").insertOne(doc("{_id: 1}").append("data", new BsonBinary(new byte[9_000_000])));
    try (Source source = r.now()) {
      r.in("a").updateOne(doc("{_id: 1}"), doc("{$set: {n: 1}}"));
      assertThat(take(source, 1).getFirst().event().raw().toDocument())
          .containsKeys("fullDocument", "fullDocumentBeforeChange", "updateDescription");
    }
  }

  @Test
  void findsADocumentByTheCollationOfItsCollection() {
    r.db()
        .createCollection(
            "a",
            new CreateCollectionOptions()
                .collation(
                    Collation.builder()
                        .locale("en")
                        .collationStrength(CollationStrength.PRIMARY)
                        .build()));
    r.in("a").insertOne(doc("{_id: 'A'}"));
    try (Source source = r.now()) {
      r.in("a").updateOne(doc("{_id: 'A'}"), doc("{$set: {n: 1}}"));
      r.in("a").deleteOne(doc("{_id: 'A'}"));
      r.in("a").insertOne(doc("{_id: 'a'}"));
      assertSameAsTheServer(source, 3);
    }
  }
}
