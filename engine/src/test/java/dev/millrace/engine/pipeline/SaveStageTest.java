package dev.millrace.engine.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.pipeline.Stage.Progress;
import dev.millrace.engine.supervisor.Fakes;
import dev.millrace.engine.supervisor.Fakes.Store;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.bson.BsonTimestamp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a position is written, and when it had better not be. */
class SaveStageTest {
  private final Store store = new Store();
  private final AtomicLong nanos = new AtomicLong();
  private final OplogReach reach = new OplogReach();
  private final SaveStage saver = newSaver();

  SaveStageTest() {
    store.term.set(1);
  }

  private SaveStage newSaver() {
    return new SaveStage(
        "test", store.open(), new MetricsRecorder(), reach, nanos::get, 300, () -> {});
  }

  private static Checkpoint at(Position position) {
    return Checkpoint.initial(position, new Term(1), "set", "d/*");
  }

  private void pass(long millis) {
    nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  @Test
  void writesAtMostOncePerInterval() {
    for (int n = 1; n <= 100; n++) {
      saver.delivered(at(Fakes.position(n)));
      saver.step();
      pass(10);
    }
    assertThat(store.saved).hasSizeBetween(3, 5);
    pass(300);
    assertThat(saver.step()).isEqualTo(Progress.WORKED);
    assertThat(store.saved.getLast().position()).isEqualTo(Fakes.position(100));
    assertThat(saver.step()).isEqualTo(Progress.IDLE);
  }

  @Test
  void asksAStoreThatTheSinkWritesOnlyForIdlePositionsAndAtTheStop() {
    store.writtenBySink = true;
    SaveStage inTarget = newSaver();
    inTarget.delivered(at(Fakes.position(1)));
    inTarget.step();
    assertThat(inTarget.saved()).isEqualTo(at(Fakes.position(1)));

    inTarget.delivered(at(Fakes.position(2)));
    inTarget.idle(at(Fakes.behind(2, 5)), false);
    pass(300);
    inTarget.step();
    inTarget.delivered(at(Fakes.position(9)));
    inTarget.drain(true);
    inTarget.step();
    assertThat(store.saved).containsExactly(at(Fakes.behind(2, 5)), at(Fakes.position(9)));
  }

  @Test
  void anIdleMoveIsWrittenAtMostEveryTenSeconds() {
    saver.delivered(at(Fakes.position(1)));
    saver.step();
    for (int second = 1; second <= 60; second++) {
      saver.idle(at(Fakes.behind(1, 10 * second)), false);
      pass(1_000);
      saver.step();
    }
    assertThat(store.saved).hasSize(1 + 6);
  }

  @ParameterizedTest
  @CsvSource({
    "hidden, 0, 288",
    "young, 30, 96",
    "full, 172800, 96",
    "full, 3600, 240",
    "full, 50, 8640"
  })
  void aCostlyStoreGetsOnlyTheIdleSavesThatTheOplogRequires(
      String oplog, long seconds, int inADay) {
    store.costly = true;
    SaveStage sparing = newSaver();
    long start = 1_700_000_000;
    sparing.delivered(at(Fakes.position(1)));
    for (long now = start; now <= start + 86_400; now += 10) {
      if (!oplog.equals("hidden")) {
        reach.beginsAt(((oplog.equals("full") ? now : start) - seconds) << 32);
      }
      sparing.idle(at(Position.of("82%08X%08X2B0229".formatted(now, 9))), false);
      sparing.step();
      pass(10_000);
    }
    assertThat(store.saved).hasSize(1 + inADay);
  }

  @Test
  void aCostlyStoreGetsTheNewestPositionAtAStop() {
    store.costly = true;
    SaveStage sparing = newSaver();
    sparing.delivered(at(Fakes.position(1)));
    sparing.idle(at(Fakes.behind(1, 5)), false);
    sparing.drain(false);
    assertThat(sparing.step()).isEqualTo(Progress.WORKED);
    assertThat(sparing.step()).isEqualTo(Progress.WORKED);
    assertThat(store.saved)
        .extracting(Checkpoint::position)
        .containsExactly(Fakes.position(1), Fakes.behind(1, 5));
  }

  @Test
  void writesNothingInAnIdleMinuteWithOnlyItsOwnWrites() {
    store.ownWrite = new BsonTimestamp(1_700_000_000, 50);
    saver.delivered(at(Fakes.position(1)));
    saver.step();
    for (int second = 1; second <= 60; second++) {
      saver.idle(at(Position.of("82%08X%08X2B0229".formatted(1_700_000_000, 51))), false);
      pass(1_000);
      saver.step();
    }
    assertThat(store.saved).hasSize(1);
    // Somebody else's write, one tick further, is news.
    saver.idle(at(Position.of("82%08X%08X2B0229".formatted(1_700_000_000, 52))), false);
    saver.step();
    assertThat(store.saved).hasSize(2);
  }

  @Test
  void aDrainWritesAtOnceAndEnds() {
    saver.delivered(at(Fakes.position(1)));
    saver.step();
    saver.delivered(at(Fakes.position(2)));
    assertThat(saver.step()).isEqualTo(Progress.IDLE);
    saver.drain(true);
    assertThat(saver.step()).isEqualTo(Progress.WORKED);
    assertThat(saver.step()).isEqualTo(Progress.DONE);
    assertThat(store.saved.getLast().position()).isEqualTo(Fakes.position(2));
  }

  @Test
  void aDrainWritesAPositionThatOnlyItsOwnWritesMoved() {
    store.ownWrite = new BsonTimestamp(1_700_000_000, 50);
    saver.delivered(at(Fakes.position(1)));
    saver.step();
    // Others wrote between that position and our own write.
    Position behindBoth = Position.of("82%08X%08X2B0229".formatted(1_700_000_000, 51));
    saver.idle(at(behindBoth), false);
    assertThat(saver.step()).isEqualTo(Progress.IDLE);
    saver.drain(true);
    assertThat(saver.step()).isEqualTo(Progress.WORKED);
    assertThat(saver.step()).isEqualTo(Progress.DONE);
    assertThat(store.saved.getLast().position()).isEqualTo(behindBoth);
  }

  @Test
  void retriesAFailedWriteWithTheNewestPosition() {
    store.beforeSave =
        c -> {
          throw Fakes.passing();
        };
    saver.delivered(at(Fakes.position(1)));
    assertThat(saver.step()).isEqualTo(Progress.IDLE);
    saver.delivered(at(Fakes.position(2)));
    store.beforeSave = c -> {};
    assertThat(saver.step()).isEqualTo(Progress.IDLE);
    pass(1_000);
    assertThat(saver.step()).isEqualTo(Progress.WORKED);
    assertThat(store.saved).extracting(Checkpoint::position).containsExactly(Fakes.position(2));
  }
}
