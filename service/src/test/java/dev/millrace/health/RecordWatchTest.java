package dev.millrace.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.PipelineState;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.verify.Findings;
import dev.millrace.verify.RetypedFields;
import dev.millrace.verify.RowId;
import dev.millrace.verify.record.VerifyRecord;
import dev.millrace.verify.record.VerifyRecordJson;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;

class RecordWatchTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Duration HOURS = Duration.ofHours(2);

  private final Queue<Runnable> work = new ArrayDeque<>();
  private final Servers servers = new Servers();
  private PipelineState state = new PipelineState.Running(new Term(1));
  private long runs = 1;
  private long changes;
  private int postponed;
  private boolean isShortOfOplog;
  private final List<TypeNotice> retypes = new ArrayList<>();
  private long nanos;
  private final RecordWatch watch = new RecordWatch(servers, servers, work::add, () -> nanos);

  private final class Servers implements RecordReader, WatchedPipeline {
    int readings;
    int failures;
    boolean isDown;
    boolean refusesWrites;
    Map<MissingField, Long> missing = Map.of();
    VerifyRecord stored = VerifyRecord.NONE;
    Set<RowId> equal = Set.of();
    Map<Namespace, Map<MissingField, Long>> ofRun = Map.of();
    Runnable duringRecheck = () -> {};

    @Override
    public Reading read(boolean isRunning) {
      readings++;
      failIf(isDown);
      Checkpoint checkpoint =
          Checkpoint.initial(Position.of("8200000001000000012B0229296E04"), new Term(1));
      return new Reading(
          new StoredRecords(
              Optional.of(checkpoint),
              OptionalLong.empty(),
              Map.of(ORDERS, missing),
              false,
              Set.of()),
          stored,
          true,
          false,
          any -> true);
    }

    @Override
    public Set<RowId> resolved(Map<RowId, BsonValue> rows) {
      Runnable once = duringRecheck;
      duringRecheck = () -> {};
      once.run();
      return equal;
    }

    @Override
    public void save(VerifyRecord record) {
      failIf(refusesWrites);
      stored = record;
    }

    private static void failIf(boolean fails) {
      if (fails) {
        throw Failure.transientFailure("MR-POSTGRES-AWAY", "down", null);
      }
    }

    @Override
    public void found(StoredRecords records, Moment began) {}

    @Override
    public Moment now() {
      return new Moment(state, runs, changes, postponed, isShortOfOplog, RetypedFields.of(retypes));
    }

    @Override
    public Map<Namespace, Map<MissingField, Long>> missingValues() {
      return ofRun;
    }

    @Override
    public void failed() {
      failures++;
    }
  }

  private static RowId row(int id) {
    return new RowId(ORDERS, "" + id);
  }

  private static VerifyRecord differs(int id) {
    return VerifyRecord.ofRows(Map.of(row(id), new BsonInt32(id)));
  }

  private void finish(CompletableFuture<Void> reading) {
    while (!work.isEmpty()) {
      work.remove().run();
    }
    assertThat(reading).isCompleted();
  }

  /** Returns whether the watch reads if it is asked after this time. */
  private boolean readsAfter(Duration time) {
    int before = servers.readings;
    nanos += time.toNanos();
    finish(watch.readIfDue());
    return servers.readings > before;
  }

  @Test
  void readsAWellPipelineOnceForEachRun() {
    assertThat(watch.isAwaited()).isTrue();
    assertThat(readsAfter(Duration.ZERO)).isTrue();
    assertThat(watch.isAwaited()).isFalse();

    changes++;
    assertThat(readsAfter(HOURS)).isFalse();
    runs++;
    assertThat(readsAfter(HOURS)).isTrue();
    assertThat(readsAfter(HOURS)).isFalse();
  }

  @Test
  void aReadingBeforeTheStartServesItsRunButAFailedOneDoesNot() {
    for (boolean isDown : new boolean[] {false, true}) {
      state = new PipelineState.Starting(1);
      servers.isDown = isDown;
      finish(watch.readForStart());
      servers.isDown = false;
      state = new PipelineState.Running(new Term(++runs));

      assertThat(watch.isAwaited()).isEqualTo(isDown);
      assertThat(readsAfter(HOURS)).isEqualTo(isDown);
    }
  }

  @Test
  void aSuccessorTakesOverWhatCouldNotBeStored() {
    servers.refusesWrites = true;
    finish(watch.add(differs(1)));
    RecordWatch successor = new RecordWatch(servers, servers, work::add, () -> nanos);
    successor.continueAfter(watch);
    finish(successor.readForStart());

    assertThat(successor.verified().notedRows()).containsOnlyKeys(row(1));
  }

  @Test
  void countsMissingValuesAgainAfterChangesButLetsAnIdleServerSleep() {
    servers.missing = Map.of(MissingField.of("total"), 1L);
    assertThat(readsAfter(Duration.ZERO)).isTrue();
    assertThat(readsAfter(HOURS)).as("the count may have missed the last change").isTrue();
    assertThat(readsAfter(HOURS)).isFalse();

    changes++;
    assertThat(readsAfter(Duration.ZERO)).isTrue();
    changes++;
    assertThat(readsAfter(RecordWatch.PAUSE.dividedBy(2))).isFalse();
    assertThat(readsAfter(RecordWatch.PAUSE)).isTrue();
  }

  @Test
  void countsMissingValuesAgainWhenPostponedChangesEnd() {
    servers.missing = Map.of(MissingField.of("total"), 1L);
    postponed = 1;
    readsAfter(Duration.ZERO);
    readsAfter(HOURS);
    assertThat(readsAfter(HOURS)).isFalse();

    postponed = 0;
    assertThat(readsAfter(HOURS)).isTrue();
  }

  @Test
  void storesTheMissingValuesOfATableThatCannotBeCountedForTheNextRun() {
    Namespace large = new Namespace("shop", "large");
    readsAfter(Duration.ZERO);
    servers.ofRun =
        Map.of(
            ORDERS,
            Map.of(MissingField.of("zip"), 1L),
            large,
            Map.of(MissingField.of("total"), 2L));
    assertThat(readsAfter(Duration.ZERO)).isTrue();
    assertThat(readsAfter(Duration.ZERO)).isFalse();
    assertThat(servers.stored.collections()).containsOnlyKeys(large);

    servers.ofRun = Map.of();
    changes++;
    readsAfter(HOURS);
    assertThat(servers.stored).as("the documents were corrected").isEqualTo(VerifyRecord.NONE);

    servers.ofRun = Map.of(large, Map.of(MissingField.of("total"), 3L));
    readsAfter(HOURS);
    servers.ofRun = Map.of();
    runs++;
    readsAfter(HOURS);
    assertThat(watch.verified().collections())
        .hasEntrySatisfying(
            large,
            it -> assertThat(it.missingValues()).isEqualTo(Map.of(MissingField.of("total"), 3L)));
  }

  private void retype(Namespace collection, String field, long seconds) {
    retypes.add(
        new TypeNotice.Changed(
            collection, field, Instant.ofEpochSecond(seconds, 1_500), Finding.ok("")));
  }

  private void verifyAt(long seconds, Map<MissingField, Long> missing) {
    Findings found =
        new Findings(Set.of(ORDERS), 0, 9, Map.of(), 0, 0, 0, true, 0, Map.of(ORDERS, missing));
    finish(watch.add(VerifyRecord.of(found, Map.of(), Instant.ofEpochSecond(seconds))));
  }

  private Set<MissingField> keptFields(Namespace collection) {
    VerifyRecord stored =
        VerifyRecordJson.read(VerifyRecordJson.write(servers.stored)).orElseThrow();
    return Optional.ofNullable(stored.collections().get(collection))
        .map(it -> it.missingValues().keySet())
        .orElse(Set.of());
  }

  private void restart() {
    servers.stored = VerifyRecordJson.read(VerifyRecordJson.write(servers.stored)).orElseThrow();
    servers.ofRun = Map.of();
    runs++;
    assertThat(readsAfter(HOURS)).isTrue();
  }

  @Test
  void aRetypeDropsOnlyWhatVerifyHasCountedInItsFieldBeforeIt() {
    MissingField total = MissingField.of("total");
    MissingField zip = MissingField.of("zip");
    verifyAt(10, Map.of(total, 5L, zip, 1L));

    retype(ORDERS, "total", 20);
    assertThat(watch.isAwaited()).isTrue();
    assertThat(readsAfter(Duration.ZERO)).as("without a change or a pause").isTrue();
    assertThat(watch.isAwaited()).isFalse();
    assertThat(keptFields(ORDERS)).containsOnly(zip);

    verifyAt(19, Map.of(total, 3L));
    assertThat(keptFields(ORDERS)).as("it began before the retype").isEmpty();
    verifyAt(21, Map.of(total, 2L));
    restart();
    assertThat(keptFields(ORDERS)).containsOnly(total);
  }

  @Test
  void keepsWhatARunHasCountedAfterARetype() {
    Namespace large = new Namespace("shop", "large");
    retype(large, "total", 20);
    servers.ofRun = Map.of(large, Map.of(MissingField.of("total"), 2L));
    readsAfter(Duration.ZERO);
    restart();
    assertThat(keptFields(large)).hasSize(1);

    retype(large, "total", 30);
    restart();
    assertThat(keptFields(large)).isEmpty();
  }

  @Test
  void aRetypeKeepsACountThatCanIncludeOtherFields() {
    verifyAt(10, Map.of(MissingField.of("votes.*"), 5L));
    retype(ORDERS, "votes.2026", 20);
    readsAfter(Duration.ZERO);

    assertThat(keptFields(ORDERS)).hasSize(1);
  }

  @Test
  void leavesAStoppedPipelineAloneUnlessItsPositionIsInDanger() {
    servers.missing = Map.of(MissingField.of("total"), 1L);
    readsAfter(Duration.ZERO);
    state = new PipelineState.Ended();
    servers.isDown = true;
    finish(watch.read());
    assertThat(readsAfter(HOURS)).isFalse();

    isShortOfOplog = true;
    assertThat(readsAfter(Duration.ZERO)).isTrue();
    assertThat(readsAfter(RecordWatch.PAUSE_WHILE_STOPPED.dividedBy(2))).isFalse();
  }

  @Test
  void triesAgainWithGrowingPausesAndHoldsUpNoVerdict() {
    servers.isDown = true;
    assertThat(readsAfter(Duration.ZERO)).isTrue();
    assertThat(watch.isAwaited()).isFalse();
    assertThat(servers.failures).isOne();

    assertThat(readsAfter(RecordWatch.PAUSE.multipliedBy(2))).isTrue();
    assertThat(readsAfter(RecordWatch.PAUSE.multipliedBy(2))).isFalse();
    assertThat(readsAfter(RecordWatch.PAUSE.multipliedBy(2))).isTrue();
  }

  @Test
  void keepsAFindingThatItCannotStoreAndStoresItLater() {
    servers.refusesWrites = true;
    finish(watch.add(differs(1)));
    assertThat(watch.verified().notedRows()).containsOnlyKeys(row(1));

    servers.refusesWrites = false;
    assertThat(readsAfter(HOURS)).isTrue();
    assertThat(servers.stored.notedRows()).containsOnlyKeys(row(1));
  }

  @Test
  void aRecheckLosesNoFindingThatArrivesMeanwhile() {
    servers.equal = Set.of(row(1));
    servers.duringRecheck = () -> assertThat(watch.add(differs(2))).isNotDone();
    finish(watch.add(differs(1)));

    assertThat(watch.verified().notedRows()).containsOnlyKeys(row(2));
    assertThat(servers.stored).isEqualTo(watch.verified());
  }

  @Test
  void aFollowerShowsAndReadsNothingUntilItLeadsAgain() {
    finish(watch.add(differs(1)));
    state = new PipelineState.Waiting("");
    assertThat(readsAfter(HOURS)).isFalse();
    assertThat(watch.verified()).isEqualTo(VerifyRecord.NONE);

    servers.stored = differs(2);
    state = new PipelineState.Running(new Term(3));
    runs++;
    CompletableFuture<Void> reading = watch.readForStart();
    assertThat(watch.isAwaited()).isTrue();
    finish(reading);
    assertThat(watch.verified().notedRows()).containsOnlyKeys(row(2));
  }
}
