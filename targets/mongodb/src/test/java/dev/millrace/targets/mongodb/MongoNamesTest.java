package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.targets.mongodb.client.TargetNames;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.types.ObjectId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Entries of {@code sink.namespaces} in the form of mongorestore. */
@NeedsServers
@GuardsData
class MongoNamesTest extends MongoFixture {
  private final Namespace old = new Namespace(Lab.freshName("old"), "orders");
  private final Namespace moved = new Namespace(Lab.freshName("moved"), "orders");
  private final Map<String, String> withStars =
      Map.of(old.database() + ".*", moved.database() + ".*");

  @AfterEach
  void drop() {
    place.database(old.database()).drop();
    place.database(moved.database()).drop();
    place.drop();
  }

  private MongoTarget target(Map<String, String> names) {
    return new MongoTarget(
        new Secret(Lab.mongo().uri()),
        MongoPlace.source(),
        names,
        place.config().database(),
        false);
  }

  /** Writes as the versions did that ignored the entry. */
  private Checkpoint writeUnderTheOldName() {
    Sink earlier = open(target(Map.of()));
    earlier.fence(FIRST, Optional.empty());
    Parcel batch = earlier.newParcel();
    batch.add(source.insert(old, doc(1, "a")));
    String anotherDeployment = new ObjectId().toHexString();
    Position position = source.checkpoint(FIRST).position();
    return batch
        .send(
            Checkpoint.initial(position, FIRST, anotherDeployment, "").with(CopyStates.copied(old)))
        .await();
  }

  @Test
  void aStarStandsForAllCollectionsUnlessItIsEscaped() {
    TargetNames names = new TargetNames(Map.of("shop.*", "copy.*", "shop.a\\*", "other.b"));

    assertThat(names.of(ORDERS)).hasToString("copy.orders");
    assertThat(names.of(new Namespace("shop", "a*"))).hasToString("other.b");
    assertThat(names.sourcesOf(new Namespace("copy", "orders"))).contains(ORDERS);
    assertThat(target(withStars).parts().unusedMappings(Set.of(old))).isEmpty();
  }

  @Test
  void takesASnapshotUnderTheNewNameAndKeepsTheOldCollection() {
    Checkpoint stored = writeUnderTheOldName();

    Optional<Checkpoint> resumed = open(target(withStars)).fence(new Term(2), Optional.of(stored));

    assertThat(resumed.orElseThrow().copy().isAnyPending()).isTrue();
    assertThat(documents(old)).containsExactly(doc(1, "a"));
  }

  @Test
  void stopsIfThatSnapshotWouldDeleteDocuments() {
    Checkpoint stored = writeUnderTheOldName();
    place.collection(moved).insertOne(doc(7, "own"));

    assertFails(
        "MR-MONGODB-MOVED", () -> open(target(withStars)).fence(new Term(2), Optional.of(stored)));

    Optional<Checkpoint> resumed = open(target(Map.of())).fence(new Term(3), Optional.of(stored));
    assertThat(resumed.orElseThrow().copy().isAnyPending()).isFalse();
  }
}
