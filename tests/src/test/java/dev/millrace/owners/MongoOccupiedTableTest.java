package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Indexes;
import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.owner.Claim;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The pipeline also follows definitions, so the program's indexes are at stake too. */
class MongoOccupiedTableTest extends OccupiedTableCases {
  private final MongoDatabase copy = Lab.mongo().client().getDatabase(database + "_copy");

  @AfterEach
  void dropCopy() {
    stopAll();
    copy.drop();
  }

  @Override
  String sink() {
    return "type: mongodb, uri: '%s', database: %2$s_own, namespaces: {%2$s: %2$s_copy}, definitions: true"
        .formatted(Lab.mongo().uri(), database);
  }

  @Test
  void theClaimThatAnEarlierReleaseStoredBeforeItsRefusalIsNoConsent() throws Exception {
    plant("orders");
    List<String> before = planted("orders");
    insert("orders", 0, 3);
    Neighbour shop = pipeline("", "", "").start();
    shop.awaitSuspended("orders");
    shop.close();
    BsonDocument listed = source.listCollections(BsonDocument.class).first();
    UUID uuid = listed.getDocument("info").getBinary("uuid").asUuid();
    Claim claim =
        new Claim(List.of("shop"), new Namespace(database, "orders"), uuid, Claim.State.FOLLOWED);
    Lab.mongo()
        .client()
        .getDatabase(database + "_own")
        .getCollection("owners", BsonDocument.class)
        .insertOne(claim.toDocument().append("_id", new BsonString(copy.getName() + ".orders")));

    assertThat(shop.command("check").out()).contains("MR-TABLE-FOREIGN");
    awaitDelivery(shop.start());
    shop.requestSnapshot("orders");
    awaitDelivery(shop);

    assertThat(planted("orders")).isEqualTo(before);
  }

  @Override
  void plant(String name) {
    copy.getCollection(name).insertMany(List.of(new Document("_id", 1), new Document("_id", 100)));
    copy.getCollection(name).createIndex(Indexes.ascending("contract"));
  }

  @Override
  List<String> planted(String name) {
    List<String> all =
        copy.getCollection(name).find().map(Document::toJson).into(new ArrayList<>());
    return copy.getCollection(name).listIndexes().map(Document::toJson).into(all);
  }
}
