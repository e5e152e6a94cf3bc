package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.mongodb.WriteConcern;
import com.mongodb.client.MongoCollection;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Position;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.Secondaries;
import dev.millrace.source.Secondaries.Reads;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three members, so that writes are committed while the one that Millrace reads from lags. */
@NeedsServers
@GuardsData
class SecondaryReadsTest {
  private static MongoServers servers;

  private final Reading r = new Reading(servers, Lab.freshName("secondary"));
  private final int member = (servers.awaitPrimary() + 1) % servers.size();
  private final Secondaries tagged = secondaries(Integer.toString(member));
  private final MongoSourceOpener opener = new MongoSourceOpener(r.options().with(tagged));
  private final MongoCollection<BsonDocument> orders =
      r.in("orders").withWriteConcern(WriteConcern.MAJORITY);

  @BeforeAll
  static void start() {
    servers = MongoServers.builder().nodes(3).start();
    servers.tagNodes();
    // Otherwise the other secondary may copy from the one that lags.
    servers.reconfigure(it -> it.getDocument("settings").put("chainingAllowed", BsonBoolean.FALSE));
  }

  @AfterAll
  static void stop() {
    servers.close();
  }

  @AfterEach
  void catchUp() {
    servers.resumeReplication(member);
  }

  private static Secondaries secondaries(String node) {
    return new Secondaries(Reads.ALL, List.of(Map.of("node", node)));
  }

  /** Returns when all members have it. */
  private void insertEverywhere(int id) {
    orders.withWriteConcern(WriteConcern.W3).insertOne(doc("{_id: %d}".formatted(id)));
  }

  /** The member catches up only when the read waits on it, or has ended without waiting. */
  private <T> T whileItLags(Supplier<T> read) {
    CompletableFuture<T> result =
        CompletableFuture.supplyAsync(read, work -> new Thread(work).start());
    BsonDocument running =
        doc(
            "{currentOp: 1, 'command.find': {$exists: true}, 'command.$db': '%s'}"
                .formatted(r.database));
    await()
        .until(() -> result.isDone() || !servers.run(member, running).getArray("inprog").isEmpty());
    servers.resumeReplication(member);
    return result.join();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aChunkWaitsForALaggingSecondary(boolean exact) {
    insertEverywhere(1);
    try (CopySource source = opener.copying(CopyState.Edits.NONE)) {
      Copying copying = Copying.of(source, r.named("orders"));
      servers.holdReplication(member);
      orders.insertOne(doc("{_id: 2}"));
      long time = source.now();

      Outcome read = whileItLags(() -> copying.read(Copying.ALL, time, exact, 10));

      assertThat(Copying.keys(read)).hasSize(2);
      assertThat(((Outcome.Rows) read).readAt()).isGreaterThanOrEqualTo(time);
    }
  }

  @Test
  void theStreamDoesNotWaitForTheLaggingSecondaryOfSnapshots() {
    insertEverywhere(1);
    Secondaries ofSnapshots = new Secondaries(Reads.SNAPSHOTS, tagged.tagSets());
    try (CopySource source =
        new MongoSourceOpener(r.options().with(ofSnapshots)).copying(CopyState.Edits.NONE)) {
      UUID uuid = source.list(source.now()).copyable().get(r.named("orders")).uuid();
      servers.holdReplication(member);
      orders.insertOne(doc("{_id: 2}"));

      Outcome found =
          source.find(
              new CopySource.Wanted(
                  r.named("orders"), List.of(new BsonInt32(2)), source.now(), true, false, uuid));

      assertThat(Copying.keys(found)).hasSize(1);
    }
  }

  @Test
  void aCappedCloneIsNotReadBeforeTheSecondaryHasAllOfIt() {
    orders.insertMany(IntStream.range(0, 50).mapToObj(i -> doc("{_id: " + i + "}")).toList());
    insertEverywhere(50);
    // A named collection is listed without a read on the secondary.
    try (CopySource source =
        new MongoSourceOpener(r.collections("orders", "clone").options().with(tagged))
            .copying(CopyState.Edits.NONE)) {
      long before = source.now();
      Copying.of(source, r.named("orders")).read(Copying.ALL, before, false, 1);
      servers.holdReplication(member);
      r.db()
          .runCommand(
              doc("{cloneCollectionAsCapped: 'orders', toCollection: 'clone', size: 1000000}"));
      Copying clone = Copying.of(source, r.named("clone"));

      assertThat(Copying.keys(whileItLags(() -> clone.read(Copying.ALL, before, 100)))).hasSize(51);
    }
  }

  private Source withoutLookups(StartFrom first) {
    return new MongoSourceOpener(r.options().with(tagged).withoutLookup())
        .open(Optional.empty(), first, CopyState.Edits.NONE);
  }

  @Test
  void aNewStreamBeginsAtThePrimarysTime() {
    insertEverywhere(1);
    servers.holdReplication(member);
    orders.insertOne(doc("{_id: 2}"));
    try (Source source = withoutLookups(new StartFrom.Now())) {
      orders.insertOne(doc("{_id: 3}"));
      assertThat(source.poll(1).through()).isGreaterThanOrEqualTo(source.opened());
      servers.resumeReplication(member);

      assertThat(Reading.take(source, 1))
          .extracting(Reading::brief)
          .containsExactly("insert orders 3");
    }
  }

  @Test
  void aPositionAheadOfTheSecondaryCompletesNoTransaction() {
    insertEverywhere(1);
    Position first;
    try (Source primary = r.now();
        var session = r.client().startSession()) {
      servers.holdReplication(member);
      session.withTransaction(
          () -> orders.insertMany(session, List.of(doc("{_id: 2}"), doc("{_id: 3}"))));
      first = Reading.take(primary, 1).getFirst().event().position();
    }
    try (Source source = withoutLookups(new StartFrom.After(first))) {
      Batch nothing = source.poll(1);

      assertThat(nothing.changes()).isExhausted();
      assertThat(nothing.through()).isEqualTo(first);
      assertThat(ClusterTime.isAfter(nothing.frontier(), first.clusterTime())).isFalse();
      assertThat(nothing.sourceTime().getValue())
          .as("lag counts from the primary's time")
          .isGreaterThanOrEqualTo(first.clusterTime());
      servers.resumeReplication(member);
      assertThat(Reading.take(source, 1))
          .extracting(Reading::brief)
          .containsExactly("insert orders 3");
    }
  }

  @Test
  void aStreamLeavesAMemberThatIsElected() {
    insertEverywhere(1);
    MongoSourceOpener any =
        new MongoSourceOpener(
            r.options()
                .with(new Secondaries(Reads.ALL, List.of(Map.of("node", "" + member), Map.of()))));
    Source first = any.open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE);
    Position position = first.opened();
    try (first) {
      servers.elect(member);
      orders.updateOne(doc("{_id: 1}"), doc("{$set: {n: 1}}"));
      BooleanSupplier patient = Patience.begin();

      assertThatThrownBy(
              () -> {
                while (patient.getAsBoolean()) {
                  first.poll(100);
                }
              })
          .isInstanceOfSatisfying(
              MillraceException.class,
              e -> assertThat(e.failure()).isInstanceOf(Failure.Transient.class));
    }
    try (Source next =
        any.open(Optional.empty(), new StartFrom.After(position), CopyState.Edits.NONE)) {
      assertThat(((Change.Upsert) Reading.take(next, 1).getFirst()).document().toDocument())
          .isEqualTo(doc("{_id: 1, n: 1}"));
    }
  }

