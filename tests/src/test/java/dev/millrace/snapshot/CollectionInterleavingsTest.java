package dev.millrace.snapshot;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.harness.OnEveryTarget;
import dev.millrace.harness.OnTableAndLog;
import dev.millrace.harness.Pipe;
import dev.millrace.harness.Scenario;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Failure;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.testing.Gate;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Hooks.Point;
import dev.millrace.testing.Journal.Note;
import dev.millrace.testing.Moment;
import dev.millrace.testing.Origin;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Collections that come, go and change their names while they are copied, on real servers. */
@GuardsData
class CollectionInterleavingsTest extends Scenario {
  @OnTableAndLog
  @DisplayName("no commit point from the creation of a collection until its snapshot is complete")
  void noCommitPointWhileANewCollectionIsCopied(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 10).fill("outside", 0, 10);
    Pipe pipe = pipe(target).following("a", "late");
    pipe.start().awaitCommit(origin.time());
    try (Gate read = pipe.hooks.hold(Point.AFTER_CHUNK, Moment.of(pipe.named("late")))) {
      origin.rename("outside", "late");
      read.awaitReached();
      origin.update("a", 1, "meanwhile");
      pipe.awaitDelivered(Change.Upsert.class, "a", 1);
      pipe.await("no commit point", view -> !view.commit().consistent());
    }
    pipe.awaitCommit(origin.time());
    pipe.judge();
    int renamed = first(pipe, Change.Renamed.class, "outside");
    int lastRow = last(pipe, Change.Read.class, "late");
    List<Note> all = pipe.hooks.journal().all();
    assertThat(all.get(renamed - 1).kind()).isEqualTo(Change.Committed.class);
    assertThat(all.get(renamed - 1).consistent()).isFalse();
    assertThat(committedBetween(pipe, renamed, lastRow)).isFalse();
    assertThat(committedBetween(pipe, lastRow, all.size())).isTrue();
  }

  @OnTableAndLog
  @DisplayName(
      "a collection recreated empty before its snapshot is skipped, and its inserts arrive")
  void skipsACollectionThatIsEmptyBeforeItsSnapshot(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 10).fill("b", 0, 10);
    Pipe pipe = pipe(target);
    pipe.hooks.readingApart();
    try (Gate read = pipe.hooks.hold(Point.BEFORE_CHUNK, Moment.of(pipe.named("b")))) {
      pipe.start();
      read.awaitReached();
      origin.drop("b").create("b");
      pipe.awaitDelivered(Change.Created.class, "b", 1);
      pipe.awaitCommit(origin.time());
    }
    origin.insert("b", 77, "later");
    pipe.awaitCommit(origin.time());
    assertThat(pipe.judge().documents()).isEqualTo(11);
    assertThat(pipe.delivered(Change.Read.class, "b")).isZero();
  }

  @OnEveryTarget
  @DisplayName("a drop between the read and the delivery of a chunk leaves no rows")
  void droppedCollectionLeavesNoRows(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 10).fill("b", 0, 10);
    Pipe pipe = pipe(target);
    try (Gate read = pipe.hooks.hold(Point.AFTER_CHUNK, Moment.of(pipe.named("b")))) {
      pipe.start();
      read.awaitReached();
      origin.drop("b");
      pipe.awaitDelivered(Change.Dropped.class, "b", 1);
    }
    pipe.awaitCommit(origin.time());
    assertThat(pipe.judge().documents()).isEqualTo(10);
    assertThat(pipe.delivered(Change.Read.class, "b")).isZero();
  }

  @OnEveryTarget
  @DisplayName("rename during the snapshot: the old name is removed, the new name copied")
  void collectionRenamedDuringItsSnapshotIsCopiedUnderItsNewName(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 20);
    Pipe pipe = pipe(target);
    pipe.hooks.rowsPerChunk(5);
    try (Gate second = pipe.hooks.hold(Point.BEFORE_CHUNK, Moment.after(1, Moment.any()))) {
      pipe.start();
      second.awaitReached();
      pipe.awaitDelivered(Change.Read.class, "a", 5);
      origin.rename("a", "b").update("b", 1, "after");
      pipe.awaitDelivered(Change.Upsert.class, "b", 1);
    }
    pipe.awaitCommit(origin.time());
    assertThat(pipe.judge().documents()).isEqualTo(20);
    assertThat(pipe.delivered(Change.Read.class, "b")).isGreaterThanOrEqualTo(19);
  }

  @OnEveryTarget
  @DisplayName("rename with dropTarget: the rows of the replaced collection are removed")
  void renameReplacesTheRowsOfACopiedCollection(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 10).fill("b", 100, 120);
    Pipe pipe = pipe(target);
    pipe.start().awaitCommit(origin.time());
    origin.rename("a", "b").insert("b", 5_000, "after");
    pipe.awaitCommit(origin.time());
    assertThat(pipe.judge().documents()).isEqualTo(11);
    assertThat(pipe.delivered(Change.Read.class, "b")).isEqualTo(20);
  }

  @OnTableAndLog
  @DisplayName("a rename that is not delivered moves no rows: the new name is copied")
  void collectionIsCopiedAgainIfItsRenameIsNotDelivered(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 20);
    Pipe pipe =
        pipe(target)
            .delivering(
                EnumSet.of(
                    Operation.INSERT, Operation.UPDATE, Operation.REPLACE, Operation.DELETE));
    pipe.start().awaitCommit(origin.time());
    origin.rename("a", "b");
    pipe.awaitCommit(origin.time());
    assertThat(pipe.delivered(Change.Read.class, "b")).isEqualTo(20);
  }

  @OnTableAndLog
  @DisplayName("after a rename that is not delivered, the new snapshot state is stored at once")
  void batchEndsAfterARenameThatIsNotDelivered(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 5).fill("other", 0, 1);
    Pipe pipe =
        pipe(target)
            .withoutCommitPoints()
            .delivering(
                EnumSet.of(
                    Operation.INSERT, Operation.UPDATE, Operation.REPLACE, Operation.DELETE));
    pipe.start().awaitCommit(origin.time());
    List<Checkpoint> sent = new CopyOnWriteArrayList<>();
    pipe.hooks.watch(Point.BEFORE_SEND, moment -> sent.add(((Moment.Sending) moment).through()));
    AtomicLong read = new AtomicLong();
    pipe.hooks.watch(
        Point.AFTER_POLL,
        moment -> read.set(requireNonNull(((Moment.Polling) moment).batch()).frontier()));
    try (Gate delivering = pipe.hooks.hold(Point.BEFORE_SEND, Moment.of(pipe.named("other")))) {
      origin.insert("other", 2, "holds the delivering");
      delivering.awaitReached();
      origin.insert("a", 100, "before").rename("a", "b").insert("b", 101, "after");
      pipe.until(
          "all of it read ahead", () -> Long.compareUnsigned(read.get(), origin.time()) >= 0);
    }
    pipe.awaitCommit(origin.time());
    assertThat(sent)
        .anySatisfy(through -> {
          assertThat(through.position().clusterTime()).isLessThan(origin.time());
          assertThat(through.copy().collections()).containsKey(pipe.named("b"));
        });
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource(names = {"SQLITE", "POSTGRES", "MONGODB"}) // a log gets all of it again
  @DisplayName("position set back before a rename whose old name belongs to a new collection")
  void repeatedRenameDoesNotMoveRowsOfALaterCollection(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 5);
    Pipe pipe = pipe(target);
    pipe.start().awaitCommit(origin.time());
    Position before = pipe.stored().orElseThrow().position();
    origin.rename("a", "b").insert("a", 100, "of the next");
    pipe.awaitCommit(origin.time());
    pipe.stop();

    pipe.setBack(before);
    origin.insert("c", 1, "later, so that no commit point of before will do");
    pipe.start().awaitCommit(origin.time());
    pipe.stop();
    assertThat(pipe.compare().equal()).as("%s", pipe.compare()).isTrue();
  }

  @OnEveryTarget
  @DisplayName("rename from an unfollowed name to a copied one: old rows removed, new ones copied")
  void renameFromAnUnfollowedNameReplacesACopiedCollection(Pipe.Target target) {
    Origin origin = origin().fill("outside", 0, 10).fill("b", 100, 120);
    Pipe pipe = pipe(target).following("b");
    pipe.start().awaitCommit(origin.time());
    origin.rename("outside", "b").update("b", 3, "after");
    pipe.awaitCommit(origin.time());
    assertThat(pipe.judge().documents()).isEqualTo(10);
  }

  @OnEveryTarget
  @DisplayName("a drop during the snapshot cancels it, and commit points continue")
  void dropDuringASnapshotDelaysNothing(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 20).fill("b", 0, 5);
    Pipe pipe = pipe(target);
    pipe.hooks.rowsPerChunk(5).readingApart();
    try (Gate second =
        pipe.hooks.hold(Point.AFTER_CHUNK, Moment.after(1, Moment.of(pipe.named("a"))))) {
      pipe.start();
      second.awaitReached();
      origin.drop("a");
      // While the reader still holds what it read.
      pipe.awaitCommit(origin.time());
    }
    assertThat(pipe.judge().documents()).isEqualTo(5);
  }

  @OnTableAndLog
  @DisplayName("no commit point if a snapshot completes while another becomes due")
  void noCommitPointBetweenOverlappingSnapshots(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 10).fill("outside", 0, 10);
    Pipe pipe = pipe(target).following("a", "late");
    Gate last = pipe.hooks.hold(Point.AFTER_CHUNK, Moment.of(pipe.named("a")));
    try (Gate late = pipe.hooks.hold(Point.AFTER_CHUNK, Moment.of(pipe.named("late")))) {
      pipe.start();
      last.awaitReached();
      origin.rename("outside", "late");
      pipe.until("late is due", () -> pipe.status("late") == CollectionCopy.Status.PENDING);
      last.release();
      late.awaitReached();
      pipe.until("a copied", () -> pipe.status("a") == CollectionCopy.Status.DONE);
      assertThat(pipe.supervisor().copy().commit().consistent()).isFalse();
    }
    pipe.awaitCommit(origin.time());
    pipe.judge();
    assertThat(committedBetween(pipe, 0, last(pipe, Change.Read.class, "late"))).isFalse();
  }

  @OnTableAndLog
  @DisplayName("a snapshot state that cannot be stored: the error is visible, and all is copied")
  void reportsAndRetriesASnapshotStateThatCannotBeStored(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 10).fill("outside", 0, 10);
    Pipe pipe = pipe(target).following("a", "late");
    pipe.start().awaitCommit(origin.time());
    pipe.hooks.fail(
        Point.BEFORE_SEND,
        moment -> moment instanceof Moment.Sending it && it.through().copy().isAnyPending(),
        2,
        () -> Failure.transientFailure("MR-TEST-BROKEN", "not stored", null));
    origin.rename("outside", "late");
    pipe.awaitCommit(origin.time());
    assertThat(pipe.supervisor().metrics().restarts()).isEqualTo(2);
    assertThat(pipe.judge().documents()).isEqualTo(20);
  }

  @OnTableAndLog
  @DisplayName("without any collections, the first commit point is reached")
  void emptyDatabaseReachesACommitPoint(Pipe.Target target) {
    Pipe pipe = pipe(target);
    pipe.start().await("a commit point", view -> view.commit().consistent());
    Origin origin = origin().insert("a", 1, "the first");
    pipe.awaitCommit(origin.time());
    assertThat(pipe.judge().documents()).isEqualTo(1);
  }

  @OnTableAndLog
  @DisplayName("a chunk is discarded if its collection is recreated before the delivery")
  void discardsAChunkOfAReplacedCollection(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 10);
    Pipe pipe = pipe(target);
    Gate read = pipe.hooks.hold(Point.AFTER_CHUNK, Moment.of(pipe.named("a")));
    Gate stream = startBehind(pipe, origin);
    read.awaitReached();
    origin.drop("a").fill("a", 5, 25);
    read.release();
    stream.release();
    pipe.awaitCommit(origin.time());
    assertThat(pipe.judge().documents()).isEqualTo(21);
    assertThat(pipe.delivered(Change.Read.class, "a")).isZero();
  }

  @OnEveryTarget
  @DisplayName("a collection recreated with data during its snapshot is copied exactly")
  void collectionRecreatedDuringItsSnapshotIsExact(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 30);
    Pipe pipe = pipe(target);
    pipe.hooks.rowsPerChunk(5);
    Gate third = pipe.hooks.hold(Point.BEFORE_CHUNK, Moment.after(2, Moment.any()));
    pipe.start();
    third.awaitReached();
    pipe.awaitDelivered(Change.Read.class, "a", 10);
    try (Gate stream = pipe.hooks.hold(Point.BEFORE_POLL, Moment.any())) {
      stream.awaitReached();
      origin.drop("a").fill("a", 20, 60).update("a", 20, "changed").delete("a", 21);
      // It finds another collection of that name, of which the stream has not told yet.
      third.release();
      pipe.until("the chunk refused", () -> third.isReached());
    }
    pipe.awaitCommit(origin.time());
    assertThat(pipe.judge().documents()).isEqualTo(39);
  }
}
