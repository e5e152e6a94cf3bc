package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static dev.millrace.source.mongo.Reading.take;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.mongo.MongoCheckpointStore;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.Source;
import dev.millrace.testing.NeedsServers;
import org.junit.jupiter.api.Test;

/** Positions of other processes are no data, and a user's own collection of that name is. */
@NeedsServers
class PositionCollectionsTest {
  private static final String TOKEN = "826B018A88000000012B0229296E04";

  private final Reading r = new Reading(Lab.mongo(), Lab.freshName("positions"));

  @Test
  void leavesOutPositionsUnderAnyName() {
    try (Source source = r.now()) {
      storePosition("cs_resume_tokens");
      storePosition("elsewhere");
      r.in("tokens").insertOne(doc("{value: '" + TOKEN + "'}"));
      r.in("orders").insertOne(doc("{_id: 1}"));

      assertThat(take(source, 2)).extracting(Change::namespace).containsOnly(r.named("orders"));

      storePosition("elsewhere");
      r.in("orders").insertOne(doc("{_id: 2}"));
      assertThat(take(source, 1)).extracting(Change::namespace).containsOnly(r.named("orders"));
    }
    try (CopySource copying = r.copying()) {
      assertThat(copying.list(copying.now()).collections()).containsOnlyKeys(r.named("orders"));
      assertThat(copying.follows(r.named("elsewhere"))).isFalse();
    }
  }

  @Test
  void deliversAUsersOwnCollectionOfThatName() {
    try (Source source = r.now()) {
      r.in("cs_resume_tokens").insertOne(doc("{_id: 'mine', value: 1}"));
      assertThat(take(source, 1)).extracting(Change::namespace).containsOnly(name());
    }
    try (CopySource copying = r.copying()) {
      assertThat(copying.list(copying.now()).collections()).containsOnlyKeys(name());
    }
  }

  private Namespace name() {
    return r.named("cs_resume_tokens");
  }

  private void storePosition(String collection) {
    try (MongoCheckpointStore store =
        new MongoCheckpointStore(r.servers.uri(), r.named(collection), "another")) {
      store.begin(new Owner("i", ""));
    }
  }
}
