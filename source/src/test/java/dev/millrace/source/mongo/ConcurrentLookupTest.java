package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static dev.millrace.source.mongo.Reading.take;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import com.mongodb.WriteConcern;
import com.mongodb.client.MongoCollection;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Lockstep;
import dev.millrace.lab.TcpProxy;
import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests for many collections share their round trips, and run ahead of the delivery. */
@NeedsServers
@GuardsData
class ConcurrentLookupTest {
  private static final int COLLECTIONS = 24;

  private final Reading r = new Reading(Lab.mongo(), Lab.freshName("concurrent"));
  private final TcpProxy proxy = TcpProxy.to("127.0.0.1", r.servers.port(r.servers.primaryIndex()));

  @AfterEach
  void drop() {
    proxy.close();
    r.db().drop();
  }

  /** The distance makes Millrace run many requests at once. */
  private MongoSourceOptions distantOptions() {
    proxy.delay(Duration.ofMillis(20));
    return r.options("mongodb://%s/?directConnection=true".formatted(proxy.address()));
  }

  private Source distant() {
    return new MongoSourceOpener(distantOptions())
        .open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE);
  }

  private void inEach(Consumer<MongoCollection<BsonDocument>> write) {
    IntStream.range(0, COLLECTIONS)
        .forEach(i -> write.accept(r.in("c" + i).withWriteConcern(WriteConcern.W1)));
  }

  /** Reads all that was written so far, and decodes none of it. */
  private List<Batch> readAll(Source source) {
    long end;
    try (var clock = r.copying()) {
      end = clock.now();
    }
    List<Batch> batches = new ArrayList<>();
    do {
      batches.add(source.poll(10));
    } while (batches.getLast().frontier() <= end);
    return batches;
  }

  private static List<Change.Streamed> decode(List<Batch> batches) {
    List<Change.Streamed> changes = new ArrayList<>();
    batches.forEach(batch -> batch.changes().forEachRemaining(changes::add));
    return changes;
  }

  /** Each round trip must carry a request for each collection. */
  private List<Change.Streamed> decodeWithin(int roundTrips, List<Batch> batches) {
    try (Lockstep lockstep = proxy.inSteps(r.database, COLLECTIONS)) {
      List<Change.Streamed> changes = decode(batches);
      assertThat(lockstep.steps()).isEqualTo(roundTrips);
      return changes;
    }
  }

  @Test
  void theFirstUpdatesOfManyCollectionsCostTwoRoundTrips() {
    inEach(it -> it.insertMany(List.of(doc("{_id: 1}"), doc("{_id: 2}"))));
    try (Source source = distant()) {
      inEach(it -> it.updateMany(doc("{}"), doc("{$inc: {n: 1}}")));
      assertThat(decodeWithin(2, readAll(source)))
          .hasSize(2 * COLLECTIONS)
          .allMatch(Change.Upsert.class::isInstance);
    }
  }

  /** If the backlog needed a second lookup, the first one would have found {@code n: 1}. */
  @Test
  void aBacklogOfVeryManyCollectionsIsLookedUpAsOfOneTime() {
    List<MongoCollection<BsonDocument>> collections =
        IntStream.range(0, 110)
            .mapToObj(i -> r.in("c" + i).withWriteConcern(WriteConcern.W1))
            .toList();
    collections.forEach(it -> it.insertOne(doc("{_id: 1}")));
    try (Source source = r.now()) {
      source.parts().documentTimes().orElseThrow().skipToPresent();
      collections.forEach(it -> it.updateOne(doc("{}"), doc("{$set: {n: 1}}")));
      collections.forEach(it -> it.updateOne(doc("{}"), doc("{$set: {n: 2}}")));

      assertThat(decode(readAll(source)))
          .map(it -> ((Change.Upsert) it).document().toDocument())
          .hasSize(2 * collections.size())
          .containsOnly(doc("{_id: 1, n: 2}"));
    }
  }

  @Test
  void deletesThatEmptyManyCollectionsCostOneRoundTrip() {
    inEach(it -> it.insertMany(List.of(doc("{_id: 1}"), doc("{_id: 2}"), doc("{_id: 3}"))));
    try (Source source = distant()) {
      inEach(it -> it.deleteMany(doc("{}")));
      assertThat(decodeWithin(1, readAll(source))).hasSize(3 * COLLECTIONS);
    }
  }

  @Test
  void smallCollectionsAreMeasuredInOneRoundTripAndReadInOne() {
    inEach(it -> it.insertOne(doc("{_id: 1}")));
    try (CopySource source =
        new MongoSourceOpener(distantOptions()).copying(CopyState.Edits.NONE)) {
      long now = source.now();
      List<CopySource.Chunk> chunks = new ArrayList<>();
      try (Lockstep lockstep = proxy.inSteps("dataSize", COLLECTIONS)) {
        source
            .list(now)
            .collections()
            .forEach((name, entry) ->
                chunks.add(
                    new CopySource.Chunk(
                        name,
                        ((CopySource.Entry.Copyable) entry).uuid(),
                        Copying.ALL,
                        now,
                        false,
                        10)));
        assertThat(lockstep.steps()).isEqualTo(1);
      }
      try (Lockstep lockstep = proxy.inSteps(r.database, COLLECTIONS)) {
        assertThat(source.readAll(chunks))
            .hasSize(COLLECTIONS)
            .allMatch(it ->
                it instanceof CopySource.Outcome.Rows rows && rows.count() == 1 && rows.complete());
        assertThat(lockstep.steps()).isEqualTo(1);
      }
    }
  }

  @Test
  void samplesTheNextSmallCollectionsAhead() {
    inEach(it -> it.insertOne(doc("{_id: '%s'}".formatted(it.getNamespace().getCollectionName()))));
    // Samples have short time limits of their own, which a busy machine can exceed.
    Awaitility.await().pollInSameThread().untilAsserted(this::needsMongoOnlyForTheFirstSamples);
  }

  private void needsMongoOnlyForTheFirstSamples() {
    proxy.heal();
    try (SchemaTypes types = new SchemaTypes(distantOptions())) {
      for (int i = 0; i < COLLECTIONS; i++) {
        if (i == 4) {
          proxy.cut();
        }
        assertThat(types.sample(r.named("c" + i)))
            .map(RawValue::toDocument)
            .containsExactly(doc("{_id: 'c%d'}".formatted(i)));
      }
    }
  }

  @Test
  void looksUpTheNextReplyBeforeItsDelivery() {
    r.in("a").insertOne(doc("{_id: 1}"));
    try (Source source = distant()) {
      r.in("a").updateOne(doc("{}"), doc("{$inc: {n: 1}}"));
      take(source, 1);
      r.in("a").updateOne(doc("{}"), doc("{$inc: {n: 1}}"));
      List<Batch> batches = readAll(source);
      Awaitility.await().until(() -> batches.stream().allMatch(Batch::isReady));
      proxy.cut();
      assertThat(((Change.Upsert) decode(batches).getFirst()).document().toDocument())
          .isEqualTo(doc("{_id: 1, n: 2}"));
    }
  }

  @Test
  void findsDocumentsOfAllSizesInRenamedClusteredAndCaseInsensitiveCollections() {
    r.db().runCommand(doc("{create: 'c0', clusteredIndex: {key: {_id: 1}, unique: true}}"));
    r.db().runCommand(doc("{create: 'names', collation: {locale: 'en', strength: 1}}"));
    r.in("names").insertMany(List.of(doc("{_id: 'A'}"), doc("{_id: 'B'}"), doc("{_id: 'C'}")));
    int[] sizes = {10, 5_000_000, 100_000};
    for (int c = 0; c < 5; c++) {
      for (int id = 0; id < sizes.length; id++) {
        r.in("c" + c)
            .insertOne(
                new BsonDocument("_id", new BsonInt32(id))
                    .append("found", new BsonBinary(new byte[sizes[id]])));
      }
    }
    try (Source source = r.now()) {
      IntStream.range(0, 5)
          .forEach(c -> r.in("c" + c).updateMany(doc("{}"), doc("{$set: {n: 1}}")));
      r.in("names").updateMany(doc("{}"), doc("{$set: {n: 1}}"));
      r.in("names").deleteMany(doc("{_id: {$in: ['A', 'B']}}"));
      r.in("names").insertOne(doc("{_id: 'a'}"));
      r.in("c1").renameCollection(new MongoNamespace(r.database, "renamed"));
      r.in("c1").insertOne(doc("{_id: 0, other: true}"));
      List<Change.Streamed> changes = decode(readAll(source));
      for (int i = 0; i < 15; i++) {
        assertThat(((Change.Upsert) changes.get(i)).document().toDocument())
            .isEqualTo(
                r.in(i / 3 == 1 ? "renamed" : "c" + i / 3)
                    .find(doc("{_id: %d}".formatted(i % 3)))
                    .first());
      }
      assertThat(changes.subList(15, 18))
          .map(
              it -> it instanceof Change.Upsert upsert ? upsert.document().toDocument() : doc("{}"))
          .containsExactly(doc("{_id: 'a'}"), doc("{}"), doc("{_id: 'C', n: 1}"));
    }
  }
}
