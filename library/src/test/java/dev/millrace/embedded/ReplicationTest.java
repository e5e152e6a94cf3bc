package dev.millrace.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.CreateCollectionOptions;
import dev.millrace.embedded.ChangeEvent.Operation;
import dev.millrace.engine.PipelineState;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Oplog;
import dev.millrace.testing.Patience;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonTimestamp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What a program gets from a real MongoDB. */
@NeedsServers
@GuardsData
class ReplicationTest {
  private final String database = Lab.freshName("lib");
  private final MongoDatabase source = Lab.mongo().client().getDatabase(database);
  private final DocumentStore store = new DocumentStore();
  private final List<Replication> started = new ArrayList<>();

  private Replication.Builder replication() {
    return Replication.builder("test", Lab.mongo().uri(database)).closeWithin(Patience.LIMIT);
  }

  private Replication start(Replication.Builder builder, BatchHandler handler) {
    Replication replication = builder.start(handler);
    started.add(replication);
    return replication;
  }

  @AfterEach
  void closeAll() {
    started.forEach(Replication::close);
    source.drop();
  }

  private MongoCollection<BsonDocument> in(String collection) {
    return source.getCollection(collection, BsonDocument.class);
  }

  private static BsonDocument doc(String json) {
    return BsonDocument.parse(json);
  }

  private Namespace named(String collection) {
    return new Namespace(database, collection);
  }

  private void awaitDocuments(String collection, String... expected) {
    await()
        .untilAsserted(() ->
            assertThat(store.documents(named(collection)).values())
                .containsExactlyInAnyOrder(
                    List.of(expected).stream()
                        .map(BsonDocument::parse)
                        .toArray(BsonDocument[]::new)));
  }

  /** As text, such as {@code INSERT orders 1}. */
  private static String brief(ChangeEvent change) {
    return change.operation()
        + " "
        + change.collection()
        + (change.id() == null ? "" : " " + change.id().asInt32().getValue());
  }

  private List<String> brief() {
    return store.events().stream().map(ReplicationTest::brief).toList();
  }

  @Test
  void deliversExistingDocumentsAndThenChanges() {
    in("orders").insertOne(doc("{_id: 1, n: 1}"));
    in("orders").insertOne(doc("{_id: 2, n: 1}"));
    start(replication(), store::store);
    await().until(() -> brief().contains("SNAPSHOT_END orders"));
    assertThat(brief())
        .containsExactly(
            "SNAPSHOT_START orders", "READ orders 1", "READ orders 2", "SNAPSHOT_END orders");

    in("orders").updateOne(doc("{_id: 1}"), doc("{$set: {n: 2}}"));
    in("orders").deleteOne(doc("{_id: 2}"));
    in("orders").insertOne(doc("{_id: 3, n: 1}"));
    awaitDocuments("orders", "{_id: 1, n: 2}", "{_id: 3, n: 1}");
    in("orders").drop();
    awaitDocuments("orders");
    assertThat(brief())
        .endsWith("UPDATE orders 1", "DELETE orders 2", "INSERT orders 3", "DROP orders");
  }

  @Test
  void withPostImagesEachUpdateOfABacklogHasItsOwnState() {
    source.runCommand(doc("{create: 'orders', changeStreamPreAndPostImages: {enabled: true}}"));
    try (Replication first = start(replication().changesOnly().postImages(), store::store)) {
      await().until(() -> first.state() instanceof PipelineState.Running);
      in("orders").insertOne(doc("{_id: 1}"));
      awaitDocuments("orders", "{_id: 1}");
    }
    in("orders").updateOne(doc("{_id: 1}"), doc("{$set: {n: 1}}"));
    in("orders").updateOne(doc("{_id: 1}"), doc("{$set: {n: 2}}"));
    in("orders").deleteOne(doc("{_id: 1}"));

    start(replication().changesOnly().postImages(), store::store);
    awaitDocuments("orders");

    assertThat(store.events())
        .filteredOn(it -> it.operation() == Operation.UPDATE)
        .map(ChangeEvent::document)
        .containsExactly(doc("{_id: 1, n: 1}"), doc("{_id: 1, n: 2}"));
  }

