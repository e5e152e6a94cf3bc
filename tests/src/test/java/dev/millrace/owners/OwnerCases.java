package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.RenameCollectionOptions;
import dev.millrace.cli.Ran;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.MillraceException;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What must hold for every target in which several pipelines can meet. */
@NeedsServers
@GuardsData
abstract class OwnerCases {
  static final String ARCHIVE = ", operations: [insert, update, replace]";

  static final String SLOW_SCAN = ", scan: always, scan_every: 1h";

  final String database = Lab.freshName("owners");
  private final MongoClient productionClient = MongoClients.create(Lab.mongo().uri());
  private final MongoClient stagingClient = MongoClients.create(Lab.standalone().uri());
  final MongoDatabase production = productionClient.getDatabase(database);
  final MongoDatabase staging = stagingClient.getDatabase(database);
  private final List<Neighbour> all = new ArrayList<>();
  @TempDir Path folder;

  /** The keys of {@code sink} in a file, which all pipelines of a test share. */
  abstract String sink();

  /** Leaves the state as a release without owners has written it. */
  abstract void forgetOwners() throws Exception;

  @AfterEach
  void stopAll() {
    all.forEach(Neighbour::close);
    production.drop();
    staging.drop();
    productionClient.close();
    stagingClient.close();
  }

  /** The further keys of the source, the sink and the pipeline each follow a comma. */
  Neighbour pipeline(String name, MongoServers source, String ofSource, String ofSink, String more)
      throws IOException {
    all.add(
        new Neighbour(
            folder,
            "{name: %s, source: {uri: '%s'%s}, sink: {%s%s}%s}"
                .formatted(name, source.uri(database), ofSource, sink(), ofSink, more)));
    return all.getLast();
  }

  Neighbour ofProduction(String name, String ofSource) throws IOException {
    return pipeline(name, Lab.mongo(), ofSource, "", "");
  }

  Neighbour ofStaging() throws IOException {
    return pipeline("staging", Lab.standalone(), ", scan: auto", "", "");
  }

  static void insert(MongoDatabase into, String collection, int from, int to) {
    into.getCollection(collection)
        .insertMany(
            IntStream.range(from, to)
                .mapToObj(it -> new Document("_id", it).append("n", it))
                .toList());
  }

  @Test
  void anotherSourceGetsATableOnlyWithOverwrite() throws IOException {
    insert(production, "orders", 0, 5);
    insert(production, "users", 0, 1);
    insert(staging, "orders", 100, 102);
    insert(staging, "trials", 0, 3);
    Neighbour owner = ofProduction("production", "").start().awaitConsistent();
    owner.close();
    Neighbour other = ofStaging();

    Ran check = other.command("check");
    assertThat(check.out()).contains("MR-TABLE-FOREIGN", "pipeline production", "not ready");
    assertThat(other.start().awaitSuspended("orders"))
        .contains("pipeline production", "--overwrite");
    other.awaitRows("trials", 3);
    assertThat(owner.keys("orders")).hasSize(5);

    owner.start();
    other.startOverwriting().awaitConsistent().awaitRows("orders", 2);
    insert(production, "orders", 5, 6);
    insert(production, "users", 1, 2);

    assertThat(owner.awaitSuspended("orders")).contains("pipeline staging");
    assertThat(owner.awaitRows("users", 2).keys("orders")).hasSize(2);
  }

  @Test
  void aRenamedPipelineFollowsOnceTheOldOneHasStopped() throws IOException {
    insert(production, "orders", 0, 5);
    Neighbour old = ofProduction("old", "").start().awaitConsistent();
    Neighbour next = ofProduction("next", "").start();
    assertThat(next.awaitSuspended("orders")).contains("pipeline old", "has not stopped");

    old.close();
    production.getCollection("orders").deleteOne(new Document("_id", 0));

    next.start().awaitConsistent().awaitRows("orders", 4);
    assertThat(old.start().awaitSuspended("orders")).contains("pipeline next");
  }

