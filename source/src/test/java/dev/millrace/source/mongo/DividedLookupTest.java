package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import dev.millrace.lab.Lockstep;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.TcpProxy;
import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.internal.exact.DocumentTimes;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** After a slow lookup of a collection, the next one runs as concurrent requests. */
@NeedsServers
@GuardsData
class DividedLookupTest {
  private static final int DOCUMENTS = 400;
  private static final int PARTS = 8;
  private static MongoServers servers;

  private final Reading r = new Reading(servers, "shop");
  private final TcpProxy proxy = TcpProxy.to("127.0.0.1", servers.port(0));
  private Source source;
  private DocumentTimes times;

  @BeforeAll
  static void start() {
    servers = MongoServers.builder().start();
  }

  @AfterAll
  static void stop() {
    servers.close();
  }

  @BeforeEach
  void lookUpSlowly() {
    r.in("orders")
        .insertMany(
            IntStream.range(0, DOCUMENTS).mapToObj(id -> doc("{_id: %d}".formatted(id))).toList());
    source =
        new MongoSourceOpener(
                r.options("mongodb://%s/?directConnection=true".formatted(proxy.address())))
            .open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE);
    times = source.parts().documentTimes().orElseThrow();
    times.skipToPresent();
    failQueries(new BsonString("alwaysOn"), "{blockConnection: true, blockTimeMS: 1000}");
    updateAll(1);
    assertThat(documents(readAll())).hasSize(DOCUMENTS);
    servers.failPointOff("failCommand");
  }

  @AfterEach
  void drop() {
    servers.failPointOff("failCommand");
    source.close();
    proxy.close();
    r.db().drop();
  }

  private static void failQueries(BsonValue mode, String how) {
    BsonDocument data = doc("{failCommands: ['find', 'aggregate'], appName: 'millrace'}");
    data.putAll(doc(how));
    servers.failPoint("failCommand", mode, data);
  }

  private void updateAll(int round) {
    r.in("orders").updateMany(doc("{}"), doc("{$set: {round: %d}}".formatted(round)));
  }

  private long now() {
    return servers.runOnPrimary(doc("{ping: 1}")).getTimestamp("operationTime").getValue();
  }

  private List<Batch> readAll() {
    long end = now();
    List<Batch> batches = new ArrayList<>();
    do {
      batches.add(source.poll(10));
    } while (batches.getLast().frontier() <= end);
    return batches;
  }

  private static List<BsonDocument> documents(List<Batch> batches) {
    List<BsonDocument> documents = new ArrayList<>();
    for (Batch batch : batches) {
      batch
          .changes()
          .forEachRemaining(change -> {
            if (change instanceof Change.Upsert upsert) {
              documents.add(upsert.document().toDocument());
            }
          });
    }
    return documents;
  }

  private List<BsonDocument> stored(String collection) {
    return r.in(collection).find().into(new ArrayList<>());
  }

  @Test
  void sendsAllPartsAtOnceAndReadsThemAsOfTheLastUpdate() {
    updateAll(2);
    long lastUpdate = now();
    List<BsonDocument> expected = stored("orders");

    try (Lockstep lockstep = proxy.inSteps("orders", PARTS)) {
      assertThat(documents(readAll())).isEqualTo(expected);
      assertThat(lockstep.steps()).isEqualTo(1);
    }
    assertThat(times.newest()).isLessThanOrEqualTo(lastUpdate);
  }

  @Test
  void theNewestPartCountsIfOneCannotReadThePast() {
    failQueries(doc("{times: 1}"), "{errorCode: 239}");
    updateAll(2);
    r.db().runCommand(doc("{create: 'later'}"));
    long afterUpdates = now();

    assertThat(documents(readAll())).isEqualTo(stored("orders"));
    assertThat(times.newest()).isGreaterThanOrEqualTo(afterUpdates);
  }

  @Test
  void findsLargeAndDeletedDocumentsOfARenamedCollection() {
    BsonDocument large = new BsonDocument("data", new BsonBinary(new byte[6_000_000]));
    r.in("orders").updateMany(doc("{_id: {$in: [7, 200, 399]}}"), new BsonDocument("$set", large));
    updateAll(2);
    r.in("orders").deleteMany(doc("{_id: {$lt: 5}}"));
    r.in("orders").renameCollection(new MongoNamespace("shop", "renamed"));

    Map<BsonValue, BsonDocument> table = new HashMap<>();
    for (Batch batch : readAll()) {
      batch
          .changes()
          .forEachRemaining(change -> {
            switch (change) {
              case Change.Upsert it -> table.put(it.id().toValue(), it.document().toDocument());
              case Change.Delete it -> table.remove(it.id().toValue());
              default -> {}
            }
          });
    }
    assertThat(table.size()).isEqualTo(DOCUMENTS - 5);
    assertThat(stored("renamed").stream().filter(it -> !it.equals(table.get(it.get("_id")))))
        .map(it -> it.get("_id"))
        .isEmpty();
  }
}
