package dev.millrace.health;

import dev.millrace.engine.CopyView;
import dev.millrace.engine.LastRun;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.table.MissingValues;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Answers questions about a pipeline's target in every state, from the newest source that knows:
 * the run, the end of the last run, or the stored records. Thread-safe, and reads only memory.
 *
 * @param watch empty for a job, which ends when its pipeline does
 */
public record TargetFacts(Supervisor pipeline, Optional<RecordWatch> watch) {

  private Optional<StoredRecords> anyReading() {
    return watch.flatMap(RecordWatch::known).map(RecordWatch.Known::records);
  }

  /** A reading that began after the last run had ended. */
  private Optional<StoredRecords> afterLastRun() {
    return watch
        .flatMap(RecordWatch::known)
        .filter(it -> pipeline.lastRun().map(it.began()::isAfter).orElse(true))
        .map(RecordWatch.Known::records);
  }

  /** The checkpoint at the last reading. */
  public Optional<Checkpoint> storedCheckpoint() {
    return anyReading().flatMap(StoredRecords::checkpoint);
  }

  /** Whether the store was found to have no position, although the pipeline does not run. */
  public boolean hasNoPosition() {
    return !pipeline.hasOpenRun()
        && afterLastRun().filter(it -> it.checkpoint().isEmpty()).isPresent();
  }

  /** Empty if unknown. */
  public OptionalLong deadLetters() {
    if (pipeline.hasOpenRun()) {
      return OptionalLong.of(pipeline.deadLetters());
    }
    return afterLastRun()
        .map(StoredRecords::deadLetters)
        .filter(OptionalLong::isPresent)
        .or(() -> pipeline.lastRun().map(it -> OptionalLong.of(it.deadLetters())))
        .orElse(OptionalLong.empty());
  }

  /**
   * The last run knows more than its checkpoint, such as the suspended collections. But a command
   * may have stored another checkpoint since.
   */
  public CopyView copy() {
    if (pipeline.hasOpenRun()) {
      return pipeline.copy();
    }
    Optional<LastRun> last = pipeline.lastRun();
    return afterLastRun()
        .filter(it ->
            last.isEmpty()
                || !it.checkpoint().map(Checkpoint::term).equals(last.map(LastRun::term)))
        .map(StoredRecords::copy)
        .or(() -> last.map(LastRun::copy))
        .orElse(CopyView.NONE);
  }

  /** The values that this run has left out of their columns; or the last run, until a new count. */
  public MissingValues missingValuesOfRun() {
    MissingValues all = new MissingValues();
    pipeline.missingValues().forEach(all::addAll);
    Optional<StoredRecords> read = afterLastRun();
    if (!hasNoPosition() && (!pipeline.hasOpenRun() || read.isEmpty())) {
      Map<Namespace, Map<MissingField, Long>> counted =
          read.map(StoredRecords::missingValues).orElse(Map.of());
      pipeline
          .lastRun()
          .map(LastRun::missingValues)
          .orElse(Map.of())
          .forEach(
              (name, counts) -> all.raiseTo(name, counted.containsKey(name) ? Map.of() : counts));
    }
    return all;
  }

  /**
   * Those of the last run outlast an outage. A stop on request ends them, because it is the time
   * for the command that changes a column.
   */
  public List<TypeNotice> typeNotices() {
    if (pipeline.hasOpenRun()) {
      return pipeline.typeNotices();
    }
    return pipeline.stopInForce().isPresent() || hasNoPosition()
        ? List.of()
        : pipeline.lastRun().map(LastRun::typeNotices).orElse(List.of());
  }

  /** Adds the values that older rows lack, as the target and {@code verify} have counted them. */
  public void addStoredMissingValues(MissingValues all) {
    watch.ifPresent(it ->
        it.verified()
            .collections()
            .forEach((name, found) -> all.raiseTo(name, found.missingValues())));
    anyReading().map(StoredRecords::missingValues).orElse(Map.of()).forEach(all::raiseTo);
  }
}
