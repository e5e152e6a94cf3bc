package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoCredential;
import com.mongodb.MongoSecurityException;
import com.mongodb.ServerAddress;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.IndexOptions;
import com.mongodb.client.model.Indexes;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Parcel;
import dev.millrace.sink.Sink;
import dev.millrace.source.mongo.internal.connection.ServerFacts;
import dev.millrace.targets.Cutover;
import dev.millrace.targets.Trial;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.testing.Changes;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repeats;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What another MongoDB is as a target beyond what every sink keeps to. */
@NeedsServers
@SystemTest
class MongoTargetTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Namespace ITEMS = new Namespace("shop", "items");
  private static final Term FIRST = new Term(1);

  private final MongoPlace place = new MongoPlace();
  private final Changes source = new Changes();
  private final List<Sink> opened = new ArrayList<>();

  @AfterEach
  void close() {
    opened.forEach(Sink::close);
  }

  private Sink open(MongoTarget config) {
    Sink sink = MongoSink.open(config, "orders");
    opened.add(sink);
    return sink;
  }

  private Sink started() {
    Sink sink = open(place.config());
    sink.fence(FIRST, Optional.empty());
    return sink;
  }

  private Checkpoint deliver(Sink sink, Change... changes) {
    return deliver(sink, CopyState.NONE, changes);
  }

  private Checkpoint deliver(Sink sink, CopyState copy, Change... changes) {
    Parcel parcel = sink.newParcel();
    for (Change change : changes) {
      parcel.add(change);
    }
    return parcel.send(source.checkpoint(FIRST).with(copy)).await();
  }

  private static void assertFails(String code, ThrowingCallable action) {
    assertThatThrownBy(action)
        .isInstanceOfSatisfying(
            MillraceException.class, e -> assertThat(e.failure().code()).isEqualTo(code));
  }

  private List<Finding> check(MongoTarget config, Change.Read... documents) {
    return MongoTargetCheck.run(config, new Trial("orders", Optional.empty(), List.of(documents)));
  }

  private static BsonDocument doc(int id, String value) {
    return new BsonDocument("_id", new BsonInt32(id)).append("value", new BsonString(value));
  }

  private List<BsonDocument> documents(Namespace namespace) {
    return place
        .collection(namespace)
        .find()
        .sort(new BsonDocument("_id", new BsonInt32(1)))
        .into(new ArrayList<>());
  }

  @Test
  void refusesAStandaloneServer() {
    try (MongoServers alone = MongoServers.builder().kind(MongoServers.Kind.STANDALONE).start()) {
      MongoTarget config = place.config(alone.uri());
      assertFails("MR-MONGODB-STANDALONE", () -> open(config).fence(FIRST, Optional.empty()));
      assertThat(check(config).getFirst().code()).isEqualTo("MR-MONGODB-STANDALONE");
    }
  }

  @Test
  void checksWhetherDocumentsCanBeWrittenAndChangesNothing() {
    Namespace sales = new Namespace("shop", "sales");
    place.rejectBad(ITEMS);
    place.database("shop").createView("sales", "items", List.of());
    List<Finding> findings =
        check(
            place.config(),
            source.read(ORDERS, doc(1, "a"), Generation.NONE),
            source.read(ITEMS, doc(1, "bad"), Generation.NONE),
            source.read(sales, doc(1, "a"), Generation.NONE));
    assertThat(findings)
        .extracting(Finding::code)
        .containsExactly("", "MR-MONGODB-VALIDATOR", "MR-CHECK-WRITE");
    assertThat(place.database("shop").listCollectionNames())
        .containsExactlyInAnyOrder("items", "sales", "system.views");
    assertThat(place.ownNames()).isEmpty();
  }

  @Test
  void refusesANewerFormat() {
    started();
    BsonDocument newer = new BsonDocument("format", new BsonInt32(Checkpoint.FORMAT + 1));
    place.own("state").updateOne(new BsonDocument(), new BsonDocument("$set", newer));
    assertFails("MR-STATE-NEWER", this::started);
  }

  @Test
  void refusesToWriteACollectionToItself() {
    MongoTarget config =
        new MongoTarget(
            MongoPlace.source(), MongoPlace.source(), Map.of(), Lab.freshName("own"), false);
    Sink sink = open(config);
    sink.fence(FIRST, Optional.empty());
    Parcel parcel = sink.newParcel();
    Namespace itself = new Namespace(Lab.freshName("itself"), "orders");
    parcel.add(source.insert(itself, doc(1, "a")));
    String deployment = ServerFacts.ask(Lab.mongo().client()).deployment();
    Checkpoint through =
        new Checkpoint(source.checkpoint(FIRST).position(), FIRST, deployment, "", "");
    assertFails("MR-MONGODB-ITSELF", () -> parcel.send(through).await());
    assertThat(check(config).getFirst().code()).isEqualTo("MR-MONGODB-ITSELF");
  }

  /** The server would take the names for operators, and put the present in place of nothing. */
  @Test
  void storesFieldsThatAPlainWriteWouldChange() {
    BsonDocument odd =
        doc(1, "a")
            .append("$price", new BsonInt32(7))
            .append("a.b", new BsonInt32(8))
            .append("at", new BsonTimestamp(0));
    Sink sink = started();
    deliver(sink, source.insert(ORDERS, odd));
    assertThat(documents(ORDERS)).containsExactly(odd);
    BsonDocument odder = odd.clone().append("$more", new BsonTimestamp(0));
    deliver(sink, source.replace(ORDERS, odder));
    assertThat(documents(ORDERS)).containsExactly(odder);
  }

  @Test
  void appliesUpdatesOfFields() {
    Sink sink = started();
    BsonDocument before =
        BsonDocument.parse("{_id: 1, a: {b: 1, c: 2}, list: [1, 2, 3, 4], gone: 5}");
    deliver(sink, source.insert(ORDERS, before));
    BsonDocument told =
        BsonDocument.parse(
            "{updatedFields: {'a.b': 7, 'list.0': 9}, removedFields: ['gone', 'a.c'], truncatedArrays: [{field: 'list', newSize: 2}]}");
    deliver(sink, source.updated(ORDERS, new BsonInt32(1), told));
    assertThat(documents(ORDERS))
        .containsExactly(BsonDocument.parse("{_id: 1, a: {b: 7}, list: [9, 2]}"));

    assertFails(
        "MR-MONGODB-MISSING",
        () -> deliver(sink, source.patch(ORDERS, new BsonInt32(2), doc(2, "b"))));
    BsonDocument dotted =
        BsonDocument.parse("{updatedFields: {'a.b': 7}, disambiguatedPaths: {'a.b': ['a.b']}}");
    assertFails(
        "MR-MONGODB-PATH",
        () -> sink.newParcel().add(source.updated(ORDERS, new BsonInt32(1), dotted)));
  }

  @Test
  void takesANewSnapshotOfADroppedCollection() {
    Sink sink = started();
    CopyState copied = CopyStates.copied(ORDERS, ITEMS);
    deliver(
        sink,
        copied,
        source.insert(ORDERS, doc(1, "a")),
        source.insert(ITEMS, doc(1, "a")),
        new Change.Committed(new CommitPoint(source.time(), true, "", List.of())));
    place.collection(ORDERS).drop();
    place.collection(ORDERS).insertOne(doc(9, "made anew by somebody"));
    assertFails("MR-MONGODB-GONE", () -> deliver(sink, copied, source.insert(ORDERS, doc(2, "b"))));

    Checkpoint start = open(place.config()).fence(FIRST, Optional.empty()).orElseThrow();
    assertThat(place.own("commits").find().first()).containsEntry("consistent", BsonBoolean.FALSE);
    assertThat(start.copy().collections().get(ORDERS))
        .satisfies(orders -> assertThat(orders.isPending() && orders.replaces()).isTrue());
    assertThat(start.copy().collections().get(ITEMS)).isEqualTo(copied.collections().get(ITEMS));
  }

  @Test
  void stopsAtADroppedCollectionIfSnapshotsAreOff() {
    deliver(started(), source.insert(ORDERS, doc(1, "a")));
    place.collection(ORDERS).drop();
    assertFails("MR-MONGODB-GONE", () -> open(place.config()).fence(FIRST, Optional.empty()));
  }

  /** A first copy into a collection that somebody filled: what the source does not have goes. */
  @Test
  void deletesEarlierDocumentsThatTheSourceDoesNotHave() {
    place
        .collection(ORDERS)
        .insertMany(IntStream.range(0, 2_500).mapToObj(i -> doc(i, "seeded")).toList());
    Sink sink = started();
    assertThat(sink.collections()).contains(ORDERS);
    Generation generation = source.generation();
    deliver(sink, CopyState.NEW, new Change.Reset(ORDERS, generation));
    assertThat(documents(ORDERS)).hasSize(2_500);
    deliver(
        sink,
        CopyState.NEW,
        source.read(ORDERS, doc(2_400, "copied"), generation),
        source.read(ORDERS, doc(3_000, "copied"), generation));
    deliver(sink, CopyState.NEW, new Change.Swept(ORDERS, generation));
    assertThat(documents(ORDERS)).containsExactly(doc(2_400, "copied"), doc(3_000, "copied"));
    assertThat(place.ownNames()).noneMatch(name -> name.startsWith("touched_"));
  }

  /** Atlas Free and Flex clusters refuse a cursor without a timeout. */
  @Test
  void deletesEarlierDocumentsIfCursorsMustHaveATimeout() {
    place.collection(ORDERS).insertOne(doc(1, "seeded"));
    Sink sink = open(place.config(Lab.mongo().uri() + "&appName=atlas"));
    sink.fence(FIRST, Optional.empty());
    Generation generation = source.generation();
    deliver(sink, CopyState.NEW, new Change.Reset(ORDERS, generation));
    deliver(sink, CopyState.NEW, source.read(ORDERS, doc(2, "copied"), generation));
    Lab.mongo()
        .failPoint(
            "failCommand",
            BsonDocument.parse("{times: 1}"),
            BsonDocument.parse(
                "{failCommands: ['find'], namespace: '%s', appName: 'atlas', errorCode: 8000}"
                    .formatted(place.collection(ORDERS).getNamespace())));
    try {
      deliver(sink, CopyState.NEW, new Change.Swept(ORDERS, generation));
    } finally {
      Lab.mongo().failPointOff("failCommand");
    }
    assertThat(documents(ORDERS)).containsExactly(doc(2, "copied"));
  }

  @ParameterizedTest
  @CsvSource({
    "'you are over your space quota, using 513 MB of 512 MB', MR-MONGODB-FULL",
    "user is not allowed to do action [insert] on [shop.orders], MR-MONGODB-REFUSED"
  })
  void tellsAFullAtlasClusterFromOneThatRefusesACommand(String words, String code) {
    BsonDocument reply =
        BsonDocument.parse("{ok: 0, code: 8000, codeName: 'AtlasError'}")
            .append("errmsg", new BsonString(words));
    Failure failure =
        TargetClient.failure(new MongoCommandException(reply, new ServerAddress()), "writing")
            .failure();
    assertThat(failure.code()).isEqualTo(code);
    assertThat(failure.message()).contains(words);
  }

  @ParameterizedTest
  @CsvSource({
    "18, MR-MONGODB-CREDENTIALS, rejected the user name or the password",
    "211, MR-MONGODB-UNAVAILABLE, error 211",
    "987654, MR-MONGODB-REFUSED, error code 987654 (no)"
  })
  void saysWhyALoginFailed(int serverCode, String code, String words) {
    BsonDocument reply = BsonDocument.parse("{ok: 0, errmsg: 'no', code: " + serverCode + "}");
    MongoSecurityException login =
        new MongoSecurityException(
            MongoCredential.createCredential("u", "admin", new char[] {'p'}),
            "login",
            new MongoCommandException(reply, new ServerAddress()));
    Failure failure = TargetClient.failure(login, "writing").failure();
    assertThat(failure.code()).isEqualTo(code);
    assertThat(failure.message()).contains(words);
  }

  @Test
  void createsCollectionsWithTheIndexesOfTheSource() {
    Namespace indexed = new Namespace(Lab.freshName("indexed"), "orders");
    MongoCollection<Document> there =
        Lab.mongo().client().getDatabase(indexed.database()).getCollection(indexed.collection());
    there.createIndex(Indexes.ascending("email"), new IndexOptions().unique(true));
    there.createIndex(
        Indexes.ascending("at"), new IndexOptions().expireAfter(60L, TimeUnit.SECONDS));
    String kept = Lab.freshName("kept");
    MongoTarget config =
        new MongoTarget(
            MongoPlace.source(),
            MongoPlace.source(),
            Map.of(indexed.database(), kept),
            Lab.freshName("own"),
            true);
    Sink sink = open(config);
    sink.fence(FIRST, Optional.empty());
    deliver(sink, source.insert(indexed, doc(1, "a")), source.insert(indexed, doc(2, "a")));
    List<Document> made =
        Lab.mongo()
            .client()
            .getDatabase(kept)
            .getCollection("orders")
            .listIndexes()
            .into(new ArrayList<>());
    assertThat(made).extracting(it -> it.get("name")).containsExactly("_id_", "email_1", "at_1");
    assertThat(made)
        .noneMatch(it -> it.containsKey("unique") || it.containsKey("expireAfterSeconds"));
  }

  /** As one that was killed in the middle leaves it: it would hold the state for a minute. */
  @Test
  void abortsTheTransactionOfAKilledProcess() {
    Sink old = started();
    Checkpoint last = deliver(old, source.insert(ORDERS, doc(1, "a")));
    try (MongoClient killed = MongoClients.create(Lab.mongo().uri());
        ClientSession session = killed.startSession()) {
      session.startTransaction();
      BsonDocument itsId = session.getServerSession().getIdentifier();
      place
          .own("state")
          .updateOne(
              new BsonDocument(),
              new BsonDocument("$set", new BsonDocument("session", itsId.get("id"))));
      killed
          .getDatabase(place.own("state").getNamespace().getDatabaseName())
          .getCollection("state", BsonDocument.class)
          .updateOne(
              session,
              new BsonDocument(),
              new BsonDocument("$inc", new BsonDocument("term", new BsonInt64(7))));
      try (CheckpointStore store = MongoSink.store(place.config(), "orders")) {
        Term next = store.begin(new Owner("next", "")).term();
        assertThat(next).isEqualTo(FIRST.next());
        assertThat(open(place.config()).fence(next, Optional.empty())).contains(last);
      }
    }
  }

  @Test
  void doesNotRenameACollectionThatThePipelineNeverWroteTo() {
    Namespace staging = new Namespace("shop", "staging");
    Sink sink = started();
    deliver(sink, CopyState.NEW, source.insert(ORDERS, doc(1, "a")));
    place.collection(staging).insertOne(doc(7, "somebody's"));
    deliver(sink, CopyState.NEW, source.rename(staging, ORDERS));
    assertThat(documents(staging)).containsExactly(doc(7, "somebody's"));
    assertThat(documents(ORDERS)).isEmpty();
  }

  /** Nobody copies it anew: what there is is better than nothing. */
  @Test
  void keepsTheTargetOfARenameIfSnapshotsAreOff() {
    Sink sink = started();
    deliver(sink, source.insert(ORDERS, doc(1, "a")), source.insert(ITEMS, doc(1, "b")));
    Change rename = source.rename(ORDERS, ITEMS);
    deliver(sink, rename);
    deliver(sink, rename);
    assertThat(documents(ITEMS)).containsExactly(doc(1, "a"));
  }

  @Test
  void reportsThatARenamedCollectionWasDropped() {
    Sink sink = started();
    deliver(sink, source.insert(ORDERS, doc(1, "a")), source.insert(ITEMS, doc(1, "b")));
    place.collection(ORDERS).drop();
    assertFails("MR-MONGODB-GONE", () -> deliver(sink, source.rename(ORDERS, ITEMS)));
    assertThat(documents(ITEMS)).containsExactly(doc(1, "b"));
  }

  @Test
  void renamesBetweenDatabases() {
    String elsewhere = Lab.freshName("elsewhere");
    String here = Lab.freshName("here");
    MongoTarget config =
        new MongoTarget(
            MongoPlace.source(),
            MongoPlace.source(),
            Map.of("shop", here, "shop.orders", elsewhere + ".people"),
            Lab.freshName("own"),
            false);
    Sink sink = open(config);
    sink.fence(FIRST, Optional.empty());
    Checkpoint last =
        deliver(sink, source.insert(ORDERS, doc(1, "a")), source.rename(ORDERS, ITEMS));
    assertThat(open(config).fence(FIRST, Optional.empty())).contains(last);
    assertThat(
            Lab.mongo()
                .client()
                .getDatabase(here)
                .getCollection("items", BsonDocument.class)
                .find())
        .containsExactly(doc(1, "a"));
  }

  @Test
  void keepsACollectionThatAlreadyHasTheNewName() {
    String kept = Lab.freshName("kept");
    MongoTarget config =
        new MongoTarget(
            MongoPlace.source(),
            MongoPlace.source(),
            Map.of("shop", kept, "shop.orders", kept + ".items"),
            Lab.freshName("own"),
            false);
    Sink sink = open(config);
    sink.fence(FIRST, Optional.empty());
    deliver(sink, source.insert(ORDERS, doc(1, "a")), source.rename(ORDERS, ITEMS));
    deliver(sink, source.insert(ITEMS, doc(2, "b")));
    assertThat(Lab.mongo().client().getDatabase(kept).getCollection("items").countDocuments())
        .isEqualTo(2);
  }

  @Test
  void refusesToWriteTwoCollectionsToOneTarget() {
    String both = Lab.freshName("both");
    Namespace other = new Namespace("archive", "orders");
    Sink sink =
        open(
            new MongoTarget(
                MongoPlace.source(),
                MongoPlace.source(),
                Map.of("shop", both, "archive", both),
                Lab.freshName("own"),
                false));
    sink.fence(FIRST, Optional.empty());
    deliver(sink, source.insert(ORDERS, doc(1, "a")));
    assertFails("MR-MONGODB-MIXED", () -> deliver(sink, source.insert(other, doc(1, "b"))));
  }

  /** Whoever sweeps is overtaken by who takes the pipeline, at any moment. */
  @Test
  void deletesOldDocumentsOnceIfAnotherInstanceTakesOver() throws Exception {
    int rounds = Repeats.of(3, 8);
    for (int round = 0; round < rounds; round++) {
      place.drop();
      List<BsonDocument> seeded = new ArrayList<>();
      for (int i = 0; i < 4_000; i++) {
        seeded.add(doc(i, "seeded"));
      }
      place.collection(ORDERS).insertMany(seeded);
      Sink old = started();
      Generation generation = source.generation();
      deliver(old, CopyState.NEW, new Change.Reset(ORDERS, generation));
      // None of the first pages, so that whoever was overtaken there deletes nothing.
      Change[] copied = new Change[2_500];
      for (int i = 0; i < copied.length; i++) {
        copied[i] = source.read(ORDERS, doc(i, "copied"), generation);
      }
      deliver(old, CopyState.NEW, copied);
      CompletableFuture<Checkpoint> sweeping =
          CompletableFuture.supplyAsync(
              () -> deliver(old, CopyState.NEW, new Change.Swept(ORDERS, generation)));
      TimeUnit.MILLISECONDS.sleep(round * 32L / rounds);
      try (Sink next = MongoSink.open(place.config(), "orders")) {
        fence(next);
        sweeping.exceptionally(overtaken -> null).join();
        Checkpoint through = source.checkpoint(new Term(2)).with(CopyState.NEW);
        Parcel parcel = next.newParcel();
        parcel.add(new Change.Swept(ORDERS, generation));
        parcel.send(through).await();
      }
      assertThat(documents(ORDERS)).as("round %d", round).hasSize(copied.length);
    }
  }

  /** As the engine does: what passes is tried again. */
  private static void fence(Sink sink) {
    while (true) {
      try {
        sink.fence(new Term(2), Optional.empty());
        return;
      } catch (MillraceException e) {
        assertThat(e.failure()).isInstanceOf(Failure.Transient.class);
      }
    }
  }

  @Test
  void changesNothingIfABatchIsRejected() {
    place
        .collection(ORDERS)
        .createIndex(Indexes.ascending("value"), new IndexOptions().unique(true));
    Sink sink = open(place.config(MisfitPolicy.STOP));
    sink.fence(FIRST, Optional.empty());
    Checkpoint before = deliver(sink, source.insert(ORDERS, doc(1, "a")));
    assertThatThrownBy(() ->
            deliver(
                sink,
                source.insert(ITEMS, doc(1, "b")),
                source.delete(ORDERS, new BsonInt32(1)),
                source.insert(ORDERS, doc(2, "the same")),
                source.insert(ORDERS, doc(3, "the same"))))
        .hasMessageContaining("MR-MONGODB-DUPLICATE")
        .hasMessageNotContaining("the same");
    assertThat(open(place.config()).fence(FIRST, Optional.empty())).contains(before);
    assertThat(documents(ORDERS)).containsExactly(doc(1, "a"));
    assertThat(documents(ITEMS)).isEmpty();
  }

  /**
   * From an instance that stood still, long after another one has gone on: before it looked what is
   * there, or behind that.
   */
  @ParameterizedTest
  @CsvSource({"listCollections, 2", "drop, 0"})
  void dropsNothingIfADropArrivesLate(String command, int before) throws IOException {
    try (HeldCommand held = new HeldCommand(Lab.mongo().port(0), command)) {
      Sink old = open(place.config(held.uri()));
      old.fence(FIRST, Optional.empty());
      deliver(old, source.insert(ORDERS, doc(1, "a")));
      held.holdAfter(before);
      CompletableFuture<Checkpoint> late =
          CompletableFuture.supplyAsync(() -> deliver(old, source.drop(ORDERS)));
      await().until(held::hasArrived);

      Sink next = open(place.config());
      fence(next);
      Parcel parcel = next.newParcel();
      parcel.add(source.insert(ORDERS, doc(2, "made anew")));
      parcel.send(source.checkpoint(new Term(2))).await();

      held.release();
      late.join();
    }
    assertThat(documents(ORDERS)).containsExactly(doc(2, "made anew"));
  }

  @Test
  void keepsCollectionsThatOnlyResembleItsHelperCollections() {
    String unused = "touched_0a1b2c3d-0000-4000-8000-000000000000";
    List<String> others =
        List.of("touched_notes", "touched_", "touched_1-2-3-4-5", unused + "_copy");
    others.forEach(name -> place.own(name).insertOne(doc(1, "a")));
    place.own(unused).insertOne(doc(1, "a"));

    started();

    assertThat(place.ownNames()).containsAll(others).doesNotContain(unused);
  }

  @Test
  void doesNotListItsOwnDatabaseAsNotMoved() {
    deliver(started(), source.insert(ORDERS, doc(1, "a")));
    Cutover.Followed nothing =
        new Cutover.Followed(
            Set::of,
            name -> false,
            (name, document) -> document,
            () -> new Cutover.Patterns(List.of(), List.of()));

    try (Cutover cutover = place.config().cutover("orders", nothing).orElseThrow()) {
      assertThat(String.join(" ", cutover.review().notes()).split(",? "))
          .contains(place.database("shop").getName())
          .doesNotContain(place.config().database());
    }
  }
}
