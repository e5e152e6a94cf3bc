package dev.millrace.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.ReplaceOptions;
import dev.millrace.cli.Ran;
import dev.millrace.harness.Relay;
import dev.millrace.harness.RelayFixture;
import dev.millrace.lab.Ports;
import dev.millrace.lab.PostgresServer;
import dev.millrace.sql.database.Queries;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Patience;
import dev.millrace.testing.Postgres18;
import dev.millrace.testing.Repository;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BinaryVector;
import org.bson.Document;
import org.junit.jupiter.api.Test;

/**
 * Runs the examples of docs/guides/own-tables.md. Their answers must equal those that MongoDB
 * computes, also after updates and a kill.
 */
@GuardsData
class OwnTablesTest extends RelayFixture {
  private static final String PAGE =
      Repository.read(Repository.root().resolve("docs/guides/own-tables.md"));
  private static final int DOCUMENTS = 60;

  private final PostgresServer postgres = Postgres18.server();
  private final Random random = new Random(1);

  private static List<String> blocks(String language, String start) {
    return Pattern.compile("(?s)```" + language + "\n(" + start + ".*?)```")
        .matcher(PAGE)
        .results()
        .map(it -> it.group(1))
        .toList();
  }

  private static String sql(String start) {
    return blocks("sql", Pattern.quote(start)).getFirst();
  }

  private MongoCollection<Document> documents(String collection) {
    return collection(collection).withDocumentClass(Document.class);
  }

  private void execute(String sql) throws SQLException {
    try (Connection target = DriverManager.getConnection(postgres.url(database))) {
      Queries.execute(target, sql);
    }
  }

  private List<String> query(String sql) throws SQLException {
    try (Connection target = DriverManager.getConnection(postgres.url(database))) {
      return Queries.texts(target, sql);
    }
  }

  /** Joins the page's pipelines in one file. */
  private Path configure() throws IOException {
    String pipelines =
        blocks("yaml", "pipelines:").stream()
            .map(it -> it.replaceFirst("pipelines:\n", ""))
            .collect(Collectors.joining());
    return Files.writeString(
        folder.resolve("millrace.yaml"),
        "http: {port: %d, token: t}\npipelines:\n".formatted(Ports.free())
            + pipelines
                .replace("${MONGO_URI}", mongo().uri(database))
                .replace("${POSTGRES_URL}", postgres.uri(database))
                .replace("    source:", "    " + Patience.YAML + "\n    source:"));
  }

  /** Gives each document new values. Those of every tenth do not fit. */
  private void writeAll() {
    for (int id = 0; id < DOCUMENTS; id++) {
      boolean fits = id % 10 != 0;
      Document key = new Document("_id", id);
      ReplaceOptions upsert = new ReplaceOptions().upsert(true);
      Document invoice =
          new Document("state", fits ? List.of("sent", "paid").get(random.nextInt(2)) : "lost")
              .append("amount", BigDecimal.valueOf(random.nextInt(100_000), 2))
              .append("issuedAt", id % 2 == 0 ? "2026-05-01T08:30:00Z" : Instant.EPOCH)
              .append("tags", random.nextBoolean() ? List.of("export", "gift") : List.of());
      documents("invoices").replaceOne(key, invoice, upsert);
      float[] numbers = {random.nextFloat(), random.nextFloat(), random.nextFloat()};
      List<Double> array = IntStream.range(0, 3).mapToObj(i -> (double) numbers[i]).toList();
      Object embedding = id % 2 == 0 ? array : BinaryVector.floatVector(numbers);
      documents("passages")
          .replaceOne(
              key,
              new Document("title", "p" + id)
                  .append("embedding", fits ? embedding : List.of())
                  .append("numbers", fits ? array : null),
              upsert);
      Document point =
          new Document("type", "Point")
              .append("coordinates", List.of(random.nextDouble(6, 9), random.nextDouble(46, 48)));
      documents("shops")
          .replaceOne(
              key,
              new Document("name", "s" + id)
                  .append("opened", "2026-05-01")
                  .append("location", fits ? point : null),
              upsert);
    }
  }

  private List<String> computed(String collection, String... stages) {
    return documents(collection)
        .aggregate(Stream.of(stages).map(Document::parse).toList())
        .map(it -> String.valueOf(it.get("answer")))
        .into(new ArrayList<>());
  }

  private void awaitAnswers() {
    List<String> sum =
        computed(
            "invoices",
            "{$match: {state: 'paid', tags: 'export'}}",
            "{$group: {_id: 0, answer: {$sum: '$amount'}}}");
    List<String> similar =
        computed(
            "passages",
            "{$match: {numbers: {$ne: null}}}",
            """
            {$project: {answer: '$title', cosine: {$divide: [
              {$add: [{$first: '$numbers'}, {$multiply: [0.5, {$arrayElemAt: ['$numbers', 1]}]}]},
              {$sqrt: {$sum: {$map: {input: '$numbers', in: {$pow: ['$$this', 2]}}}}}]}}}
            """,
            "{$sort: {cosine: -1}}",
            "{$limit: 3}");
    List<String> nearest =
        computed(
            "shops",
            "{$geoNear: {near: {type: 'Point', coordinates: [7.44, 46.95]}, distanceField: 'meters'}}",
            "{$limit: 3}",
            "{$project: {answer: '$name'}}");
    await()
        .ignoreExceptions()
        .untilAsserted(() -> {
          assertThat(query(sql("SELECT sum(amount)"))).isEqualTo(sum).hasSize(1);
          assertThat(query(sql("SELECT title"))).isEqualTo(similar).hasSize(3);
          assertThat(query(sql("SELECT name"))).isEqualTo(nearest).hasSize(3);
          assertThat(query(sql("SELECT id, _mismatches"))).hasSize(DOCUMENTS / 10);
        });
  }

  @Test
  void theExamplesAnswerAsMongoDbDoes() throws Exception {
    postgres.createDatabase(database);
    execute("CREATE EXTENSION vector; CREATE EXTENSION postgis");
    execute(sql("CREATE TYPE invoice_state") + sql("CREATE TABLE shops"));
    documents("shops").createIndex(new Document("location", "2dsphere"));
    writeAll();
    String file = configure().toString();

    execute("ALTER TABLE invoices ADD customer text NOT NULL");
    assertThat(Ran.of(List.of("check"), file).out().replaceAll("\\s+", " "))
        .contains(
            "issuedAt to issued_at (timestamp with time zone)",
            "embedding (vector(3))",
            "column customer: it needs a value");
    execute("ALTER TABLE invoices DROP customer");

    Relay millrace = relay("millrace", Map.of(), file);
    millrace.run();
    awaitAnswers();
    execute(sql("CREATE INDEX ON passages") + sql("ALTER TABLE shops"));
    writeAll();
    millrace.kill();
    writeAll();
    millrace.run();
    awaitAnswers();

    execute(
        "UPDATE passages SET embedding = '[9, 9, 9]' WHERE id = '1'; UPDATE shops SET location = 'POINT(0 0)' WHERE id = '1'");
    assertThat(Ran.of(List.of("verify", "-p", "billing"), file).code()).isZero();
    for (String pipeline : List.of("search", "places")) {
      assertThat(Ran.of(List.of("verify", "--repair", "-p", pipeline), file).out())
          .contains("\"missing\":0,\"different\":1,\"extra\":0", "\"repaired\":1,");
    }
    awaitAnswers();
  }
}