  @Test
  void aPipelineWithAFilterGetsNoTableOfAnOwnerThatIsDown() throws IOException {
    insert(production, "users", 0, 5);
    Neighbour main = ofProduction("main", "").start().awaitConsistent();
    Neighbour europe = ofProduction("europe", ", filter: {n: 1}");
    main.close();

    assertThat(europe.command("check").out()).contains("MR-TABLE-FOREIGN", "filter", "not ready");
    insert(production, "invoices", 1, 2);
    europe.start().awaitRows("invoices", 1);
    insert(production, "users", 5, 6);
    main.start().awaitRows("users", 6).close();

    europe.startOverwriting().awaitRows("users", 1);
  }

  @Test
  void aNewCollectionIsLeftToTheRunningPipelineThatMasksIt() throws IOException {
    insert(production, "users", 0, 1);
    // A scan with this interval reaches no new collection during the test.
    Neighbour main =
        ofProduction("main", ", exclude: [metrics], private: {mask: [n]}" + SLOW_SCAN)
            .start()
            .awaitConsistent();
    Neighbour trial = ofProduction("trial", "").start();
    trial.awaitSuspended("users");

    insert(production, "signups", 0, 2);
    insert(production, "metrics", 0, 3);

    assertThat(trial.awaitSuspended("signups")).contains("pipeline main", "private fields");
    assertThat(trial.awaitRows("metrics", 3).keys("signups")).isEmpty();
    main.start().awaitRows("signups", 2);
  }

  @Test
  void aNewCollectionWaitsForThePipelineThatMasksItWhileThatIsDown() throws IOException {
    insert(production, "users", 0, 1);
    Neighbour main =
        ofProduction("main", ", exclude: [metrics], private: {mask: [n]}")
            .start()
            .awaitConsistent();
    Neighbour trial = ofProduction("trial", "").start();
    trial.awaitSuspended("users");
    main.close();

    insert(production, "signups", 0, 2);
    assertThat(trial.awaitSuspended("signups")).contains("pipeline main", "private fields");
    // A start looks at each waiting table again.
    insert(production, "metrics", 0, 3);
    trial.start().awaitRows("metrics", 3).awaitSnapshots();

    assertThat(trial.awaitSuspended("signups")).contains("pipeline main", "private fields");
    assertThat(trial.keys("signups")).isEmpty();
    main.start().awaitRows("signups", 2);
  }

  @Test
  void aLateRenameLeavesTheTableOfTheNewNameToItsOwner() throws IOException {
    insert(production, "products", 0, 2);
    insert(production, "upload", 0, 4);
    insert(production, "imports", 0, 1);
    Neighbour imports =
        ofProduction("imports", ", collections: [upload, imports]").start().awaitConsistent();
    imports.close();
    Neighbour shop = ofProduction("shop", ", collections: [products]").start().awaitConsistent();
    production
        .getCollection("upload")
        .renameCollection(
            new MongoNamespace(database, "products"),
            new RenameCollectionOptions().dropTarget(true));
    insert(production, "products", 4, 5);
    shop.awaitRows("products", 5).close();

    insert(production, "imports", 1, 2);
    imports.start().awaitRows("imports", 2).awaitRows("upload", 0).awaitConsistent();

    assertThat(shop.keys("products")).hasSize(5);
  }

  @Test
  void neitherTheDropOfAViewNorARepairTouchesItsTable() throws IOException {
    insert(production, "orders", 0, 5);
    production.createView("report", "orders", List.of(Document.parse("{$match: {n: {$lt: 3}}}")));
    Neighbour shop = ofProduction("shop", "").start().awaitConsistent();
    Neighbour reports = ofProduction("reports", ", views: [report]").start().awaitConsistent();
    reports.close();

    production.getCollection("report").drop();
    insert(production, "orders", 5, 6);
    shop.awaitRows("orders", 6).close();
    Ran repair = shop.command("verify", "--repair");

    assertThat(repair.code()).as(repair.err()).isZero();
    assertThat(reports.keys("report")).hasSize(3);
  }

