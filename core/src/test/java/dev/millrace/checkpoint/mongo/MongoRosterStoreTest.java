package dev.millrace.checkpoint.mongo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.client.MongoCollection;
import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import org.bson.Document;
import org.junit.jupiter.api.Test;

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
}