  @Test
  void hasAllThatMongoDbSaysOfAnUpdate() {
    source.createCollection(
        "orders",
        new CreateCollectionOptions()
            .changeStreamPreAndPostImagesOptions(
                new com.mongodb.client.model.ChangeStreamPreAndPostImagesOptions(true)));
    in("orders").insertOne(doc("{_id: 1, n: 1, at: ISODate('2026-01-02T03:04:05Z')}"));
    start(replication().changesOnly(), store::store);
    // Until the stream is open, an update may be too early.
    await()
        .until(() -> {
          in("orders").updateOne(doc("{_id: 1}"), doc("{$inc: {n: 1}}"));
          return !store.events().isEmpty();
        });
    ChangeEvent update = store.events().getFirst();
    BsonDocument document = Objects.requireNonNull(update.document());
    BsonDocument before = Objects.requireNonNull(update.documentBefore());
    int n = before.getInt32("n").getValue() + 1;
    assertThat(update.operation()).isEqualTo(Operation.UPDATE);
    assertThat(update.namespace()).isEqualTo(named("orders"));
    assertThat(Objects.requireNonNull(update.updateDescription()).getDocument("updatedFields"))
        .isEqualTo(doc("{n: " + n + "}"));
    assertThat(document.getInt32("n").getValue()).isGreaterThanOrEqualTo(n);
    assertThat(update.documentJson()).isEqualTo(document.toJson());
    BsonDocument raw = Objects.requireNonNull(update.rawEvent());
    assertThat(raw.getTimestamp("clusterTime")).isEqualTo(update.clusterTime());
    assertThat(raw.getDocument("fullDocument")).isEqualTo(document);
    assertThat(update.toString()).doesNotContain("2026");
  }

  @Test
  void followsOnlyTheCollectionsThatWereNamed() {
    for (String name : List.of("orders", "items_a", "items_b", "other")) {
      in(name).insertOne(doc("{_id: 1}"));
    }
    start(replication().collections("orders", "items_*"), store::store);
    awaitDocuments("items_b", "{_id: 1}");
    in("other").insertOne(doc("{_id: 2}"));
    in("items_new").insertOne(doc("{_id: 3}"));
    awaitDocuments("items_new", "{_id: 3}");
    // Leaves the collections that are followed.
    in("items_a").renameCollection(new com.mongodb.MongoNamespace(database, "gone"));
    in("orders").insertOne(doc("{_id: 4}"));
    awaitDocuments("orders", "{_id: 1}", "{_id: 4}");
    awaitDocuments("items_a");
    assertThat(brief())
        .contains("DROP items_a")
        .noneMatch(it -> it.matches(".* (other|gone)\\b.*"));
  }

  @Test
  void followsARenamedCollection() {
    in("orders").insertOne(doc("{_id: 1}"));
    for (Replication.Builder builder :
        List.of(replication(), replication().lastPosition(store::position))) {
      store.loseAll();
      Replication replication = start(builder, store::store);
      awaitDocuments("orders", "{_id: 1}");
      in("orders").renameCollection(new com.mongodb.MongoNamespace(database, "archive"));
      awaitDocuments("archive", "{_id: 1}");
      awaitDocuments("orders");
      replication.close();
      in("archive").renameCollection(new com.mongodb.MongoNamespace(database, "orders"));
      source.getCollection("millrace_positions").drop();
    }
  }

  @Test
  void resumesAfterTheLastBatchWhenClosedAndStartedAgain() {
    in("orders").insertOne(doc("{_id: 1}"));
    Replication first = start(replication(), store::store);
    awaitDocuments("orders", "{_id: 1}");
    in("orders").insertOne(doc("{_id: 2}"));
    awaitDocuments("orders", "{_id: 1}", "{_id: 2}");
    first.close();
    assertThat(first.end()).isCompleted();
    assertThat(first.state()).isInstanceOf(PipelineState.Ended.class);

    in("orders").insertOne(doc("{_id: 3}"));
    start(replication(), store::store);
    awaitDocuments("orders", "{_id: 1}", "{_id: 2}", "{_id: 3}");
    assertThat(brief())
        .containsExactly(
            "SNAPSHOT_START orders",
            "READ orders 1",
            "SNAPSHOT_END orders",
            "INSERT orders 2",
            "INSERT orders 3");
  }