  @Test
  void anArchiveKeepsItsRowsWhenItsSourceMoves() throws IOException {
    insert(staging, "orders", 0, 5);
    insert(production, "orders", 4, 6);
    pipeline("before", Lab.standalone(), ", scan: auto" + ARCHIVE, "", "")
        .start()
        .awaitConsistent()
        .close();
    Neighbour next = ofProduction("after", ARCHIVE);

    assertThat(next.start().awaitSuspended("orders")).contains("with its kept rows");
    next.startOverwriting().awaitConsistent().awaitRows("orders", 6);
  }

  @Test
  void aRenamedPipelineWithoutSnapshotsDeliversADrop() throws IOException {
    Neighbour old = streaming("old").start();
    insert(production, "orders", 0, 5);
    old.awaitRows("orders", 5).close();

    Neighbour next = streaming("next").start();
    production.getCollection("orders").drop();
    next.awaitRows("orders", 0);
  }

  @Test
  void aJobThatRanBeforeTheUpgradeKeepsNoDropFromTheTable() throws Exception {
    Neighbour service = streaming("service").start();
    insert(production, "orders", 0, 5);
    service.awaitRows("orders", 5).close();
    Neighbour job = streaming("job").start();
    insert(production, "orders", 5, 6);
    job.awaitRows("orders", 6).close();
    forgetOwners();

    production.getCollection("orders").drop();
    insert(production, "orders", 10, 12);
    service.start().awaitRows("orders", 2);
  }

  Neighbour streaming(String name) throws IOException {
    return pipeline(name, Lab.mongo(), "", "", ", snapshot: never");
  }

  /** Not every target can leave the state of two such pipelines by a takeover. */
  void collectTwoRegions() throws Exception {
    try (MongoServers region = MongoServers.replicaSet();
        Neighbour west = pipeline("west", region, "", "", ", snapshot: never")) {
      Neighbour east = streaming("east");
      MongoDatabase other = region.client().getDatabase(database);
      east.start();
      insert(production, "events", 0, 1);
      east.awaitRows("events", 1).close();
      other.createCollection("events");
      west.startOverwriting();
      insert(other, "events", 1, 2);
      west.awaitRows("events", 2).close();
      forgetOwners();

      west.start();
      east.start();
      for (String name : List.of("events", "next_month")) {
        insert(production, name, 2, 3);
        insert(other, name, 3, 4);
      }
      east.awaitRows("events", 4).awaitRows("next_month", 2);

      other.getCollection("events").drop();
      insert(other, "events", 4, 5);
      east.awaitRows("events", 5);

      east.close();
      Neighbour renamed = streaming("europe").start();
      insert(production, "events", 5, 6);
      insert(other, "events", 6, 7);
      renamed.awaitRows("events", 7);
    }
  }

  @Test
  void aSuccessorThatRepeatsARenameLosesNoRow() throws IOException {
    Neighbour blue = streaming("blue").start();
    insert(production, "upload", 0, 3);
    blue.awaitRows("upload", 3);
    Neighbour green = streaming("green").start();
    green.close();
    production.getCollection("upload").renameCollection(new MongoNamespace(database, "orders"));
    blue.awaitRows("orders", 3).close();
    insert(production, "users", 0, 1);

    green.start();
    await()
        .ignoreExceptionsInstanceOf(MillraceException.class)
        .until(() ->
            green.state().detail().contains("has already applied it")
                || !green.keys("users").isEmpty());
    assertThat(green.keys("orders")).hasSize(3);
  }

  @Test
  void aSuccessorRepeatsTheRenameOfACollectionThatItHasFilledItself() throws IOException {
    Neighbour blue = streaming("blue").start();
    Neighbour green = streaming("green").start();
    green.close();
    insert(production, "upload", 0, 3);
    production.getCollection("upload").renameCollection(new MongoNamespace(database, "orders"));
    blue.awaitRows("orders", 3).close();
    insert(production, "orders", 3, 4);

    green.start().awaitRows("orders", 4);
  }
}
