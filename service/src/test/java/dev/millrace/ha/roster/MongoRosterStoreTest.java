package dev.millrace.ha.roster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.client.MongoCollection;
import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.MongoFault;
import dev.millrace.testing.NeedsServers;
import java.util.Map;
import java.util.Optional;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@NeedsServers
@GuardsData
class MongoRosterStoreTest {
  private static final Document ID = new Document("_id", new Document("cluster", "club"));

  private final Namespace place = new Namespace(Lab.freshName("roster"), "cs_resume_tokens");
  private final MongoCollection<Document> documents =
      Lab.mongo().client().getDatabase(place.database()).getCollection(place.collection());

  @Test
  void refusesANewerFormatAndTakesNoneForTheFirst() {
    try (MongoRosterStore store = new MongoRosterStore(Lab.mongo().uri(), place, "club")) {
      store.seen("aaaa", "h:1", "h:2", true);
      documents.updateOne(ID, new Document("$unset", new Document("format", "")));
      assertThat(store.read().orElseThrow().instances()).containsOnlyKeys("aaaa");
      documents.updateOne(ID, new Document("$set", new Document("format", 2)));
      assertThatThrownBy(store::read).hasMessageContaining("MR-STATE-NEWER");
    }
  }

  @Test
  void aHeartbeatKeepsANewerFormat() {
    try (MongoRosterStore store = new MongoRosterStore(Lab.mongo().uri(), place, "club")) {
      store.seen("aaaa", "h:1", "h:2", true);
      assertThat(documents.find(ID).first()).containsEntry("format", 1);
      documents.updateOne(ID, new Document("$set", new Document("format", 2)));

      store.seen("aaaa", "h:1", "h:2", false);

      assertThatThrownBy(store::read).hasMessageContaining("MR-STATE-NEWER");
    }
  }

  /** If a repeated write replaced the group, all instances would hold a new election. */
  @ParameterizedTest
  @EnumSource
  void formsAClusterOnceWhateverBecomesOfAWrite(MongoFault fault) {
    // After an error, the driver waits for the next heartbeat.
    String uri = Lab.mongo().uri() + "&heartbeatFrequencyMS=500";
    try (RosterStore roster = new MongoRosterStore(uri, place, "cluster")) {
      fault.during(
          Lab.mongo(),
          "update",
          () -> {
            roster.seen("one", "host:1", "", true);
            return true;
          });
      roster.seen("one", "host:1", "", false);
      Roster alone = roster.read().orElseThrow();
      assertThat(alone.instances()).containsOnlyKeys("one");
      fault.during(
          Lab.mongo(),
          "update",
          () -> {
            roster.form(alone, Map.of("one", "host:1"));
            return true;
          });
      Optional<Roster.Group> formed = roster.read().orElseThrow().group();
      assertThat(formed).isPresent();
      roster.form(alone, Map.of("one", "host:1"));
      assertThat(roster.read().orElseThrow().group()).isEqualTo(formed);
    }
  }
}
