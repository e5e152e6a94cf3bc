package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.brief;
import static dev.millrace.source.mongo.Reading.doc;
import static dev.millrace.source.mongo.Reading.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.mongodb.client.model.ChangeStreamPreAndPostImagesOptions;
import com.mongodb.client.model.CreateCollectionOptions;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.Binaries;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.Position;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.Source;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Events over 16 MB, which a server from 6.0.9 on sends in parts. How many parts depends on the
 * images that are asked for, and on the document at the time of reading.
 */
@NeedsServers
@SuppressWarnings("NullAway.Init") // made before all tests
@GuardsData
class SplitEventsTest {
  private static MongoServers servers;

  private final Reading twoImages = reading(PreImage.WHEN_AVAILABLE, FullDocument.LOOKUP);
  private final Reading oneImage = reading(PreImage.OFF, FullDocument.LOOKUP);
  private final Reading noImage = reading(PreImage.OFF, FullDocument.DELTA);

  private static Reading reading(PreImage before, FullDocument after) {
    return new Reading(servers, "shop").before(before).full(after);
  }

  @BeforeAll
  static void startServer() {
    if (Lab.serversSkipped()) {
      return;
    }
    Optional<Path> mongod = Binaries.system().mongodThatSplits();
    assumeTrue(
        mongod.isPresent(),
        "no mongod 6.0.9 or newer: set MONGOD_NEW to the path of one to test split events");
    servers = MongoServers.builder().binary(mongod.get()).start();
  }

  @AfterAll
  static void stopServer() {
    if (servers != null) {
      servers.close();
    }
  }

  @BeforeEach
  void storeALargeDocument() {
    twoImages.db().drop();
    twoImages
        .db()
        .createCollection(
            "files",
            new CreateCollectionOptions()
                .changeStreamPreAndPostImagesOptions(
                    new ChangeStreamPreAndPostImagesOptions(true)));
    twoImages.in("files").insertOne(doc("{_id: 1}").append("data", large("a")));
  }

  private static org.bson.BsonString large(String letter) {
    return new org.bson.BsonString(letter.repeat(9_000_000));
  }

  private void update(String letter) {
    twoImages.in("files").updateOne(doc("{_id: 1}"), Updates.set("data", large(letter)));
  }

  private Position readUpdate(Reading by) {
    try (Source source = by.now()) {
      update("b");
      List<Change.Streamed> changes = take(source, 1);
      assertThat(brief(changes.getFirst())).isEqualTo("update files 1");
      return changes.getFirst().event().position();
    }
  }

  /** Nothing of the update comes again, and nothing after it is lost. */
  private void assertContinues(Reading by, Position after) {
    twoImages.in("files").insertOne(new BsonDocument("_id", new BsonInt32(2)));
    try (Source now = by.now();
        Source source = by.after(now, after)) {
      assertThat(source.opened()).isEqualTo(after);
      assertThat(take(source, 1).stream().map(Reading::brief)).containsExactly("insert files 2");
    }
  }

  @Test
  void resumesIfTheDocumentBecameSmall() {
    Position after = readUpdate(oneImage);
    twoImages.in("files").updateOne(doc("{_id: 1}"), doc("{$set: {data: 'small'}}"));
    try (Source now = oneImage.now();
        Source source = oneImage.after(now, after)) {
      Change.Upsert next = (Change.Upsert) take(source, 1).getFirst();
      assertThat(next.document().toDocument().getString("data").getValue()).isEqualTo("small");
    }
    assertContinuesAfterBoth(after);
  }

  private void assertContinuesAfterBoth(Position after) {
    twoImages.in("files").insertOne(new BsonDocument("_id", new BsonInt32(2)));
    try (Source now = oneImage.now();
        Source source = oneImage.after(now, after)) {
      assertThat(take(source, 2).stream().map(Reading::brief))
          .containsExactly("update files 1", "insert files 2");
    }
  }

  @Test
  void resumesIfTheEventHasFewerPartsThanBefore() {
    assertContinues(oneImage, readUpdate(twoImages));
  }

  @Test
  void resumesIfTheEventHasMorePartsThanBefore() {
    assertContinues(twoImages, readUpdate(oneImage));
  }

  @Test
  void resumesIfTheEventIsNoLongerSplit() {
    assertContinues(noImage, readUpdate(twoImages));
  }

  @Test
  void resumesIfTheEventWasNotSplitBefore() {
    assertContinues(twoImages, readUpdate(noImage));
  }

  @Test
  void hasNoPositionBetweenTheParts() {
    try (Source source = twoImages.now()) {
      update("b");
      Batch first = source.poll(10_000);
      while (first.bytes() < 1_000_000) {
        first = source.poll(10_000);
      }
      Iterator<Change.Streamed> changes = first.changes();
      assertThat(changes).isExhausted();
      assertThat(first.through()).isNull();
      // Killed here, it reads the event again from its first part.
      try (Source again = twoImages.after(source, source.opened())) {
        assertThat(brief(take(again, 1).getFirst())).isEqualTo("update files 1");
      }
    }
  }
}
