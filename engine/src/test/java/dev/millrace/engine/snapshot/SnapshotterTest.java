package dev.millrace.engine.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.internal.scope.FormerNames;
import dev.millrace.engine.supervisor.Fakes;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Change;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.KeyRange;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.internal.holds.Holds;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;

/** What is noted of events is kept for as long as a row may have to give way to it. */
class SnapshotterTest {
  /** So many that what is noted is looked through for what is of no use any more. */
  private static final int MANY = 12_000;

  private static final UUID UUID_OF_IT = new UUID(0, 1);

  private final CatalogFixture fixture = CatalogFixture.startingFrom(copying(), any -> true);
  private final SnapshotContext context = fixture.context();
  private final CollectionSnapshot collection = context.progress().pending().iterator().next();
  private final Snapshotter snapshotter =
      new Snapshotter(
          context,
          fixture.catalog(),
          new HeldCollections(
              Holds.NONE, FormerNames.NONE, context, fixture.catalog(), any -> true),
          new ReadRequests(() -> {}, null),
          new SnapshotLog("test", "shop/*", false, any -> false, context));

  /** One collection in two ranges. */
  private static CopyState copying() {
    BsonInt32 middle = new BsonInt32(MANY);
    CollectionCopy copy =
        CollectionCopy.pending(UUID_OF_IT, Generation.NONE, false)
            .withRanges(
                List.of(
                    new KeyRange(null, middle, null, false),
                    new KeyRange(middle, null, null, false)),
                0);
    return new CopyState(
        true, 1, true, Map.of(Fakes.NAMESPACE, copy), 0, 0, false, CopyState.Edits.NONE);
  }

  /** A window of a range, opened now and read. */
  private ChunkWindow window(int range) {
    RangeSnapshot of = collection.ranges().get(range);
    long from = context.watermarks().emitted();
    ChunkWindow window = new ChunkWindow(collection, of, UUID_OF_IT, from, true, 1);
    window.rows = new Outcome.Rows(List.of(), 0, null, false, from, 0);
    of.windows.addLast(window);
    return window;
  }

  private void happen(int first, int last) {
    for (int n = first; n <= last; n++) {
      Change.Streamed change = Fakes.change(n);
      context.watermarks().emitted(change.event().clusterTime());
      snapshotter.afterEvent(change);
    }
  }

  private static RawValue id(int key) {
    return ((Change.OnDocument) Fakes.change(key)).id();
  }

  private boolean isSuperseded(ChunkWindow window, RawValue id) {
    return context
        .rules()
        .isSuperseded(window, collection.changedKeys.changedAt(CanonicalKey.of(id)));
  }

  @Test
  void keepsChangedKeysForTheOldestOpenWindow() {
    ChunkWindow slow = window(0);
    happen(1, MANY);
    ChunkWindow fast = window(1);
    snapshotter.ended(fast, snapshotter.rowsOf(fast), 0);
    assertThat(isSuperseded(slow, id(1))).isTrue();
    assertThat(isSuperseded(slow, id(MANY))).isTrue();
  }

  @Test
  void forgetsChangedKeysThatNoOpenWindowNeeds() {
    ChunkWindow slow = window(0);
    happen(1, MANY);
    ChunkWindow next = window(1);
    happen(MANY + 1, MANY + 1);
    snapshotter.ended(slow, snapshotter.rowsOf(slow), 0);
    assertThat(collection.changedKeys.changedAt(CanonicalKey.of(id(1)))).isZero();
    assertThat(isSuperseded(next, id(MANY))).isFalse();
    assertThat(isSuperseded(next, id(MANY + 1))).isTrue();
  }
}
