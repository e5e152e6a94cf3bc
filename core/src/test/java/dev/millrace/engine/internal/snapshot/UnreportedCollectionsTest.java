package dev.millrace.engine.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.CopyPlan;
import dev.millrace.engine.Fakes;
import dev.millrace.internal.memory.MemoryShare;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Event;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Listing;
import java.util.Map;
import java.util.UUID;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A collection that a later listing shows gets a snapshot only if no event explains it. */
class UnreportedCollectionsTest {
  private static final Namespace USERS = Fakes.NAMESPACE;
  private static final UUID FIRST = new UUID(0, 1);

  private final Checkpoint start =
      new Checkpoint(Fakes.position(0), new Term(1), "", "", "", CopyState.NEW);
  private final SnapshotContext context =
      SnapshotContext.of(
          CopyPlan.none(),
          MemoryShare.unlimited(),
          start,
          new SinkTraits(new Fakes.Remembering().open(), true),
          new SnapshotRules(),
          () -> 0);
  private final SnapshotCatalog catalog =
      new SnapshotCatalog(
          context,
          new CommitPoints(context, new DurableState(context.sink(), start, () -> null)),
          any -> true);

  @BeforeEach
  void listNothing() {
    assertThat(catalog.takeListingWanted()).isTrue();
    catalog.listed(new Listing(Map.of(), time(1)));
  }

  private static long time(int tick) {
    return Fakes.position(tick).clusterTime();
  }

  private void list(UUID uuid, int tick) {
    catalog.listed(new Listing(Map.of(USERS, new Entry.Copyable(uuid, true, 1, 1)), time(tick)));
  }

  private void streamReaches(int tick) {
    context.watermarks().passed(time(tick));
  }

  private static Event event(Operation operation, int tick) {
    RawValue raw = RawValue.of(new BsonDocument("collectionUUID", new BsonBinary(FIRST)));
    RawValue token = RawValue.of(Fakes.position(tick).token());
    return new Event(raw, operation, USERS, token, time(tick), false);
  }

  private boolean getsSnapshot() {
    return !context.progress().pending().isEmpty();
  }

  @Test
  void takesASnapshotAfterTheStreamHasPassedTheListingWithoutAnEvent() {
    list(FIRST, 5);
    streamReaches(5);
    assertThat(catalog.takeListingWanted()).isFalse();
    list(FIRST, 7);
    assertThat(getsSnapshot()).isFalse();

    streamReaches(6);
    assertThat(catalog.takeListingWanted()).isTrue();
    list(FIRST, 8);
    assertThat(getsSnapshot()).isTrue();
    assertThat(catalog.takeListingWanted()).isFalse();
  }

  @Test
  void leavesACollectionToTheEventThatCreatesIt() {
    list(FIRST, 5);
    catalog.afterEvent(new Change.Created(event(Operation.CREATE, 4)));
    streamReaches(6);
    assertThat(catalog.takeListingWanted()).isFalse();
    list(FIRST, 7);
    assertThat(getsSnapshot()).isFalse();
  }

  @Test
  void believesNoListingThatADropHasOvertaken() {
    list(FIRST, 5);
    streamReaches(6);
    catalog.afterEvent(new Change.Dropped(event(Operation.DROP, 8)));
    list(FIRST, 7);
    assertThat(getsSnapshot()).isFalse();

    streamReaches(9);
    catalog.listed(new Listing(Map.of(), time(9)));
    assertThat(catalog.takeListingWanted()).isFalse();
    assertThat(getsSnapshot()).isFalse();
  }

  @Test
  void waitsAgainIfAnotherCollectionHasTheName() {
    list(FIRST, 5);
    streamReaches(6);
    list(new UUID(0, 2), 7);
    assertThat(getsSnapshot()).isFalse();
    assertThat(catalog.takeListingWanted()).isFalse();
  }
}
