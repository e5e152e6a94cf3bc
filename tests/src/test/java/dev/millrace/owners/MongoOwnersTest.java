package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Indexes;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.Lab;
import dev.millrace.testing.RepeatsInherited;
import java.io.IOException;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The owners of collections in a MongoDB target. */
@RepeatsInherited(
    except = {
      "aJobThatRanBeforeTheUpgradeKeepsNoDropFromTheTable",
      "aNewCollectionIsLeftToTheRunningPipelineThatMasksIt",
      "aNewCollectionWaitsForThePipelineThatMasksItWhileThatIsDown",
      "aPipelineWithAFilterGetsNoTableOfAnOwnerThatIsDown",
      "aSuccessorThatRepeatsARenameLosesNoRow",
      "anotherSourceGetsATableOnlyWithOverwrite",
      "neitherTheDropOfAViewNorARepairTouchesItsTable"
    })
class MongoOwnersTest extends OwnerCases {
  private final MongoDatabase copy = Lab.mongo().client().getDatabase(database + "_copy");
  private final MongoDatabase own = Lab.mongo().client().getDatabase(database + "_own");

  @Override
  String sink() {
    return sinkOf(database);
  }

  @Override
  void forgetOwners() {
    own.getCollection("owners").drop();
    own.getCollection("pipelines").drop();
  }

  private String sinkOf(String source) {
    return "type: mongodb, uri: '%s', database: %s, namespaces: {%s: %s}"
        .formatted(Lab.mongo().uri(), own.getName(), source, copy.getName());
  }

  @Test
  void aMaskedCopyUnderOtherNamesHasNoClaimOnNewCollections() throws IOException {
    MongoDatabase masked = Lab.mongo().client().getDatabase(database + "_masked");
    insert(production, "users", 0, 1);
    try (Neighbour other =
        new Neighbour(
            folder,
            "{name: masked, source: {uri: '%s', private: {mask: [n]}}, sink: {%s}}"
                .formatted(
                    Lab.mongo().uri(database), sink().replace(copy.getName(), masked.getName())))) {
      other.start().awaitConsistent();
      Neighbour plain = ofProduction("plain", "").start().awaitConsistent();

      insert(production, "signups", 0, 2);

      plain.awaitRows("signups", 2);
      other.awaitRows("signups", 2);
    } finally {
      masked.drop();
    }
  }

  @Test
  void aRenameThatACopyUnderOtherNamesHasAppliedIsNoRepetition() throws IOException {
    MongoDatabase second = Lab.mongo().client().getDatabase(database + "_second");
    try (Neighbour other =
        new Neighbour(
            folder,
            "{name: other, source: {uri: '%s'}, sink: {%s}, snapshot: never}"
                .formatted(
                    Lab.mongo().uri(database), sink().replace(copy.getName(), second.getName())))) {
      other.start();
      Neighbour late = streaming("late").start();
      insert(production, "upload", 0, 3);
      late.awaitRows("upload", 3).close();
      production.getCollection("upload").renameCollection(new MongoNamespace(database, "orders"));
      other.awaitRows("orders", 3);

      late.start().awaitRows("orders", 3);
    } finally {
      second.drop();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void twoDatabasesWithOneTargetNameDoNotMix(boolean isOfEarlierRelease) throws IOException {
    MongoDatabase second = Lab.mongo().client().getDatabase(database + "_second");
    insert(production, "orders", 0, 5);
    insert(second, "orders", 100, 102);
    Neighbour owner = ofProduction("first", "").start().awaitConsistent();
    owner.close();
    copy.getCollection("orders").createIndex(Indexes.ascending("n"));
    if (isOfEarlierRelease) {
      forgetOwners();
    }

    try (Neighbour other =
        new Neighbour(
            folder,
            "{name: second, source: {uri: '%s'}, sink: {%s}}"
                .formatted(Lab.mongo().uri(second.getName()), sinkOf(second.getName())))) {
      assertThat(other.start().awaitSuspended("orders"))
          .contains("pipeline first", "another collection", "sink.namespaces");
      second.getCollection("orders").drop();
      insert(second, "orders", 100, 102);
      insert(second, "users", 0, 1);
      assertThat(other.awaitRows("users", 1).keys("orders")).hasSize(5);

      other.startOverwriting().awaitRows("orders", 2);
    }

    assertThat(copy.getCollection("orders").listIndexes()).hasSize(2);
    assertThat(own.getCollection("commits").find(Filters.eq("first")).first())
        .containsEntry("consistent", false);
  }

  @Test
  void aCollectionMovesToAPipelineThatHasRunBefore() throws IOException {
    insert(production, "orders", 0, 2);
    insert(production, "users", 0, 1);
    ofProduction("orders", ", collections: [orders]").start().awaitConsistent().close();
    ofProduction("shop", ", collections: [users]").start().awaitConsistent().close();
    insert(production, "orders", 2, 3);

    Neighbour shop = ofProduction("shop", "").start().awaitRows("orders", 3).awaitConsistent();

    assertThat(shop.command("verify").code()).isZero();
  }

  @Test
  void aFormerOwnerNeitherFinishesItsDropNorCutsOver() throws IOException {
    insert(production, "orders", 0, 5);
    insert(staging, "orders", 100, 102);
    Neighbour old = pipeline("old", Lab.mongo(), "", ", definitions: true", "");
    old.start().awaitConsistent().close();
    // A kill between a transaction and its drop leaves this step.
    Document drop =
        new Document("do", "drop")
            .append("at", new Document("db", copy.getName()).append("coll", "orders"))
            .append(
                "uuid",
                own.getCollection("collections", BsonDocument.class).find().first().get("uuid"));
    own.getCollection("state").updateOne(Filters.eq("old"), Updates.set("endings", List.of(drop)));
    ofStaging().startOverwriting().awaitRows("orders", 2).close();
    production.getCollection("orders").createIndex(Indexes.ascending("n"));

    assertThat(old.start().awaitSuspended("orders")).contains("pipeline staging");
    assertThat(old.command("cutover", "--dry-run").toString())
        .contains("the target collection belongs to pipeline staging");

    assertThat(old.keys("orders")).hasSize(2);
    assertThat(copy.getCollection("orders").listIndexes()).hasSize(1);
  }
}