  private List<Finding> check(String uri, Secondaries secondaries) {
    return new Preflight(r.options(uri).with(secondaries), Optional.empty()).run();
  }

  @Test
  void thePrimaryIsNotReadEvenIfOnlyItHasTheTags() {
    insertEverywhere(1);
    Secondaries primary = secondaries(Integer.toString(servers.awaitPrimary()));
    try (CopySource source =
        new MongoSourceOpener(r.options().with(primary)).copying(CopyState.Edits.NONE)) {
      assertThatThrownBy(() -> Copying.of(source, r.named("orders")))
          .isInstanceOfSatisfying(
              MillraceException.class,
              e -> {
                assertThat(e.failure()).isInstanceOf(Failure.Transient.class);
                assertThat(e.failure().code()).isEqualTo("MR-SOURCE-NO-SECONDARY");
              });
    }
  }

  @Test
  void anOptionalSecondaryServesReadsUntilItNoLongerMatches() {
    insertEverywhere(1);
    Secondaries optional = new Secondaries(Reads.SNAPSHOTS, tagged.tagSets(), true);
    try (CopySource source =
        new MongoSourceOpener(r.options().with(optional)).copying(CopyState.Edits.NONE)) {
      Copying copying = Copying.of(source, r.named("orders"));
      servers.holdReplication(member);
      orders.insertOne(doc("{_id: 2}"));
      long time = source.now();
      assertThat(Copying.keys(whileItLags(() -> copying.read(Copying.ALL, time, false, 10))))
          .hasSize(2);

      servers.reconfigure(it -> it.getArray("members").get(member).asDocument().remove("tags"));
      try {
        servers.holdReplication(member);
        await()
            .ignoreExceptionsInstanceOf(MillraceException.class)
            .until(() -> {
              // Only the primary can answer as of this time.
              orders.updateOne(doc("{_id: 2}"), doc("{$inc: {n: 1}}"));
              return Copying.keys(copying.read(Copying.ALL, source.now(), false, 10)).size() == 2;
            });
      } finally {
        servers.resumeReplication(member);
        servers.tagNodes();
      }
    }
  }

  @Test
  void checkRefusesADirectConnection() {
    assertThat(check(servers.directUri(servers.awaitPrimary()), tagged).getLast().code())
        .isEqualTo("MR-SOURCE-NO-SECONDARY");
  }

  @Test
  void checkPointsFromTheUrisPreferenceToTheSettingWhichTakesItsTags() {
    String uri = servers.uri() + "&readPreference=secondary&readPreferenceTags=node:" + member;

    assertThat(check(uri, Secondaries.NONE))
        .extracting(Finding::code)
        .contains("MR-SOURCE-READ-PREFERENCE");
    assertThat(check(uri, new Secondaries(Reads.ALL, List.of())))
        .noneMatch(finding -> finding.code().equals("MR-SOURCE-READ-PREFERENCE"))
        .anyMatch(
            finding -> finding.message().endsWith("from a secondary with the tags node:" + member));
  }
}
