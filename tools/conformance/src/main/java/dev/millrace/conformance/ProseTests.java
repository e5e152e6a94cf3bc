package dev.millrace.conformance;

import com.mongodb.MongoClientSettings;
import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.DeleteOneModel;
import com.mongodb.client.model.InsertOneModel;
import com.mongodb.client.model.UpdateOneModel;
import com.mongodb.client.model.WriteModel;
import dev.millrace.lab.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;

/**
 * The tests that the specification describes only in prose. The test of command construction is in
 * {@code command-construction.yml}.
 */
final class ProseTests {
  private static final MongoNamespace NAMESPACE = new MongoNamespace(Deployment.DATABASE, "prose");
  private static final Version FAIL_COMMAND_LABELS = new Version(4, 4, 0);
  private static final Version NO_WRITES_PERFORMED = new Version(6, 0, 0);

  /** A command holds up to 16 MiB, so two of these fit, and a third needs the next command. */
  private static final String SEVEN_MIB = "x".repeat(7 << 20);

  /** Two of these do not fit into one command. */
  private static final String NINE_MIB = "x".repeat(9 << 20);

  private ProseTests() {}

  static List<Trial> all() {
    List<Trial> all = new ArrayList<>();
    all.add(test("Split batch tests: insertMany", FAIL_COMMAND_LABELS, ProseTests::inserts));
    all.add(test("Split batch tests: updates", FAIL_COMMAND_LABELS, ProseTests::updates));
    all.add(test("Split batch tests: deletes", FAIL_COMMAND_LABELS, ProseTests::deletes));
    all.add(
        skipped(
            "1. Test that retryable writes raise an exception when using the MMAPv1 storage engine",
            "no server that this driver supports has this storage engine"));
    all.add(
        test(
            "2. Test that drivers properly retry after encountering PoolClearedErrors",
            FAIL_COMMAND_LABELS,
            RetryErrors::poolCleared));
    all.add(
        test(
            "3. Test that drivers return the original error after encountering a WriteConcernError with a RetryableWriteError label",
            NO_WRITES_PERFORMED,
            RetryErrors::originalError));
    String routers = "requires several mongos; on a sharded deployment only test files run";
    all.add(
        skipped(
            "4. Test that in a sharded cluster writes are retried on a different mongos when one is available",
            routers));
    all.add(
        skipped(
            "5. Test that in a sharded cluster writes are retried on the same mongos when no others are available",
            routers));
    RetryErrors.severalErrors()
        .forEach((name, body) ->
            all.add(
                test(
                    "6. Test error propagation after encountering multiple errors, " + name,
                    NO_WRITES_PERFORMED,
                    body)));
    // Last, because it changes the primary.
    all.add(failover());
    return all;
  }

  private static Trial failover() {
    Trial test = test("Replica set failover test", FAIL_COMMAND_LABELS, Failover::run);
    return new Trial(
        test.group(),
        test.name(),
        deployment ->
            deployment.size() < Failover.MEMBERS
                ? new Verdict.Skipped("needs %d members with data".formatted(Failover.MEMBERS))
                : test.body().apply(deployment));
  }

  private static Trial skipped(String name, String reason) {
    return new Trial("prose", name, deployment -> new Verdict.Skipped(reason));
  }

  /** The steps of a test. It fails by throwing. */
  interface Body {
    void run(Fixture fixture) throws Exception;
  }

  /**
   * The fixture of a test.
   *
   * @param collection accessed through the setup client; empty at first
   * @param recorder the events of the client under test
   */
  record Fixture(
      Deployment deployment, MongoCollection<BsonDocument> collection, EventRecorder recorder) {
    /** Creates the client under test. The caller closes it. */
    MongoClient client(UnaryOperator<MongoClientSettings.Builder> more) {
      return MongoClients.create(
          more.apply(deployment.underTest(UriOptions.NONE, false).addCommandListener(recorder))
              .build());
    }

    /** Returns the test's collection, accessed through this client. */
    MongoCollection<BsonDocument> collectionOf(MongoClient client) {
      return client
          .getDatabase(NAMESPACE.getDatabaseName())
          .getCollection(NAMESPACE.getCollectionName(), BsonDocument.class);
    }

    void expectStarted(String command, int times) {
      expect("number of " + command + " commands", times, recorder.started(command));
    }
  }

