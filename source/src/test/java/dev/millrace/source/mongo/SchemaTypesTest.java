package dev.millrace.source.mongo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.CreateCollectionOptions;
import com.mongodb.client.model.ValidationOptions;
import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Scanning;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.table.ColumnType;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NeedsServers
@GuardsData
class SchemaTypesTest {
  private final String database = Lab.freshName("schema");

  private MongoSourceOptions options(String uri) {
    return new MongoSourceOptions(
        uri,
        new Scope(database, List.of(), Set.of()),
        Subset.ALL,
        EnumSet.allOf(Operation.class),
        FullDocument.LOOKUP,
        PreImage.OFF,
        0);
  }

  @Test
  void findsTheFieldsThatHaveAFractionInAnyDocument() {
    Lab.mongo()
        .client()
        .getDatabase(database)
        .getCollection("orders", BsonDocument.class)
        .insertMany(
            Stream.of(
                    "{price: 20, whole: 3.0, odd: NaN, text: '1.5', items: [{net: 1}]}",
                    "{price: 19.75, odd: Infinity}",
                    "{items: [{net: 2}, {net: [NumberDecimal('0.5')]}], whole: NumberDecimal('3.00')}")
                .map(BsonDocument::parse)
                .toList());
    Set<String> fields =
        Set.of("price", "whole", "odd", "text", "items.net", "none", "a\\.b", "$x");

    try (SchemaTypes types = new SchemaTypes(options(Lab.mongo().uri()), () -> 0)) {
      assertThat(types.withFractions(new Namespace(database, "orders"), fields))
          .containsExactlyInAnyOrder("price", "items.net");
    }
  }

  @Test
  void listsTheDatabaseOnceForManyTablesAndSeesLaterValidators() {
    for (int i = 0; i < 30; i++) {
      declare("create", "c" + i, "string");
    }
    AtomicLong clock = new AtomicLong();
    try (SchemaTypes types = new SchemaTypes(options(Lab.mongo().uri()), clock::get)) {
      long before = listings();
      for (int i = 0; i < 29; i++) {
        assertThat(types.of(new Namespace(database, "c" + i))).containsEntry("a", ColumnType.TEXT);
      }
      assertThat(listings() - before).isLessThan(25);

      declare("create", "later", "bool");
      assertThat(types.of(new Namespace(database, "later"))).containsEntry("a", ColumnType.BOOLEAN);

      declare("collMod", "c29", "bool");
      clock.addAndGet(TimeUnit.SECONDS.toNanos(6));
      assertThat(types.of(new Namespace(database, "c29"))).containsEntry("a", ColumnType.BOOLEAN);
    } finally {
      Lab.mongo().client().getDatabase(database).drop();
    }
  }

  private void declare(String command, String collection, String type) {
    Lab.mongo()
        .client()
        .getDatabase(database)
        .runCommand(
            BsonDocument.parse(
                "{%s: '%s', validator: {$jsonSchema: {properties: {a: {bsonType: '%s'}}}}}"
                    .formatted(command, collection, type)));
  }

  private static long listings() {
    return Lab.mongo()
        .runOnPrimary(BsonDocument.parse("{serverStatus: 1}"))
        .getDocument("metrics")
        .getDocument("commands")
        .getDocument("listCollections")
        .getNumber("total")
        .longValue();
  }

