package dev.millrace.engine.snapshot;

import static dev.millrace.checkpoint.internal.age.TableTime.behind;
import static dev.millrace.checkpoint.internal.age.TableTime.incomplete;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.internal.age.Freshness;
import dev.millrace.checkpoint.internal.age.TableTime;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Reason;
import dev.millrace.model.Recovery;
import dev.millrace.model.Term;
import dev.millrace.sink.internal.Bookmark;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Follows the time of one table through its snapshots. The first one begins at second 10. */
class TableTimesTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final UUID ID = new UUID(0, 1);

  private boolean scans;
  private Checkpoint last = Checkpoint.initial(position(1), new Term(1)).with(CopyState.NEW);
  private final SnapshotProgress progress = new SnapshotProgress(last.copy(), Freshness.of(last));

  @BeforeEach
  void beginFirstSnapshot() {
    progress.become(ORDERS, CollectionCopy.pending(ID, generation(10), false));
  }

  @Test
  void aTableIsCompleteOnlyWhenTheEndOfItsSnapshotIsStored() {
    assertThat(store(20)).isEqualTo(incomplete(time(10)));
    assertThat(copy().recovery()).isEqualTo(Recovery.NONE);

    progress.become(ORDERS, copy().done());

    assertThat(progress.stored().timeOf(ORDERS)).contains(incomplete(time(10)));
    assertThat(store(30)).isEqualTo(new TableTime(TableTime.Kind.STREAMING, time(30)));
  }

  @Test
  void repeatedAndUnreadableSnapshotsKeepTheTimeOfTheFirstRequest() {
    finish(30);
    beginAgain(40);
    store(45);
    beginAgain(50);
    progress.become(
        ORDERS, copy().withStatus(CollectionCopy.Status.UNREADABLE, Reason.other("denied")));

    assertThat(store(60)).isEqualTo(behind(time(30)));
  }

  @Test
  void aScannedTableHasTheStartOfItsLastCompleteScan() {
    scans = true;
    assertThat(finish(30)).isEqualTo(behind(time(10)));
    beginAgain(40);
    assertThat(store(50)).isEqualTo(behind(time(10)));
    assertThat(finish(60)).isEqualTo(behind(time(40)));
  }

  @Test
  void aCollectionThatIsReplacedAgainAndAgainKeepsAging() {
    finish(30);
    for (int second = 40; second < 70; second += 10) {
      progress.become(ORDERS, CollectionCopy.pending(null, generation(second), true));
      assertThat(store(second)).isEqualTo(incomplete(time(30)));
    }
  }

  @Test
  void aSuspendedTableStopsAtItsBookmarkAndAdvancesAsItCatchesUp() {
    finish(30);
    Map<Namespace, String> marks = Map.of(ORDERS, Bookmark.after(last.at(position(35)), ORDERS));

    assertThat(store(40, marks)).isEqualTo(behind(time(35)));
    assertThat(Freshness.of(last, marks.keySet(), marks).timeOf(ORDERS)).contains(behind(time(35)));

    progress.become(ORDERS, copy().behind(new Recovery.Gap(ID, position(35))));
    progress.narrowGap(ORDERS, position(38));
    assertThat(store(50)).isEqualTo(behind(time(38)));
    progress.become(ORDERS, copy().caughtUp());
    assertThat(store(60).isStreaming()).isTrue();
  }

  @Test
  void aScanThatTheTableRejectedDoesNotCount() {
    scans = true;
    finish(30);
    beginAgain(40);
    store(45);
    progress.become(ORDERS, copy().done());
    assertThat(store(50, Map.of(ORDERS, Bookmark.NONE))).isEqualTo(behind(time(10)));

    progress.become(ORDERS, copy().again());
    progress.keepStoredTime(ORDERS);
    assertThat(store(60)).isEqualTo(behind(time(10)));
  }

  @Test
  void aTableThatHasLostValuesIsNotComplete() {
    finish(30);
    assertThat(store(40, Map.of(ORDERS, Bookmark.NONE))).isEqualTo(incomplete(time(30)));
  }

  @Test
  void aTableThatVanishesDuringASnapshotIsNotComplete() {
    finish(30);
    beginAgain(40);
    store(50);
    assertThat(Freshness.of(last.with(last.copy().again(Set.of(ORDERS)))).timeOf(ORDERS))
        .contains(incomplete(time(30)));
  }

  private void beginAgain(int second) {
    progress.become(ORDERS, copy().again());
    progress.become(
        ORDERS, CollectionCopy.pending(ID, generation(second), true).with(copy().recovery()));
  }

  private TableTime finish(int second) {
    progress.become(ORDERS, copy().done());
    return store(second);
  }

  private TableTime store(int second) {
    return store(second, Map.of());
  }

  /** Takes the time from the stored form of the checkpoint, as a restart would. */
  private TableTime store(int second, Map<Namespace, String> suspended) {
    last = Checkpoint.of(last.at(position(second)).with(progress.state()).toDocument());
    progress.stored(progress.stored().after(last, suspended.keySet(), suspended));
    return progress.stored().timeOf(ORDERS).orElseThrow();
  }

  private CollectionCopy copy() {
    return Objects.requireNonNull(progress.find(ORDERS)).copy();
  }

  private Position position(int second) {
    return scans
        ? Position.ofScan(time(second))
        : Position.of("82%016X2B0229296E04".formatted(time(second)));
  }

  private static Generation generation(int second) {
    return new Generation("of " + second, time(second));
  }

  private static long time(long second) {
    return second << 32;
  }
}
