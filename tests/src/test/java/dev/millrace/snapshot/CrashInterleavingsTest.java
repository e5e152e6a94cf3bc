package dev.millrace.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.harness.OnEveryTarget;
import dev.millrace.harness.Pipe;
import dev.millrace.harness.PublishedPoints;
import dev.millrace.harness.ReadOnce;
import dev.millrace.harness.Scenario;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.testing.Gate;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Hooks.Point;
import dev.millrace.testing.Moment;
import dev.millrace.testing.Origin;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.bson.BsonValue;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What dies, breaks, or comes too late in mid-copy, on real servers. */
@GuardsData
class CrashInterleavingsTest extends Scenario {
  @OnEveryTarget
  @DisplayName("after a kill during the second collection, no completed chunk is read again")
  void completedChunksAreNotReadAgain(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 12).fill("b", 0, 40);
    Pipe pipe = pipe(target).readers(1);
    pipe.hooks.rowsPerChunk(5);
    try (Gate fourth =
        pipe.hooks.hold(Point.BEFORE_CHUNK, Moment.after(4, Moment.of(pipe.named("b"))))) {
      pipe.start();
      fourth.awaitReached();
      pipe.awaitDelivered(Change.Read.class, "b", 15);
      pipe.kill();
    }
    origin.delete("b", 2).update("b", 3, "changed while it was down").update("a", 1, "too");
    pipe.start().awaitCommit(origin.time());
    pipe.judge();
    assertThat(done(pipe, "b")).isGreaterThanOrEqualTo(14);
    assertNothingReadAgain(pipe, "a");
    assertNothingReadAgain(pipe, "b");
  }

  @Test
  void softDeletesSurviveChangesAndAKillDuringTheSnapshot() {
    Origin origin = origin().fill("a", 0, 20);
    Pipe pipe = pipe(Pipe.Target.SQLITE).softDeletes();
    pipe.hooks.rowsPerChunk(5);
    try (Gate second = pipe.hooks.hold(Point.AFTER_CHUNK, Moment.after(1, Moment.any()))) {
      pipe.start();
      second.awaitReached();
      origin.delete("a", 1).delete("a", 6).update("a", 7, "changed");
      pipe.awaitDelivered(Change.Upsert.class, "a", 1);
      pipe.kill();
    }

    pipe.start().awaitCommit(origin.time());

    pipe.judge();
  }

  @Test
  void eachRejectedDocumentOfAKilledSnapshotIsADeadLetter() throws SQLException {
    Origin origin = origin().fill("a", 0, 20);
    Pipe pipe = pipe(Pipe.Target.POSTGRES).readers(1);
    pipe.hooks.rowsPerChunk(5);
    try (Gate second = pipe.hooks.hold(Point.AFTER_CHUNK, Moment.after(1, Moment.any()));
        Connection postgres = DriverManager.getConnection(Lab.postgres().url());
        Statement statement = postgres.createStatement()) {
      pipe.start();
      second.awaitReached();
      pipe.awaitDelivered(Change.Read.class, "a", 5);
      postgres.setSchema(pipe.database);
      statement.execute(
          "ALTER TABLE a ADD CHECK (document ->> 'text' NOT IN ('bad', 'as it was 17'))");
      // The first event takes the place of a row that was read, and the second precedes its row.
      origin.update("a", 7, "bad").update("a", 12, "bad");
      pipe.awaitDelivered(Change.Upsert.class, "a", 2);
      pipe.kill();
    }

    pipe.start().awaitCommit(origin.time());

    assertThat(pipe.compare().missing()).isEqualTo(3);
    pipe.until("three dead letters", () -> pipe.supervisor().deadLetters() == 3);
    List.of(7, 12, 17).forEach(id -> origin.update("a", id, "good"));
    pipe.awaitCommit(origin.time());
    pipe.until("no dead letter", () -> pipe.supervisor().deadLetters() == 0);
    pipe.judge();
  }

  @OnEveryTarget
  @DisplayName("after a kill within a chunk, no document is skipped")
  void partlyDeliveredChunkIsReadAgain(Pipe.Target target) throws Exception {
    Origin origin = origin().fill("a", 0, 40);
    Pipe pipe = pipe(target);
    pipe.hooks.rowsPerChunk(20).changesPerParcel(6);
    pipe.hooks.crashAt(Point.AFTER_ACK, Moment.after(4, Moment.with(Change.Read.class)));
    pipe.start().awaitKilled();
    origin.update("a", 1, "changed").delete("a", 21);
    pipe.start().awaitCommit(origin.time());
    pipe.judge();
    assertNothingReadAgain(pipe, "a");
  }

  @OnEveryTarget
  @DisplayName("after a kill between the read and the delivery of a chunk, it is read again")
  void undeliveredChunkIsReadAgain(Pipe.Target target) throws Exception {
    Origin origin = origin().fill("a", 0, 20);
    Pipe pipe = pipe(target);
    pipe.hooks.rowsPerChunk(5).crashAt(Point.AFTER_CHUNK, Moment.after(1, Moment.any()));
    pipe.start().awaitKilled();
    origin.update("a", 7, "changed");
    pipe.start().awaitCommit(origin.time());
    pipe.judge();
    assertNothingReadAgain(pipe, "a");
  }

  @OnEveryTarget
  @DisplayName("after a kill between a delete and the save of its position, the row stays deleted")
  void snapshotDoesNotRestoreADeletedDocumentAfterAKill(Pipe.Target target) throws Exception {
    Origin origin = origin().fill("a", 0, 20);
    Pipe pipe = pipe(target);
    pipe.hooks.rowsPerChunk(5);
    try (Gate second = pipe.hooks.hold(Point.BEFORE_CHUNK, Moment.after(1, Moment.any()))) {
      pipe.start();
      second.awaitReached();
      pipe.awaitDelivered(Change.Read.class, "a", 5);
      pipe.hooks.crashAt(Point.AFTER_ACK, Moment.with(Change.Delete.class));
      origin.delete("a", 8);
      assertThat(pipe.awaitStopped()).isEqualTo("MR-TEST-CRASH");
    }
    pipe.kill();
    pipe.start().awaitCommit(origin.time());
    pipe.judge();
    assertThat(times(pipe, Change.Read.class, "a", "8")).isZero();
  }

  @OnEveryTarget
  @DisplayName("copied rows are not acknowledged while changes are far ahead: no commit point")
  void noCommitPointBeforeCopiedRowsAreAcknowledged(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 10);
    Pipe pipe = pipe(target);
    try (Gate rows = pipe.hooks.hold(Point.BEFORE_SEND, Moment.with(Change.Read.class))) {
      pipe.start();
      rows.awaitReached();
      origin.insert("b", 1, "an event");
      assertThat(pipe.supervisor().copy().commit().consistent()).isFalse();
    }
    pipe.awaitCommit(origin.time());
    pipe.judge();
    assertThat(committedBetween(pipe, 0, first(pipe, Change.Read.class, "a"))).isFalse();
  }

  @OnEveryTarget
  @DisplayName("a write whose acknowledgement is lost is retried in order and appears once")
  void lostAcknowledgementRepeatsNothing(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 10);
    Pipe pipe = pipe(target);
    pipe.hooks.rowsPerChunk(5);
    pipe.hooks.breakAt(Point.AFTER_ACK, Moment.with(Change.Read.class));
    pipe.hooks.breakAt(Point.AFTER_ACK, Moment.with(Change.Upsert.class));
    pipe.start().awaitDelivered(Change.Read.class, "a", 10);
    origin.update("a", 1, "x").update("a", 1, "y").insert("a", 50, "z");
    pipe.awaitCommit(origin.time());
    pipe.judge();
    assertThat(pipe.supervisor().metrics().restarts()).isEqualTo(2);
  }

  @OnEveryTarget
  @DisplayName("a write fails while later changes wait: none of them counts as delivered")
  void changesAfterAFailedWriteAreNotComplete(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 30);
    Pipe pipe = pipe(target);
    pipe.hooks.rowsPerChunk(5).changesPerParcel(2);
    pipe.hooks.breakAt(Point.BEFORE_SEND, Moment.after(3, Moment.with(Change.Read.class)));
    pipe.hooks.breakAt(Point.BEFORE_SEND, Moment.after(2, Moment.with(Change.Upsert.class)));
    pipe.start().awaitDelivered(Change.Read.class, "a", 4);
    for (int i = 0; i < 10; i++) {
      // Updates that are looked up together would share one batch.
      origin.replace("a", Origin.doc(i, "changed"));
    }
    pipe.awaitCommit(origin.time());
    pipe.judge();
    assertThat(pipe.supervisor().metrics().restarts()).isEqualTo(2);
  }

  @OnEveryTarget
  @DisplayName("after a kill before a commit point is durable, it is not published")
  void commitPointIsPublishedOnlyWhenDurable(Pipe.Target target) throws Exception {
    Origin origin = origin().fill("a", 0, 10);
    Pipe pipe = pipe(target);
    pipe.hooks.crashAt(Point.BEFORE_SEND, Moment.with(Change.Committed.class));
    pipe.start().awaitKilled();
    assertThat(PublishedPoints.of(pipe)).isZero();
    assertThat(pipe.stored().orElseThrow().copy().consistent()).isFalse();
    pipe.start().awaitCommit(origin.time());
    assertThat(PublishedPoints.of(pipe)).isEqualTo(1);
    pipe.judge();
  }

  @OnEveryTarget
  @DisplayName("after a kill between events of the same time, the rest arrives once")
  void interruptedTransactionResumesWhereItStopped(Pipe.Target target) throws Exception {
    Origin origin = origin().fill("a", 0, 10);
    Pipe pipe = pipe(target).batchSize(4).transactionBytes(1);
    pipe.hooks.changesPerParcel(3);
    pipe.start().awaitCommit(origin.time());
    pipe.hooks.crashAt(Point.AFTER_ACK, Moment.after(1, Moment.with(Change.Upsert.class)));
    origin.together(() -> origin.fill("a", 20, 40).update("a", 5, "in it").delete("a", 6));
    assertThat(pipe.awaitStopped()).isEqualTo("MR-TEST-CRASH");
    pipe.kill();
    assertThat(pipe.delivered(Change.Upsert.class, "a")).isLessThan(20);
    pipe.start().awaitCommit(origin.time());
    pipe.judge();
    Checkpoint from = pipe.hooks.journal().startedFrom().orElseThrow();
    assertThat(from.position().isHighWater()).isFalse();
    assertThat(from.position().clusterTime()).isEqualTo(origin.time());
    assertThat(pipe.delivered(Change.Upsert.class, "a")).isEqualTo(21);
  }

  @OnEveryTarget
  @DisplayName("two instances: the old one pauses, then writes, and is rejected")
  void rejectsWritesOfAFormerLeader(Pipe.Target target) throws Exception {
    anOldInstanceIsRefused(target, Point.BEFORE_SEND, Moment.with(Change.Upsert.class));
  }

  @OnEveryTarget
  @DisplayName("a late acknowledgement of an older term is ignored")
  void ignoresALateAcknowledgementOfAnOlderTerm(Pipe.Target target) throws Exception {
    anOldInstanceIsRefused(target, Point.AFTER_ACK, Moment.with(Change.Upsert.class));
  }

  @OnEveryTarget
  @DisplayName("a position from an instance that has just lost its term is rejected")
  void rejectsAPositionOfAnOlderTerm(Pipe.Target target) throws Exception {
    anOldInstanceIsRefused(target, Point.BEFORE_SAVE, Moment.any());
  }

  /** The old one is held there in mid-copy, with an event under way, and let go behind the new. */
  private void anOldInstanceIsRefused(Pipe.Target target, Point point, Predicate<Moment> which)
      throws Exception {
    Origin origin = origin().fill("a", 0, 20);
    Pipe old = pipe(target);
    old.hooks.rowsPerChunk(5);
    Pipe next = pipe(target);
    try (Gate second = old.hooks.hold(Point.BEFORE_CHUNK, Moment.after(2, Moment.any()))) {
      old.start();
      second.awaitReached();
      try (Gate held = old.hooks.hold(point, which)) {
        origin.update("a", 1, "in the old one's time");
        held.awaitReached();
        next.start();
        origin.update("a", 2, "in the new one's time").delete("a", 3);
        next.awaitCommit(origin.time());
      }
      // Wherever it is refused first, by the sink or by the store.
      origin.update("a", 4, "after both");
      assertThat(old.awaitStopped()).isEqualTo("MR-FENCED");
    }
    next.awaitCommit(origin.time());
    next.judge();
    assertThat(next.stored().orElseThrow().term().number()).isEqualTo(2);
  }

  @OnEveryTarget
  @DisplayName("parallel readers after a restart: everything is copied, and no part twice")
  void parallelReadersResumeWhereTheyStopped(Pipe.Target target) {
    Origin origin = origin().fill("a", 0, 2_000);
    Pipe pipe = pipe(target).readers(4);
    pipe.hooks.rowsPerChunk(50).seemingBytes(48 << 20);
    pipe.start().awaitDelivered(Change.Read.class, "a", 700);
    pipe.kill();
    origin.delete("a", 10).update("a", 1_990, "changed").delete("a", 1_000);
    pipe.start().awaitCommit(origin.time());
    pipe.judge();
    assertThat(
            pipe.hooks.journal().reads().stream().map(read -> read.chunk().span().to()).distinct())
        .hasSizeGreaterThanOrEqualTo(4);
    assertNothingReadAgain(pipe, "a");
  }

  private static void assertNothingReadAgain(Pipe pipe, String collection) {
    // No id is outside of these.
    List<String> keys = IntStream.range(-10, 2_100).mapToObj(Integer::toString).toList();
    ReadOnce.check(pipe, collection, keys);
  }

  private static CollectionCopy copyOf(Pipe pipe, String collection) {
    Checkpoint from = pipe.hooks.journal().startedFrom().orElseThrow();
    CollectionCopy copy = from.copy().collections().get(pipe.named(collection));
    assertThat(copy).isNotNull();
    return copy;
  }

  private static int done(Pipe pipe, String collection) {
    BsonValue done = copyOf(pipe, collection).ranges().getFirst().done();
    return done == null ? -1 : done.asInt32().getValue();
  }
}
