package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.harness.Relay;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.PostgresImage;
import dev.millrace.lab.SearchApi;
import dev.millrace.lab.SearchServer;
import dev.millrace.lab.SinkImage;
import dev.millrace.lab.SqliteImage;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.RestoredMongo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** As {@link UpgradeTest}, for live views, scans, search indexes and the table writer's records. */
@NeedsServers
@GuardsData
class UpgradeFromC7fd6c4bTest extends UpgradeFixture {
  private static final String PREFIX = "c7fd6c4b_";
  private static final String NO_SNAPSHOT = "Copied 0 documents";

  @AutoClose private MongoServers standalone;

  /** A replica set that Millrace scans with only the role {@code read}. */
  @AutoClose private MongoServers guarded;

  private SearchApi search;

  @BeforeAll
  void upgrade(@TempDir Path folder) throws Exception {
    try (ExecutorService starts = Executors.newCachedThreadPool()) {
      Future<SearchServer> server =
          starts.submit(() -> Lab.search(SearchServer.Product.OPENSEARCH));
      Future<MongoServers> alone =
          starts.submit(MongoServers.builder().kind(MongoServers.Kind.STANDALONE)::start);
      Future<MongoServers> withLogins = starts.submit(MongoServers.builder().auth()::start);
      restore("c7fd6c4b", folder);
      standalone = alone.get();
      guarded = withLogins.get();
      search = server.get().api();
      variables.put("SEARCH", server.get().url());
    }
    restoreScannedServers();
    RestoredIndexes.load(released.file("search.jsonl"), search);
    assertFixtureHasTheFormats();
    variables.put("SCAN_RATE", "10000");

    collection("shop", "customers").updateOne(Filters.eq(1), Updates.set("name", "Ada"));
    collection("shop", "orders").deleteOne(Filters.eq(0));
    collection("catalog", "products").deleteOne(Filters.eq(0));
    collection("blocked", "items").deleteOne(Filters.eq(0));
    collection("rebuilt", "items").deleteOne(Filters.eq(0));
    start();
    collection("shop", "lines").insertOne(Document.parse("{_id: 7, order: 2, price: 3}"));
    collection("catalog", "products").updateOne(Filters.eq(1), Updates.set("origin", "Japan"));
    collection("catalog", "articles").insertOne(Document.parse("{_id: 3, n: 3}"));
    relay.awaitDelivered(now());
  }

  private void restoreScannedServers() throws Exception {
    RestoredMongo.load(released.file("standalone.bson.gz"), standalone);
    RestoredMongo.load(released.file("reader.bson.gz"), guarded);
    guarded.runOnPrimary(
        Document.parse(
            "{createUser: 'reader', pwd: 'reader', roles: [{role: 'read', db: 'finished'}, {role: 'read', db: 'killed'}]}"));
    variables.put("STANDALONE", standalone.uri());
    variables.put("READER", guarded.uri("reader", "reader", ""));
  }

  private void assertFixtureHasTheFormats() throws Exception {
    assertThat(search.count(PREFIX + "blocked_millrace_suspended")).isOne();
    assertThat(search.count(PREFIX + "rebuilt_items-Next")).isBetween(1L, 59L);
    for (SinkImage killed : List.of(postgres("killed"), sqlite("killed"))) {
      assertThat(killed.ids(new MongoNamespace("killed.items")))
          .as("one row more than the source has")
          .hasSize(60);
    }
  }

  @AfterAll
  void deleteIndexes() {
    if (relay != null) {
      relay.close();
    }
    if (search != null) {
      search.deleteIndexes(PREFIX);
    }
  }

  @Test
  void viewsWithTheSameDefinitionsContinue() throws Exception {
    assertResumedWithoutSnapshot("views_postgres");
    SinkImage image = postgres("views");
    assertHas(image, shop(), "open_orders", "open_totals", "customers");
    assertThat(ask("views_postgres", "verify")).contains("\"collections\":5,", "\"documents\":22,");
  }

  @Test
  void aViewInASearchIndexContinues() {
    assertResumedWithoutSnapshot("views_search");
    assertIndexHas("views_open_orders", shop().getCollection("open_orders"));
  }

  @Test
  void aCopyOfViewsFindsThePositionOfItsUnnamedPipeline() throws Exception {
    assertThat(copyView("views_only")).contains(NO_SNAPSHOT);
  }

  /** The released version gave both copies one pipeline, so only the later one has a position. */
  @Test
  void bothCopiesContinueInATargetWhereThatOfViewsRanLast() throws Exception {
    assertThat(copyView("views_last")).contains(NO_SNAPSHOT);
    copyCollections("views_last");
    assertHas(sqlite("views_last"), shop(), "open_orders");
  }

  /** The released version emptied the view's table in its second copy. */
  @Test
  void bothCopiesContinueInATargetWhereThatOfCollectionsRanLast() throws Exception {
    assertThat(copyCollections("collections_last")).contains(NO_SNAPSHOT);
    copyView("collections_last");
    assertHas(sqlite("collections_last"), shop(), "customers", "orders", "lines");
  }

  @Test
  void aStandaloneIsRecognizedAndScannedAgain() throws Exception {
    MongoDatabase source = standalone.client().getDatabase("finished");
    changeItems(source);
    source.getCollection("dropped").drop();
    millrace("copy", standalone.uri("finished"), sqliteFile("finished").toString());
    assertThat(sqlite("finished").namespaces())
        .containsExactly(new MongoNamespace("finished.items"));
    assertHas(sqlite("finished"), source, "items");
  }

