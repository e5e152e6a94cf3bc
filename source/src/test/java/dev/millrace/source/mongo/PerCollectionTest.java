package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import dev.millrace.checkpoint.internal.scope.DocumentFingerprints;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Finding;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Filters and projections that belong to single collections. */
@NeedsServers
@GuardsData
class PerCollectionTest {
  private final Reading r = new Reading(Lab.mongo(), Lab.freshName("rules"));

  @AfterEach
  void drop() {
    r.db().drop();
  }

  @ParameterizedTest
  @EnumSource(names = {"LOOKUP", "POST_IMAGE"})
  void eachCollectionHasItsOwnProjectionInAllImages(FullDocument mode) {
    r.full(mode)
        .before(PreImage.WHEN_AVAILABLE)
        .subset("{}", "{n: 0}")
        .subsetOf("orders_*", "{secret: 's'}", "{'a.b': 1}")
        .subsetOf("users", "{}", "{secret: 0, n: 0}")
        .subsetOf("whole", "{}", "{}");
    Map<String, String> expected =
        Map.of(
            "orders_1",
            "{_id: 1, a: [{b: 1}]}",
            "users",
            "{_id: 1, a: [{b: 1, c: 2}]}",
            "other",
            "{_id: 1, a: [{b: 1, c: 2}], secret: 's'}",
            "whole",
            "{_id: 1, a: [{b: 1, c: 2}], secret: 's', n: %d}");
    try (Replica replica = new Replica(r.options(), r.db())) {
      expected.forEach((name, document) -> {
        r.db()
            .runCommand(
                doc(
                    "{create: '%s', changeStreamPreAndPostImages: {enabled: true}}"
                        .formatted(name)));
        r.in(name).insertOne(doc("{_id: 1, a: [{b: 1, c: 2}], secret: 's', n: 1}"));
        r.in(name).updateOne(doc("{}"), doc("{$set: {n: 2}}"));
        List<BsonDocument> events =
            replica.catchUp().stream().map(it -> it.event().raw().toDocument()).toList();
        assertThat(events.get(1).get("fullDocument")).isEqualTo(doc(document.formatted(1)));
        assertThat(events.get(2).get("fullDocumentBeforeChange"))
            .isEqualTo(doc(document.formatted(1)));
        assertThat(events.get(2).get("fullDocument")).isEqualTo(doc(document.formatted(2)));
        assertThat(events.get(2).containsKey("updateDescription")).isEqualTo(name.equals("whole"));
        assertThat(events.getFirst())
            .doesNotContainKeys("fullDocument", "fullDocumentBeforeChange");
        assertThat(events.toString()).doesNotContain("millraceProjection");
      });
    }
  }

  @Test
  void rowsMoveOnlyToANameWithTheSameRule() {
    r.subsetOf("orders*", "{status: 'paid'}", "{}");
    r.in("orders").insertOne(doc("{_id: 1, status: 'paid'}"));
    try (Replica replica = new Replica(r.options(), r.db())) {
      r.in("orders").updateOne(doc("{}"), doc("{$set: {status: 'open'}}"));
      r.in("orders").renameCollection(new MongoNamespace(r.database, "orders_old"));
      r.in("orders_old").renameCollection(new MongoNamespace(r.database, "archive"));
      List<Change.Streamed> changes = replica.catchUp();
      assertThat(changes)
          .map(Reading::brief)
          .containsExactly("delete orders 1", "rename orders to orders_old", "drop orders_old");
      assertThat(((Change.Dropped) changes.getLast()).renamedTo()).contains(r.named("archive"));
    }
  }

  @Test
  void aFilterThatMovesIntoARuleKeepsTheFingerprintOfItsCollections() {
    String filter = "{$expr: '$paid'}";
    DocumentFingerprints before =
        new StoredScope(r.subset(filter, "{}").options().fingerprint()).rules();
    DocumentFingerprints after =
        new StoredScope(
                r.subset("{}", "{}").subsetOf("a /;=+%*", filter, "{}").options().fingerprint())
            .rules();
    assertThat(after.of(r.named("a /;=+%1")))
        .isNotEmpty()
        .isEqualTo(before.of(r.named("a /;=+%1")));
    assertThat(after.of(r.named("users"))).isEmpty();
  }

  @Test
  void checkReportsAnEmptiedCollectionAndAnUnusedRule() {
    r.subset("{status: 'paid'}", "{}").subsetOf("Users", "{}", "{}");
    r.in("orders").insertOne(doc("{status: 'paid'}"));
    r.in("users").insertOne(doc("{}"));
    r.db().createCollection("empty");
    assertThat(new Preflight(r.options(), Optional.empty()).run())
        .map(Finding::message)
        .filteredOn(it -> it.contains("per_collection"))
        .satisfiesExactly(
            it -> assertThat(it).endsWith("did you mean users?"),
            it -> assertThat(it).contains("no document of " + r.named("users")));
  }
}
