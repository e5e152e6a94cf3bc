package dev.millrace.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.ReplaceOptions;
import com.mongodb.client.model.Updates;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.lab.CollectionWorkload;
import dev.millrace.lab.Lab;
import dev.millrace.targets.crate.NeedsCrate;
import dev.millrace.testing.BackgroundWriter;
import dev.millrace.testing.Repeats;
import dev.millrace.testing.Repetition;
import dev.millrace.testing.SystemTest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDateTime;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonJavaScript;
import org.bson.BsonMaxKey;
import org.bson.BsonMinKey;
import org.bson.BsonNull;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.BsonSymbol;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.bson.Document;
import org.bson.types.Decimal128;
import org.bson.types.ObjectId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** In every target, {@code verify} finds exactly the manual changes while the source is busy. */
class VerifyUnderLoadTest extends VerifyFixture {
  private final List<BackgroundWriter> hotDocuments = new ArrayList<>();

  @AfterEach
  void stopWriters() {
    hotDocuments.forEach(BackgroundWriter::stop);
  }

  @Test
  @NeedsCrate
  @SystemTest
  void reportsOnlyManualChangesInCrateDbUnderLoad() throws Exception {
    try {
      reportsOnlyManualChangesUnderLoad(Target.CRATE);
    } finally {
      for (BsonValue table : crate("SHOW TABLES FROM " + schema).getArray("rows")) {
        crate("DROP TABLE \"%s\"".formatted(table.asArray().getFirst().asString().getValue()));
      }
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "CRATE")
  @SystemTest
  @Repetition(except = {"POSTGRES", "KAFKA"})
  void reportsOnlyManualChangesUnderLoad(Target target) throws Exception {
    configure(target);
    ids();
    CollectionWorkload orders = workload("orders", 1);
    CollectionWorkload edges = workload("edges", 2);
    hotDocuments.add(hotDocument(i -> new Document("_id", "counter").append("n", i)));
    hotDocuments.add(hotDocument(i -> new Document("_id", "toggle").append("on", i % 2 == 0)));
    try (RunningProgram running = start()) {
      List<CompletableFuture<Void>> load = List.of(orders.start(), edges.start());
      awaitCopied(running);

      Outcome clean = verify();
      assertThat(clean.err()).doesNotContain("missing").doesNotContain("different");
      assertThat(clean.code()).as(clean.toString()).isZero();
      assertThat(clean.json().getNumber("documents").intValue()).isGreaterThan(DOCUMENTS);
      assertThat(clean.json().getNumber("collections").intValue()).isEqualTo(4);

      change(target);
      assertNineDifferences(verify());

      Outcome countRepaired = verify("--repair");
      assertThat(countRepaired.code()).as(countRepaired.toString()).isZero();
      assertThat(countRepaired.json().getNumber("repaired").intValue())
          .as(countRepaired.toString())
          .isEqualTo(9);
      Outcome again = verify();
      assertThat(again.code()).as(again.toString()).isZero();
      assertThat(again.err()).doesNotContain("missing").doesNotContain("different");

      change(target);
      hotDocuments.forEach(BackgroundWriter::stop);
      orders.stop();
      edges.stop();
      load.forEach(CompletableFuture::join);
    }
    // Nobody runs it now.
    assertNineDifferences(verify());
  }

  /** Of every type, and one that PostgreSQL's index does not take. */
  private void ids() {
    source
        .getCollection("ids", BsonDocument.class)
        .insertMany(
            Stream.of(
                    new BsonObjectId(new ObjectId("507f1f77bcf86cd799439011")),
                    new BsonString("507f1f77bcf86cd799439011"),
                    new BsonInt32(7),
                    new BsonInt64(1L << 60),
                    new BsonString("7"),
                    new BsonDouble(1.5),
                    new BsonDouble(Double.NaN),
                    new BsonDecimal128(Decimal128.parse("0.10")),
                    BsonBoolean.TRUE,
                    BsonNull.VALUE,
                    new BsonDateTime(-1),
                    new BsonTimestamp(7, 8),
                    new BsonBinary(UUID.fromString("550e8400-e29b-11d4-a716-446655440000")),
                    new BsonSymbol("symbol"),
                    new BsonJavaScript("x"),
                    new BsonMinKey(),
                    new BsonMaxKey(),
                    BsonDocument.parse("{b: 1, a: {c: [1.0, 'x']}}"),
                    new BsonDocument(),
                    new BsonString("x".repeat(2_500)),
                    new BsonDocument("k", new BsonString("y".repeat(2_500))))
                .map(id -> new BsonDocument("_id", id).append("text", new BsonString("a\0b")))
                .toList());
  }

  /** Replaces one document as fast as it can. */
  private BackgroundWriter hotDocument(IntFunction<Document> state) {
    MongoCollection<Document> collection = source.getCollection("restless");
    return BackgroundWriter.start(round -> {
      Document next = state.apply(round);
      collection.replaceOne(
          new Document("_id", next.get("_id")), next, new ReplaceOptions().upsert(true));
    });
  }

  private static void assertNineDifferences(Outcome found) {
    assertThat(found.code()).as(found.toString()).isEqualTo(ExitCode.FAILED);
    assertThat(found.json().getNumber("missing").intValue()).as(found.toString()).isEqualTo(3);
    assertThat(found.json().getNumber("different").intValue()).as(found.toString()).isEqualTo(3);
    assertThat(found.json().getNumber("extra").intValue()).as(found.toString()).isEqualTo(3);
    assertThat(found.json().getNumber("unsettled").intValue()).isZero();
    for (String row :
        List.of(
            "missing   %s.orders 10",
            "missing   %s.orders 11",
            "missing   %s.orders 12",
            "different %s.orders 20",
            "different %s.orders 21",
            "different %s.orders 22",
            "extra     %s.orders 100000",
            "extra     %s.orders \"7\"",
            "extra     %s.orders 507f1f77bcf86cd799439011")) {
      String database = found.json().getString("database").getValue();
      assertThat(found.err().lines()).contains(row.formatted(database));
    }
  }

  /** Behind the pipeline's back. */
  private void change(Target target) throws Exception {
    if (target == Target.CRATE) {
      changeCrate();
      return;
    }
    if (target == Target.MONGODB) {
      changeMongo();
      return;
    }
    if (target == Target.KAFKA) {
      changeKafka();
      return;
    }
    String json = target == Target.POSTGRES ? "::jsonb" : "";
    execute(
        target,
        "DELETE FROM orders WHERE id IN ('10', '11', '12')",
        "UPDATE orders SET document = '{\"_id\": 20, \"n\": 10.5, \"text\": \"é20\"}'%s WHERE id = '20'"
            .formatted(json),
        "UPDATE orders SET n = n + 1 WHERE id = '21'",
        "UPDATE orders SET text = NULL WHERE id = '22'",
        "INSERT INTO orders (id, document, version) SELECT '100000', document, version FROM orders WHERE id = '1'",
        "INSERT INTO orders (id, document, version) SELECT '\"7\"', document, version FROM orders WHERE id = '1'",
        "INSERT INTO orders (id, document, version) SELECT '507f1f77bcf86cd799439011', document, '' FROM orders WHERE id = '1'",
        // The same in another spelling.
        "UPDATE orders SET document = '{\"text\": \"\\u00e930\", \"_id\": 3e1, \"n\": 15}'%s WHERE id = '30'"
            .formatted(json));
  }

  private void changeKafka() {
    String topic = database + ".orders";
    StringSerializer text = new StringSerializer();
    try (Producer<String, String> producer =
        new KafkaProducer<>(Map.of("bootstrap.servers", Lab.kafka().address()), text, text)) {
      for (String key : List.of("10", "11", "12")) {
        producer.send(new ProducerRecord<>(topic, key, null));
      }
      for (String key : List.of("20", "21", "22", "100000", "\"7\"", "507f1f77bcf86cd799439011")) {
        producer.send(new ProducerRecord<>(topic, key, "{}"));
      }
    }
  }

  private void changeMongo() {
    MongoCollection<Document> orders =
        Lab.mongo().client().getDatabase(targetDatabase()).getCollection("orders");
    orders.deleteMany(Filters.in("_id", 10, 11, 12));
    orders.updateMany(Filters.in("_id", 20, 21, 22), Updates.set("text", "x"));
    for (Object id : List.of(100_000, "7", new ObjectId("507f1f77bcf86cd799439011"))) {
      orders.insertOne(new Document("_id", id).append("n", 1));
    }
  }

  /** Where {@code data_misfit} has the document, that is what counts. */
  private void changeCrate() throws Exception {
    for (String sql :
        List.of(
            "DELETE FROM orders WHERE oid = '10' OR oid = '11' OR oid = '12'",
            "UPDATE orders SET data['text'] = 'x', data_misfit = NULL WHERE oid = '20'",
            "UPDATE orders SET data['text'] = NULL, data_misfit = NULL WHERE oid = '21'",
            "UPDATE orders SET data = NULL, data_misfit = '{' WHERE oid = '22'",
            "INSERT INTO orders (oid, data, version) SELECT '100000', data, version FROM orders WHERE oid = '1'",
            "INSERT INTO orders (oid, data, version) SELECT '\"7\"', data, version FROM orders WHERE oid = '1'",
            "INSERT INTO orders (oid, data) SELECT '507f1f77bcf86cd799439011', data FROM orders WHERE oid = '1'")) {
      crate(sql);
    }
  }

  private BsonDocument crate(String sql) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      String body = new BsonDocument("stmt", new BsonString(sql)).toJson();
      HttpResponse<String> answer =
          client.send(
              HttpRequest.newBuilder(URI.create(System.getenv(CRATEDB)).resolve("/_sql"))
                  .header("Content-Type", "application/json")
                  .header("Default-Schema", schema)
                  .POST(HttpRequest.BodyPublishers.ofString(body))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
      return BsonDocument.parse(answer.body());
    }
  }

  private CollectionWorkload workload(String collection, int seed) {
    return CollectionWorkload.open(
        source.getCollection(collection, BsonDocument.class),
        new CollectionWorkload.Settings(seed, Repeats.of(100, 500), 0, 600, 200, seed == 2));
  }
}
