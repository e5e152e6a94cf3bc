package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static dev.millrace.source.mongo.Reading.take;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.source.Source;
import dev.millrace.source.internal.exact.DocumentTimes;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log of events gets the post-images that exist, whenever their collection has got them. */
@NeedsServers
@GuardsData
class PreferredImagesTest {
  private static final String IMAGES = "changeStreamPreAndPostImages: {enabled: true}";
  private static final List<String> WITH_IMAGES =
      List.of("insert 0", "update 1", "update 2", "delete");

  private final Reading r =
      new Reading(Lab.mongo(), Lab.freshName("images"))
          .rules(EventRules.NONE.preferringImages(true));

  @AfterEach
  void drop() {
    r.db().drop();
  }

  private void runJob(String collection) {
    MongoCollection<BsonDocument> jobs = r.in(collection);
    jobs.insertOne(doc("{_id: 1, n: 0}"));
    jobs.updateOne(doc("{_id: 1}"), doc("{$set: {n: 1}}"));
    jobs.updateOne(doc("{_id: 1}"), doc("{$set: {n: 2}}"));
    jobs.deleteOne(doc("{_id: 1}"));
  }

  private static List<String> onDocuments(Source source, int count) {
    List<String> events = new ArrayList<>();
    while (events.size() < count) {
      for (Change.Streamed change : take(source, 1)) {
        String operation = change.event().operation().wireName();
        if (change instanceof Change.Upsert upsert) {
          events.add(operation + " " + upsert.document().toDocument().getInt32("n").getValue());
        } else if (change instanceof Change.OnDocument) {
          events.add(operation);
        }
      }
    }
    return events;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void usesTheImagesOfAnExistingCollection(boolean ofDeployment) {
    r.db().runCommand(doc("{create: 'jobs', %s}".formatted(IMAGES)));
    try (Source source = (ofDeployment ? r.deployment(r.database + ".*") : r).now()) {
      runJob("jobs");
      assertThat(onDocuments(source, 4)).isEqualTo(WITH_IMAGES);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"create", "collMod", "rename"})
  void usesImagesThatBeginWhileItReads(String command) {
    r.collections("jobs", "users").subset("{}", "{n: 1}");
    r.db().runCommand(doc("{create: 'staged', %s}".formatted(IMAGES)));
    try (Source source = r.now()) {
      r.in("users").insertOne(doc("{_id: 1, n: 7}"));
      assertThat(onDocuments(source, 1)).containsExactly("insert 7");

      r.in("users").insertOne(doc("{_id: 2, n: 8}"));
      if (command.equals("collMod")) {
        r.db().createCollection("jobs");
      }
      if (command.equals("rename")) {
        r.in("staged").renameCollection(new MongoNamespace(r.database, "jobs"));
      } else {
        r.db().runCommand(doc("{%s: 'jobs', %s}".formatted(command, IMAGES)));
      }
      runJob("jobs");

      assertThat(onDocuments(source, 5))
          .containsExactly("insert 8", "insert 0", "update 1", "update 2", "delete");
    }
  }

  /** Another scope opens the stream at the position's time, which is before the position. */
  @Test
  void reopensForImagesWithoutMovingThePositionBack() {
    r.db().runCommand(doc("{create: 'jobs', %s}".formatted(IMAGES)));
    try (Source first = r.collections("jobs", "users").now()) {
      r.in("users").insertOne(doc("{_id: 1, n: 7}"));
      Position delivered = take(first, 2).getLast().event().position();
      runJob("jobs");

      try (Source next = r.collections("jobs").after(first, delivered)) {
        assertThat(next.poll(1).through()).isGreaterThanOrEqualTo(delivered);
        assertThat(onDocuments(next, 4)).isEqualTo(WITH_IMAGES);
      }
    }
  }

  @Test
  void noticesNewImagesIfItReadsOnlySomeOperations() {
    r.db().createCollection("jobs");
    try (Source source = r.only(Operation.UPDATE, Operation.DELETE).now()) {
      source.poll(1);
      r.db().runCommand(doc("{collMod: 'jobs', %s}".formatted(IMAGES)));
      runJob("jobs");
      assertThat(onDocuments(source, 3)).containsExactly("update 1", "update 2", "delete");
    }
  }

  @Test
  void looksUpTheDocumentsOfOtherCollectionsAndStillUsesOlderImages() {
    r.db().runCommand(doc("{create: 'jobs', %s}".formatted(IMAGES)));
    r.in("users").insertOne(doc("{_id: 1, n: 7}"));
    try (Source source = r.now()) {
      r.in("users").updateOne(doc("{_id: 1}"), doc("{$set: {n: 8}}"));
      runJob("jobs");
      // So does Kafka's pipeline, after MongoDB could not read the past.
      source.parts().documentTimes().ifPresent(DocumentTimes::skipToPresent);
      assertThat(onDocuments(source, 5))
          .containsExactly("update 8", "insert 0", "update 1", "update 2", "delete");
    }
  }

  @Test
  void deliversAnUpdateThatExceeds16MegabytesWithItsImage() {
    r.db().runCommand(doc("{create: 'jobs', %s}".formatted(IMAGES)));
    try (Source source = r.now()) {
      r.in("jobs").insertOne(doc("{_id: 1, n: 0}"));
      r.in("jobs")
          .updateOne(
              doc("{_id: 1}"),
              Updates.combine(Updates.set("n", 1), Updates.set("kept", "x".repeat(3 << 20))));
      r.in("jobs")
          .updateOne(
              doc("{_id: 1}"),
              Updates.combine(Updates.set("n", 2), Updates.set("text", "x".repeat(9 << 20))));
      r.in("jobs").deleteOne(doc("{_id: 1}"));
      assertThat(onDocuments(source, 4)).isEqualTo(WITH_IMAGES);
    }
  }
}