  @Test
  void aReplicaSetIsScannedAgainWithOnlyTheRoleRead() throws Exception {
    MongoDatabase source = guarded.client().getDatabase("finished");
    changeItems(source);
    millrace(
        "copy",
        guarded.uri("reader", "reader", "finished"),
        Objects.requireNonNull(variables.get("POSTGRES")),
        "--scan",
        "--collections=items,dropped,sums",
        "--set=schema=finished");
    assertHas(postgres("finished"), source, "items", "dropped", "sums");
  }

  /** The killed scan has noted the first rows as unchanged, which must not keep them. */
  @Test
  void aKilledScanBeginsAgain() throws Exception {
    for (MongoServers server : List.of(standalone, guarded)) {
      changeItems(server.client().getDatabase("killed"));
    }
    Map<String, String> own = new HashMap<>(variables);
    own.put("HTTP_PORT", "0");
    try (Relay scans = new Relay(released.folder, "scans", own, "run", file("scans.yaml"))) {
      scans.run();
      scans.until(
          "scanned",
          true,
          () ->
              compare(postgres("killed"), standalone.client().getDatabase("killed"), "items")
                      .equal()
                  && compare(sqlite("killed"), guarded.client().getDatabase("killed"), "items")
                      .equal());
    }
  }

  @Test
  void searchIndexesKeepTheirDocumentsAndMappings() {
    assertResumedWithoutSnapshot("search");
    assertIndexHas("catalog_articles", collection("catalog", "articles"));
    assertThat(ids("catalog_products", "*")).containsExactly("1", "2", "3", "4");
    assertThat(ids("catalog_products", "origin:japan")).containsExactly("1");
    assertThat(ids("catalog_products", "price:1.5")).containsExactly("1", "2", "3");
    assertThat(ids("catalog_products", "_millrace.lacks:price")).containsExactly("4");
  }

  @Test
  void aDeadLetterInASearchIndexIsListedAndReplayed() {
    assertThat(ask("search", "deadletters", "list")).contains("catalog.strict", "1 dead letter");
    search.call(
        "PUT " + PREFIX + "catalog_strict/_mapping", "{properties: {unmapped: {type: 'long'}}}");
    ask("search", "deadletters", "replay", "--all");
    assertThat(ask("search", "deadletters", "list")).isEqualTo("no dead letters\n");
    assertIndexHas("catalog_strict", collection("catalog", "strict"));
    assertThat(ask("search", "verify")).contains("\"collections\":3,", "\"documents\":11,");
  }

  @Test
  void aSuspendedIndexCatchesUp() {
    awaitConsistent("suspended");
    assertResumed("suspended");
    // A slow catch-up prints a line of progress, like a snapshot.
    assertThat(relay.said())
        .doesNotContainPattern(snapshotLine("suspended") + ".* (begins|resumes)");
    assertIndexHas("blocked_items", collection("blocked", "items"));
    assertThat(ids("blocked_millrace_suspended", "*")).isEmpty();
  }

  @Test
  void aKilledRebuildIsCompleted() {
    assertResumed("rebuilding");
    awaitConsistent("rebuilding");
    assertThat(relay.said()).contains(snapshotLine("rebuilding") + "rebuilt.items resumes");
    assertThat(get("rebuilt_items/_mapping").values())
        .extracting(it -> it.at("/mappings/properties/n/type").asString())
        .containsExactly("keyword");
    assertIndexHas("rebuilt_items", collection("rebuilt", "items"));
  }

  private MongoDatabase shop() {
    return database("shop");
  }

  /** Checks the view's table, and returns the summary. */
  private String copyView(String target) throws Exception {
    String summary =
        millrace(
            "copy",
            released.mongo.uri("shop"),
            sqliteFile(target).toString(),
            "--views=open_orders");
    assertHas(sqlite(target), shop(), "open_orders");
    return summary;
  }

  /** Checks the collections' tables, and returns the summary. */
  private String copyCollections(String target) throws Exception {
    String summary = millrace("copy", released.mongo.uri("shop"), sqliteFile(target).toString());
    assertHas(sqlite(target), shop(), "customers", "orders", "lines");
    return summary;
  }

  private static void changeItems(MongoDatabase database) {
    MongoCollection<Document> items = database.getCollection("items");
    items.deleteOne(Filters.eq(0));
    items.updateOne(Filters.eq(1), Updates.set("n", -1));
    items.insertOne(new Document("_id", 100).append("n", 100));
  }

  private SinkImage sqlite(String name) throws Exception {
    return SqliteImage.read(sqliteFile(name));
  }

  private SinkImage postgres(String schema) throws Exception {
    return PostgresImage.read(released.postgres(), schema);
  }

  private void assertIndexHas(String index, MongoCollection<Document> source) {
    List<Document> found = new ArrayList<>();
    for (JsonNode hit : hits(index, "*")) {
      Document document = Document.parse(hit.path("_source").toString());
      document.remove("_millrace");
      found.add(document.append("_id", Integer.valueOf(hit.path("_id").asString())));
    }
    assertThat(found).containsExactlyInAnyOrderElementsOf(source.find().into(new ArrayList<>()));
  }

  private List<String> ids(String index, String query) {
    return hits(index, query).valueStream().map(it -> it.path("_id").asString()).sorted().toList();
  }

  private JsonNode hits(String index, String query) {
    search.call("POST " + PREFIX + index + "/_refresh");
    return get(index + "/_search?size=100&q=" + query).at("/hits/hits");
  }

  private JsonNode get(String path) {
    return JsonMapper.shared().readTree(search.send("GET " + PREFIX + path, new byte[0]));
  }
}