  @Test
  void startsWithTheFirstChangeAfterTheFirstStartWithoutASnapshot() {
    in("orders").insertOne(doc("{_id: 1}"));
    Replication.Builder builder = replication().changesOnly().lastPosition(store::position);
    Replication first = start(builder, store::store);
    await().until(() -> store.position() != null);
    first.close();
    in("orders").insertOne(doc("{_id: 2}"));
    start(builder, store::store);
    awaitDocuments("orders", "{_id: 2}");
  }

  @Test
  void takesANewSnapshotWhenTheOplogDoesNotReachBack() {
    try (MongoServers servers =
        MongoServers.builder().oplogMegabytes(1).arguments("--syncdelay", "1").start()) {
      MongoDatabase shop = servers.client().getDatabase(database);
      MongoCollection<BsonDocument> orders = shop.getCollection("orders", BsonDocument.class);
      orders.insertMany(List.of(doc("{_id: 1}"), doc("{_id: 2}")));
      Replication.Builder builder =
          Replication.builder("test", servers.uri(database))
              .closeWithin(Patience.LIMIT)
              .collections("orders")
              .lastPosition(store::position);
      Replication first = start(builder, store::store);
      await().until(() -> brief().contains("SNAPSHOT_END orders"));
      first.close();

      orders.deleteOne(doc("{_id: 1}"));
      BsonTimestamp deleted = newestOrOldest(servers, -1);
      BsonBinary large = new BsonBinary(new byte[1_000_000]);
      await()
          .ignoreExceptionsMatching(Oplog::hasRolledDuringRead)
          .pollInterval(Duration.ofMillis(1))
          .until(() -> {
            shop.getCollection("other", BsonDocument.class)
                .insertOne(new BsonDocument("large", large));
            return newestOrOldest(servers, 1).compareTo(deleted) > 0;
          });
      Replication second = start(builder, store::store);
      awaitDocuments("orders", "{_id: 2}");
      assertThat(brief()).filteredOn("SNAPSHOT_START orders"::equals).hasSize(2);
      second.close();
    }
  }

  /** The cluster time of the first or last entry of the oplog. */
  private static BsonTimestamp newestOrOldest(MongoServers servers, int order) {
    return Objects.requireNonNull(
            servers
                .client()
                .getDatabase("local")
                .getCollection("oplog.rs", BsonDocument.class)
                .find()
                .sort(new BsonDocument("$natural", new BsonInt32(order)))
                .first())
        .getTimestamp("ts");
  }

  @Test
  void endsAtAPositionThatItCannotRead() {
    Replication replication = start(replication().lastPosition(() -> "no position"), store::store);
    assertThatThrownBy(() -> replication.end().join()).hasMessageContaining("MR-STATE-UNREADABLE");
  }

  @Test
  void deliversTheSameChangesAgainAfterAnException() {
    in("orders").insertOne(doc("{_id: 1}"));
    AtomicInteger failures = new AtomicInteger();
    CountDownLatch seen = new CountDownLatch(1);
    Replication replication =
        start(
            replication(),
            batch -> {
              if (seen.getCount() > 0) {
                failures.incrementAndGet();
                throw new IllegalStateException("the index is down");
              }
              store.store(batch);
            });
    await()
        .until(() ->
            replication.state() instanceof PipelineState.Retrying retrying
                && retrying.detail().contains("the index is down"));
    await().until(() -> failures.get() >= 3);
    assertThat(replication.end()).isNotDone();
    seen.countDown();
    awaitDocuments("orders", "{_id: 1}");
    await().until(() -> replication.state() instanceof PipelineState.Running);
  }

  @Test
  void endsWithAnExceptionThatTheHandlerThrowsToStop() {
    in("orders").insertOne(doc("{_id: 1}"));
    StopReplicationException reason = new StopReplicationException("the disk is full");
    Replication replication =
        start(
            replication(),
            batch -> {
              throw reason;
            });
    assertThatThrownBy(() -> replication.end().join())
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOf(MillraceException.class)
        .hasMessageContaining("the disk is full")
        .hasCause(reason);
    assertThat(replication.state()).isInstanceOf(PipelineState.Stopped.class);
    // The next start gets what was not handled.
    start(replication(), store::store);
    awaitDocuments("orders", "{_id: 1}");
  }