  static void expect(String what, Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new Matching.Mismatch(what, expected, actual);
    }
  }

  private static Trial test(String name, Version from, Body body) {
    return new Trial(
        "prose",
        name,
        deployment -> {
          if (!deployment.topology().equals("replicaset")) {
            return new Verdict.Skipped("needs topology replicaset");
          }
          if (!deployment.version().isAtLeast(from)) {
            return new Verdict.Skipped("needs MongoDB %s or newer".formatted(from));
          }
          return run(deployment, body);
        });
  }

  private static Verdict run(Deployment deployment, Body body) {
    deployment.failPoints().off();
    EventRecorder recorder = new EventRecorder();
    MongoCollection<BsonDocument> collection =
        deployment.fill(new Case.Contents(NAMESPACE, List.of()));
    long before = deployment.failPoints().fired();
    try {
      try {
        body.run(new Fixture(deployment, collection, recorder));
      } finally {
        deployment.failPoints().offAfterWrites();
      }
      return deployment.failPoints().fired() == before
          ? new Verdict.Vacuous()
          : new Verdict.Passed("");
    } catch (Exception e) {
      return new Verdict.Failed(String.valueOf(e.getMessage()), recorder.lines());
    }
  }

  private static BsonDocument id(int id) {
    return new BsonDocument("_id", new BsonInt32(id));
  }

  /** The server commits an insert's documents together, so the first command is one commit. */
  private static void inserts(Fixture fixture) {
    BsonString text = new BsonString(NINE_MIB);
    List<InsertOneModel<BsonDocument>> three =
        IntStream.range(0, 3)
            .mapToObj(i -> new InsertOneModel<>(id(i).append("text", text)))
            .toList();
    split(fixture, 1, three);
    // The fail point stays on: the second and the third command need two attempts.
    fixture.expectStarted("insert", 5);
    expect("documents", 3L, fixture.collection().countDocuments());
  }

  /** The server commits each update separately, so the fail point skips the first command's two. */
  private static void updates(Fixture fixture) {
    List<BsonDocument> documents = IntStream.range(0, 3).mapToObj(ProseTests::id).toList();
    fixture.collection().insertMany(documents);
    BsonDocument once =
        new BsonDocument("$inc", new BsonDocument("n", new BsonInt32(1)))
            .append("$set", new BsonDocument("text", new BsonString(SEVEN_MIB)));
    split(
        fixture,
        2,
        documents.stream().map(each -> new UpdateOneModel<BsonDocument>(each, once)).toList());
    fixture.expectStarted("update", 3);
    expect(
        "documents updated exactly once",
        3L,
        fixture.collection().countDocuments(BsonDocument.parse("{n: 1}")));
  }

  /**
   * Sends more deletes than fit into one command. Only the first two and the last match a document.
   */
  private static void deletes(Fixture fixture) {
    List<BsonDocument> documents = IntStream.range(0, 3).mapToObj(ProseTests::id).toList();
    fixture.collection().insertMany(documents);
    int most =
        fixture
            .deployment()
            .admin(new BsonDocument("hello", new BsonInt32(1)))
            .getInt32("maxWriteBatchSize")
            .getValue();
    List<DeleteOneModel<BsonDocument>> requests =
        new ArrayList<>(Collections.nCopies(most + 1, new DeleteOneModel<>(id(-1))));
    requests.set(0, new DeleteOneModel<>(documents.get(0)));
    requests.set(1, new DeleteOneModel<>(documents.get(1)));
    requests.set(most, new DeleteOneModel<>(documents.get(2)));
    split(fixture, 2, requests);
    fixture.expectStarted("delete", 3);
    expect("documents", 0L, fixture.collection().countDocuments());
  }

  /**
   * Sends a bulk write that the driver must split. All commands but the first lose their reply.
   *
   * @param skip the number of commits of the first command
   */
  private static void split(
      Fixture fixture, int skip, List<? extends WriteModel<BsonDocument>> requests) {
    fixture
        .deployment()
        .failPoint(
            "{configureFailPoint: 'onPrimaryTransactionalWrite', mode: {skip: %d}}"
                .formatted(skip));
    try (MongoClient client = fixture.client(settings -> settings)) {
      fixture.collectionOf(client).bulkWrite(requests);
    }
  }
}
