package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.brief;
import static dev.millrace.source.mongo.Reading.doc;
import static dev.millrace.source.mongo.Reading.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.millrace.lab.Lab;
import dev.millrace.model.CopyState;
import dev.millrace.model.MillraceException;
import dev.millrace.source.CopySource;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A slow server is waited for, a frozen one is not, and neither keeps a cursor. */
@NeedsServers
@SystemTest
class SlowSourceTest {
  private final Reading r = new Reading(Lab.mongo(), Lab.freshName("slow"));

  private MongoSourceOpener opener(int timeoutMillis) {
    return new MongoSourceOpener(
        r.options(
            "%s&appName=%s&socketTimeoutMS=%d"
                .formatted(r.servers.uri(), r.database, timeoutMillis)));
  }

  private Source stream(int timeoutMillis) {
    return opener(timeoutMillis).open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE);
  }

  private void delay(String command, int millis) {
    r.servers.failPoint(
        "failCommand",
        new BsonString("alwaysOn"),
        doc(
            "{failCommands: ['%s'], appName: '%s', blockConnection: true, blockTimeMS: %d}"
                .formatted(command, r.database, millis)));
  }

  @AfterEach
  void endDelay() {
    r.servers.failPointOff("failCommand");
  }

  @Test
  void waitsForAStreamThatTheServerWorksOn() {
    r.db().createCollection("a");
    try (Source source = stream(3_000)) {
      r.in("a").insertOne(doc("{_id: 1}"));
      delay("getMore", 5_000);
      assertThat(brief(take(source, 1).getFirst())).isEqualTo("insert a 1");
    }
  }

  @Test
  void givesUpOnAFrozenServer() {
    try (Source source = stream(3_000)) {
      r.servers.pause(0);
      try {
        assertThatThrownBy(() -> source.poll(1)).hasMessageContaining("did not respond in time");
      } finally {
        r.servers.resume(0);
      }
    }
  }

  @Test
  void aRequestThatIsSlowerThanItsTimeoutSucceedsInTheEnd() {
    r.db().createCollection("a");
    MongoSourceOpener opener = opener(500);
    delay("listCollections", 1_500);
    await()
        .ignoreException(MillraceException.class)
        .until(() -> {
          try (CopySource source = opener.copying(CopyState.Edits.NONE)) {
            return source.existing().contains(r.named("a"));
          }
        });
  }

  @Test
  void closesItsCursor() {
    try (Source source = r.now()) {
      source.poll(1);
      assertThat(cursors()).isOne();
    }
    await().until(() -> cursors() == 0);
  }

  private int cursors() {
    return r.client()
        .getDatabase("admin")
        .aggregate(
            List.of(
                doc("{$currentOp: {idleCursors: true}}"),
                doc(
                    "{$match: {type: 'idleCursor', ns: '%s.$cmd.aggregate'}}"
                        .formatted(r.database))))
        .into(new ArrayList<>())
        .size();
  }
}
