package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.lab.Lab;
import dev.millrace.lab.S3Server;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.SchemaTypes;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.targets.SinkOpener;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonInt32;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whole pipelines from a real MongoDB, and readers that share no code with the writer. */
@NeedsServers
@GuardsData
class IcebergPipelineTest {
  private final String database = Lab.freshName("lake");
  private final MongoCollection<Document> orders =
      Lab.mongo().client().getDatabase(database).getCollection("orders");
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final Map<String, String> forPython = new HashMap<>();
  private final Map<String, String> forSpark = new HashMap<>();
  @TempDir Path folder;
  private TestLake lake;
  private int nextId;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T keep(T resource) {
    opened.add(resource);
    return resource;
  }

  private void use(String storage) throws Exception {
    if (storage.equals("local")) {
      lake = keep(new TestLake(folder));
      forPython.put("uri", "sqlite:///" + folder.resolve("lake/catalog.db"));
      forSpark.putAll(
          Map.of(
              "type",
              "jdbc",
              "uri",
              "jdbc:sqlite:" + folder.resolve("lake/catalog.db"),
              "warehouse",
              folder.resolve("lake").toString()));
      return;
    }
    S3Server s3 = keep(S3Server.start());
    forSpark.putAll(s3.icebergProperties());
    forSpark.putAll(
        Map.of(
            "type",
            "rest",
            "uri",
            keep(new RestServer(folder, S3Server.BUCKET, s3.icebergProperties())).uri()));
    forPython.putAll(forSpark);
    lake =
        keep(
            new TestLake(
                folder,
                "warehouse: '%s', catalog: %s"
                    .formatted(S3Server.BUCKET, new Document(forSpark).toJson())));
  }

  private Supervisor run(String settings) {
    IcebergTarget target = lake.target(settings);
    Set<Operation> all = EnumSet.allOf(Operation.class);
    MongoSourceOptions source =
        new MongoSourceOptions(
            Lab.mongo().uri(),
            new Scope(database, List.of(), Set.of()),
            Subset.ALL,
            all,
            FullDocument.LOOKUP,
            PreImage.OFF,
            0);
    PipelinePlan plan =
        new PipelinePlan(
            "shop",
            new MongoSourceOpener(source),
            SinkOpener.of(
                target.traits(),
                context -> target.open(context.withTypes(new SchemaTypes(source)))),
            () -> target.parts().positions().orElseThrow().open("shop"),
            new StartFrom.Now(),
            all,
            32L << 20,
            16L << 20,
            Duration.ofMillis(300),
            Patience.LIMIT,
            new CopyPlan(
                CopyPlan.Snapshot.INITIAL, 1, 8L << 20, true, CopyPlan.HistoryLost.RESNAPSHOT));
    Supervisor pipeline =
        keep(new Supervisor(plan, new SoloLeadership(), new CheckpointStore.Owner("test", "")));
    pipeline.start();
    await()
        .untilAsserted(() ->
            assertThat(pipeline.copy().commit().consistent()).as("%s", pipeline.state()).isTrue());
    return pipeline;
  }

  private void insert(int count) {
    orders.insertMany(
        Stream.generate(() ->
                new Document("_id", nextId++)
                    .append("n", 0)
                    .append("price", nextId + 0.25)
                    .append("city", "Zürich 東京"))
            .limit(count)
            .toList());
  }

  private void updateAndDelete(int round) {
    orders.updateMany(Filters.mod("_id", 50, 0), Updates.inc("n", 1));
    orders.deleteMany(Filters.mod("_id", 100, round));
    insertAndAwait();
  }

  private void insertAndAwait() {
    insert(1);
    await().until(() -> lake.column("orders", "_id").contains(nextId - 1L));
  }

  @Test
  void countsWrittenChangesAsLagUntilARequestOrAStopCommitsThem() throws Exception {
    use("local");
    insert(3);
    Supervisor pipeline = run("commit_interval: 1h");
    assertThat(lake.rows("orders")).hasSize(3);
    long delivered = pipeline.metrics().events();

    insert(1);
    await().until(() -> pipeline.metrics().lagSeconds() >= 2);
    assertThat(lake.rows("orders")).hasSize(3);
    assertThat(pipeline.metrics().events()).isEqualTo(delivered);

    pipeline
        .request(
            new CopyRequest.Renew(new Namespace(database, "orders"), List.of(new BsonInt32(3))))
        .join();
    assertThat(lake.rows("orders")).hasSize(4);
    await().until(() -> pipeline.metrics().lagSeconds() == 0);

    // A large row goes to a file at once, and its new column shows that.
    orders.insertOne(new Document("_id", 4).append("large", "x".repeat(3 << 20)));
    await().until(() -> lake.table("orders").schema().findField("large") != null);
    assertThat(lake.rows("orders")).hasSize(4);
    pipeline.close();
    assertThat(lake.rows("orders")).hasSize(5);
  }

  @ParameterizedTest
  @CsvSource({"2, local", "3, local", "2, s3", "3, s3"})
  @EnabledIfSystemProperty(named = "full", matches = "true")
  void otherReadersSeeExactlyTheDocumentsAlsoAfterSparkHasCompacted(int version, String storage)
      throws Exception {
    use(storage);
    insert(2_000);
    try (Supervisor pipeline = run("commit_interval: 100ms, format_version: " + version)) {
      IntStream.range(1, 5).forEach(this::updateAndDelete);
      assertThat(pipeline.metrics().restarts()).isZero();
    }

    // Two compactions of the same files would conflict, and Spark's would fail.
    Supervisor pipeline = run("commit_interval: 3s, maintenance: false");
    IntStream.range(5, 7).forEach(this::updateAndDelete);
    assertReadersSeeTheDocuments();
    Generation before = generation();
    OtherEngines engines = keep(new OtherEngines(folder));
    Process spark =
        engines.start(
            OtherEngines.SPARK,
            "compact_table.py",
            new Document(forSpark).toJson(),
            OtherEngines.sparkJars());
    int round = 10;
    while (spark.isAlive()) {
      if (spark.inputReader().ready() && "next".equals(spark.inputReader().readLine())) {
        updateAndDelete(round++);
        spark.outputWriter().append('\n').flush();
      }
      insertAndAwait();
    }
    engines.assertSuccess(spark);
    updateAndDelete(round);
    pipeline.close();

    assertThat(generation()).as("no new snapshot").isEqualTo(before);
    assertReadersSeeTheDocuments();
  }

  private Generation generation() {
    return lake.state()
        .parsedCheckpoint()
        .orElseThrow()
        .copy()
        .collections()
        .get(new Namespace(database, "orders"))
        .generation();
  }

  private void assertReadersSeeTheDocuments() throws Exception {
    assertThat(lake.table("orders").currentSnapshot().summary().get("total-delete-files"))
        .isNotEqualTo("0");
    Path output = folder.resolve("rows.json");
    OtherEngines engines = keep(new OtherEngines(folder));
    engines.assertSuccess(
        engines.start(
            OtherEngines.READERS,
            "read_table.py",
            new Document(forPython).toJson(),
            output.toString()));
    List<String> expected =
        orders
            .find()
            .map(it -> List.of(it.get("_id"), it.get("n"), it.get("price"), it.toJson()).toString())
            .into(new ArrayList<>());
    Document found = Document.parse(Files.readString(output));
    for (String reader : List.of("pyiceberg", "chdb")) {
      assertThat(found.getList(reader, Object.class))
          .map(Object::toString)
          .as(reader)
          .containsExactlyInAnyOrderElementsOf(expected);
    }
  }
}
