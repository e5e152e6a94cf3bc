package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Private fields that belong to single collections, while collections change their names. */
@NeedsServers
@GuardsData
class PrivateCollectionsTest {
  private final Reading r =
      new Reading(Lab.mongo(), Lab.freshName("private"))
          .without(new PrivateFields(List.of(new Field("users", "email", Treatment.MASK)), ""));

  private Replica afterOneDocumentIn(String collection) {
    r.in(collection).insertOne(doc("{_id: 1, email: 'ada@example.org'}"));
    return new Replica(r.options(), r.db());
  }

  @Test
  void theTemporaryCollectionOfOutHasNoReadableValue() {
    try (Replica replica = afterOneDocumentIn("users")) {
      r.in("users").aggregate(List.of(doc("{$out: 'users'}"))).toCollection();
      List<Change.Streamed> changes = replica.catchUp();
      assertThat(changes.stream().map(it -> it.event().raw().toDocument()).toList().toString())
          .contains("***")
          .doesNotContain("ada@");
      assertThat(changes.getLast()).isInstanceOf(Change.Renamed.class);
    }
  }

  @Test
  void rowsWithOtherPrivateFieldsAreReadAgainInsteadOfMoved() {
    try (Replica replica = afterOneDocumentIn("draft")) {
      r.in("draft").aggregate(List.of(doc("{$out: 'public'}"))).toCollection();
      r.in("draft").renameCollection(new MongoNamespace(r.database, "users"));
      assertThat(replica.catchUp())
          .noneMatch(Change.Renamed.class::isInstance)
          .filteredOn(Change.Dropped.class::isInstance)
          .map(it -> ((Change.Dropped) it).renamedTo().orElseThrow().collection())
          .containsExactly("public", "users");
    }
  }

  @Test
  void checkReportsANameThatMatchesNoCollection() {
    r.db().createCollection("Users");
    assertThat(new Preflight(r.options(), Optional.empty()).run())
        .filteredOn(it -> it.code().equals("MR-PRIVATE-UNUSED"))
        .singleElement()
        .matches(it -> it.message().contains("After a rename, add the new name"))
        .matches(it -> it.message().endsWith("did you mean Users?"));
    r.db().createCollection("users");
    assertThat(new UnusedRules(r.client(), r.options()).ofPrivateCollections()).isEmpty();
  }

  @Test
  void anUpdateBeforeARenameDoesNotBringWhatWasWrittenAfterIt() {
    try (Replica replica = afterOneDocumentIn("draft")) {
      r.in("draft").updateOne(doc("{}"), doc("{$set: {n: 1}}"));
      r.in("draft").renameCollection(new MongoNamespace(r.database, "users"));
      r.in("users").updateOne(doc("{}"), doc("{$set: {email: 'grace@example.org'}}"));
      assertThat(
              replica.catchUp().stream()
                  .map(it -> it.event().raw().toDocument())
                  .toList()
                  .toString())
          .contains("***")
          .doesNotContain("grace@");
    }
  }
}