  @Test
  void closeWaitsForTheHandlerAndHandsOverNothingMore() throws Exception {
    // More than the first batch takes, so that the next one is filled meanwhile.
    in("orders").insertMany(IntStream.range(0, 30).mapToObj(i -> doc("{_id: " + i + "}")).toList());
    CountDownLatch busy = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    AtomicInteger batches = new AtomicInteger();
    Replication replication =
        start(
            replication(),
            batch -> {
              batches.incrementAndGet();
              busy.countDown();
              release.await();
              store.store(batch);
            });
    busy.await();
    ListAppender<ILoggingEvent> warnings = new ListAppender<>();
    warnings.start();
    Logger logger = (Logger) LoggerFactory.getLogger("dev.millrace.engine");
    logger.addAppender(warnings);
    Thread closing = Thread.ofPlatform().start(replication::close);
    await().until(() -> closing.getState() == Thread.State.TIMED_WAITING);
    assertThat(replication.end()).isNotDone();
    release.countDown();
    closing.join();
    logger.detachAppender(warnings);
    assertThat(batches).hasValue(1);
    assertThat(warnings.list).extracting(ILoggingEvent::getLevel).doesNotContain(Level.WARN);

    start(replication(), store::store);
    await().until(() -> store.documents(named("orders")).size() == 30);
    assertThat(brief()).doesNotHaveDuplicates();
  }

  @Test
  void closeInterruptsAHandlerThatDoesNotEnd() {
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    CountDownLatch busy = new CountDownLatch(1);
    in("orders").insertOne(doc("{_id: 1}"));
    Replication replication =
        start(
            replication().closeWithin(Duration.ofMillis(400)),
            batch -> {
              busy.countDown();
              try {
                new CountDownLatch(1).await();
              } catch (InterruptedException e) {
                interrupted.complete(true);
                throw e;
              }
            });
    await().until(() -> busy.getCount() == 0);
    replication.close();
    assertThat(interrupted.join()).isTrue();
    assertThat(replication.end().join()).isNull();
  }

  @Test
  void theHandlerCanCloseItsOwnReplication() {
    in("orders").insertOne(doc("{_id: 1}"));
    CompletableFuture<Replication> self = new CompletableFuture<>();
    Replication replication =
        start(
            replication(),
            batch -> {
              self.join().close();
              store.store(batch);
            });
    self.complete(replication);
    replication.end().join();
    int stored = store.events().size();
    assertThat(stored).isPositive();
    assertThat(replication.state()).isInstanceOf(PipelineState.Ended.class);
  }

  @Test
  void aSecondInstanceOfTheSameNameTakesOver() {
    in("orders").insertOne(doc("{_id: 1}"));
    Replication first = start(replication(), store::store);
    awaitDocuments("orders", "{_id: 1}");
    start(replication(), store::store);
    in("orders").insertOne(doc("{_id: 2}"));
    assertThatThrownBy(() -> first.end().join()).hasMessageContaining("MR-FENCED");
    awaitDocuments("orders", "{_id: 1}", "{_id: 2}");
  }

  @Test
  void rejectsWhatCannotBeFollowedWithoutRepeatingAPassword() {
    assertThatThrownBy(() -> Replication.builder("test", "mongodb://me:sec/ret@127.0.0.1/shop"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageNotContaining("sec")
        .hasNoCause();
    assertThatThrownBy(() -> Replication.builder(" ", "mongodb://127.0.0.1/shop"))
        .isInstanceOf(IllegalArgumentException.class);
    Replication.Builder all = Replication.builder("test", "mongodb+srv://example.test/?ssl=false");
    assertThatThrownBy(() -> all.collections("orders")).hasMessageContaining("database.orders");
    all.collections("shop.orders", "shop.*");
  }

  @Test
  void refusesATlsOptionThatCannotBeHonored() {
    assertThatThrownBy(
            () -> Replication.builder("copy", "mongodb://h/shop?tls=false&tlsCAFile=ca.pem"))
        .hasMessageContaining("TLS is turned off");
  }
}
