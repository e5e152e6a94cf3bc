package dev.millrace.engine.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.CollectionActivity;
import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.testing.Changes;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;

class ChangeCountsTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Namespace USERS = new Namespace("shop", "users");
  private static final BsonInt32 ID = new BsonInt32(1);
  private static final BsonDocument DOCUMENT = new BsonDocument("_id", ID);

  private final Changes source = new Changes();
  private final ChangeCounts counts = new ChangeCounts();

  private void store(long second, Change... changes) {
    ChangeCounts.Tally batch = new ChangeCounts.Tally();
    List.of(changes).forEach(batch::add);
    counts.add(batch, Instant.ofEpochSecond(second));
  }

  private static CollectionActivity activity(long changes, long second) {
    return new CollectionActivity(changes, Instant.ofEpochSecond(second));
  }

  @Test
  void countsChangesOfDocumentsButNoSnapshotRows() {
    store(1, source.insert(ORDERS, DOCUMENT), source.insert(USERS, DOCUMENT));
    store(
        2,
        source.created(USERS),
        source.read(USERS, DOCUMENT, source.generation()),
        source.update(ORDERS, DOCUMENT),
        source.delete(ORDERS, ID));
    assertThat(counts.all()).isEqualTo(Map.of(ORDERS, activity(3, 2), USERS, activity(1, 1)));
  }

  @Test
  void aCountEndsWithItsName() {
    store(1, source.insert(ORDERS, DOCUMENT), source.insert(USERS, DOCUMENT));
    store(2, source.update(ORDERS, DOCUMENT), source.drop(ORDERS), source.insert(ORDERS, DOCUMENT));
    assertThat(counts.all()).containsEntry(ORDERS, activity(1, 2));
    store(3, source.rename(ORDERS, USERS));
    assertThat(counts.all()).isEmpty();
  }

  @Test
  void forgetsTheQuietestCollectionWhenThereAreTooMany() {
    Change.Delete any = source.delete(ORDERS, ID);
    store(1, any);
    store(2, source.delete(USERS, ID));
    store(3, any);
    for (int i = 0; i < ChangeCounts.MAX_COLLECTIONS - 1; i++) {
      store(4, source.delete(new Namespace("shop", "tenant_" + i), ID));
    }
    Map<Namespace, CollectionActivity> all = counts.all();
    assertThat(all.size()).isEqualTo(ChangeCounts.MAX_COLLECTIONS);
    assertThat(all.get(ORDERS)).isEqualTo(activity(2, 3));
    assertThat(all.get(USERS)).isNull();
  }
}
