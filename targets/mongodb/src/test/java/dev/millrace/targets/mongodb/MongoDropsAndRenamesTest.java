package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/** Renames in the source, and collections that another program drops in the target. */
@NeedsServers
@GuardsData
class MongoDropsAndRenamesTest extends MongoFixture {
  @Test
  void takesANewSnapshotOfADroppedCollection() {
    Sink sink = started();
    CopyState copied = CopyStates.copied(ORDERS, ITEMS);
    deliver(
        sink,
        copied,
        source.insert(ORDERS, doc(1, "a")),
        source.insert(ITEMS, doc(1, "a")),
        new Change.Committed(new CommitPoint(source.time(), true, "", List.of())));
    place.collection(ORDERS).drop();
    place.collection(ORDERS).insertOne(doc(9, "made anew by somebody"));
    assertFails("MR-MONGODB-GONE", () -> deliver(sink, copied, source.insert(ORDERS, doc(2, "b"))));

    Checkpoint start = open(place.config()).fence(FIRST, Optional.empty()).orElseThrow();
    assertThat(place.own("commits").find().first()).containsEntry("consistent", BsonBoolean.FALSE);
    assertThat(start.copy().collections().get(ORDERS))
        .satisfies(orders -> assertThat(orders.isPending() && orders.replaces()).isTrue());
    assertThat(start.copy().collections().get(ITEMS)).isEqualTo(copied.collections().get(ITEMS));
  }

  @Test
  void stopsAtADroppedCollectionIfSnapshotsAreOff() {
    deliver(started(), source.insert(ORDERS, doc(1, "a")));
    place.collection(ORDERS).drop();
    assertFails("MR-MONGODB-GONE", () -> open(place.config()).fence(FIRST, Optional.empty()));
  }

  @Test
  void doesNotRenameACollectionThatThePipelineNeverWroteTo() {
    Namespace staging = new Namespace("shop", "staging");
    Sink sink = started();
    deliver(sink, CopyState.NEW, source.insert(ORDERS, doc(1, "a")));
    place.collection(staging).insertOne(doc(7, "somebody's"));
    deliver(sink, CopyState.NEW, source.rename(staging, ORDERS));
    assertThat(documents(staging)).containsExactly(doc(7, "somebody's"));
    assertThat(documents(ORDERS)).isEmpty();
  }

  /** Nobody copies it anew: what there is is better than nothing. */
  @Test
  void keepsTheTargetOfARenameIfSnapshotsAreOff() {
    Sink sink = started();
    deliver(sink, source.insert(ORDERS, doc(1, "a")), source.insert(ITEMS, doc(1, "b")));
    Change rename = source.rename(ORDERS, ITEMS);
    deliver(sink, rename);
    deliver(sink, rename);
    assertThat(documents(ITEMS)).containsExactly(doc(1, "a"));
  }

  @Test
  void reportsThatARenamedCollectionWasDropped() {
    Sink sink = started();
    deliver(sink, source.insert(ORDERS, doc(1, "a")), source.insert(ITEMS, doc(1, "b")));
    place.collection(ORDERS).drop();
    assertFails("MR-MONGODB-GONE", () -> deliver(sink, source.rename(ORDERS, ITEMS)));
    assertThat(documents(ITEMS)).containsExactly(doc(1, "b"));
  }

  @Test
  void renamesBetweenDatabases() {
    String elsewhere = Lab.freshName("elsewhere");
    String here = Lab.freshName("here");
    MongoTarget config =
        new MongoTarget(
            MongoPlace.source(),
            MongoPlace.source(),
            Map.of("shop", here, "shop.orders", elsewhere + ".people"),
            Lab.freshName("own"),
            false);
    Sink sink = open(config);
    sink.fence(FIRST, Optional.empty());
    Checkpoint last =
        deliver(sink, source.insert(ORDERS, doc(1, "a")), source.rename(ORDERS, ITEMS));
    assertThat(open(config).fence(FIRST, Optional.empty())).contains(last);
    assertThat(
            Lab.mongo()
                .client()
                .getDatabase(here)
                .getCollection("items", BsonDocument.class)
                .find())
        .containsExactly(doc(1, "a"));
  }

  @Test
  void keepsACollectionThatAlreadyHasTheNewName() {
    String kept = Lab.freshName("kept");
    MongoTarget config =
        new MongoTarget(
            MongoPlace.source(),
            MongoPlace.source(),
            Map.of("shop", kept, "shop.orders", kept + ".items"),
            Lab.freshName("own"),
            false);
    Sink sink = open(config);
    sink.fence(FIRST, Optional.empty());
    deliver(sink, source.insert(ORDERS, doc(1, "a")), source.rename(ORDERS, ITEMS));
    deliver(sink, source.insert(ITEMS, doc(2, "b")));
    assertThat(Lab.mongo().client().getDatabase(kept).getCollection("items").countDocuments())
        .isEqualTo(2);
  }
}