  @Test
  void readsTypesFromAValidator() {
    String uri = Lab.mongo().uri();
    BsonDocument schema =
        BsonDocument.parse(
            """
            {$jsonSchema: {bsonType: 'object', required: ['zip'], properties: {
              zip: {bsonType: 'string'},
              total: {bsonType: ['int', 'decimal', 'null']},
              at: {bsonType: 'date'},
              any: {bsonType: ['int', 'string']},
              blob: {bsonType: 'binData'},
              vague: {description: 'anything'}}}}
            """);
    try (MongoClient client = MongoClients.connect(uri);
        SchemaTypes types = new SchemaTypes(options(uri))) {
      client
          .getDatabase(database)
          .createCollection(
              "orders",
              new CreateCollectionOptions()
                  .validationOptions(new ValidationOptions().validator(schema)));
      client.getDatabase(database).createCollection("plain");
      assertThat(types.of(new Namespace(database, "orders")))
          .isEqualTo(
              Map.of(
                  "zip", ColumnType.TEXT,
                  "total", ColumnType.NUMBER,
                  "at", ColumnType.TIMESTAMP));
      assertThat(types.of(new Namespace(database, "plain"))).isEmpty();
      assertThat(types.of(new Namespace(database, "missing"))).isEmpty();
      client.getDatabase(database).drop();
    }
  }

  @Test
  void samplesDocumentsAsThePipelineDeliversThem() {
    Namespace orders = new Namespace(database, "orders");
    MongoDatabase shop = Lab.mongo().client().getDatabase(database);
    shop.getCollection("orders")
        .insertMany(
            List.of(Document.parse("{_id: 1, card: 4000, note: 'x'}"), Document.parse("{_id: 2}")));
    MongoSourceOptions options =
        new MongoSourceOptions(
            Lab.mongo().uri(),
            new Scope(database, List.of(), Set.of()),
            new Subset(
                BsonDocument.parse("{$expr: {$eq: ['$note', 'x']}}"),
                BsonDocument.parse("{note: 0}")),
            EnumSet.allOf(Operation.class),
            FullDocument.LOOKUP,
            PreImage.OFF,
            0,
            new PrivateFields(
                List.of(new PrivateFields.Field("orders", "card", PrivateFields.Treatment.MASK)),
                "k".repeat(20)));
    try (SchemaTypes types = new SchemaTypes(options)) {
      // A busy server can exceed the time limit of a sample.
      List<RawValue> sample = await().until(() -> types.sample(orders), it -> !it.isEmpty());

      assertThat(sample)
          .extracting(RawValue::toValue)
          .containsExactly(BsonDocument.parse("{_id: 1, card: '***'}"));
      assertThat(types.privatePaths(orders)).containsExactly("card");
      assertThat(types.privatePaths(new Namespace(database, "other"))).isEmpty();
    } finally {
      shop.drop();
    }
  }

  @ParameterizedTest
  @CsvSource({"5,5,false", "6300,300,true"})
  void countsOnlyALargeCollection(int documents, int sampled, boolean counts) {
    MongoDatabase shop = Lab.mongo().client().getDatabase(database);
    shop.getCollection("orders")
        .insertMany(Stream.generate(Document::new).limit(documents).toList());
    shop.runCommand(new Document("profile", 2));
    try (SchemaTypes types = new SchemaTypes(options(Lab.mongo().uri()))) {
      assertThat(
              await()
                  .until(
                      () -> types.sample(new Namespace(database, "orders")), it -> !it.isEmpty()))
          .hasSize(sampled);
      List<Document> requests =
          shop.getCollection("system.profile")
              .find(new Document("command.count", "orders"))
              .map(it -> it.get("command", Document.class))
              .into(new ArrayList<>());
      assertThat(!requests.isEmpty()).isEqualTo(counts);
      assertThat(requests).allMatch(it -> it.containsKey("maxTimeMS"));
    } finally {
      shop.runCommand(new Document("profile", 0));
      shop.drop();
    }
  }

  @ParameterizedTest
  @CsvSource({"DELETE,true", "DROP,true", "RENAME,true", "CREATE,false"})
  void knowsWhetherATargetKeepsRows(Operation omitted, boolean keeps) {
    try (SchemaTypes types =
        new SchemaTypes(
            options(Lab.mongo().uri()),
            EnumSet.complementOf(EnumSet.of(omitted)),
            Scanning.When.NEVER)) {
      assertThat(types.omitsDeletes()).isEqualTo(keeps);
    }
  }
}
