package dev.millrace.cli.run;

import dev.millrace.checkpoint.AuditStore;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.cli.verify.Comparison;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.health.RecordReader;
import dev.millrace.health.StoredRecords;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.source.internal.ScanLimiter;
import dev.millrace.table.TableView;
import dev.millrace.verify.Progress;
import dev.millrace.verify.RowId;
import dev.millrace.verify.audit.Audit;
import dev.millrace.verify.record.VerifyRecord;
import dev.millrace.verify.record.VerifyRecordJson;
import dev.millrace.wiring.Wiring;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.bson.BsonValue;

/**
 * Reads a pipeline's records, with one connection at a time.
 *
 * @param config called for each connection, because logins can change
 * @param audit gets the results that an audit has stored
 */
record WiredRecordReader(
    Supplier<PipelineConfig> config, Wiring wiring, ScanLimiter limiter, Optional<Audit> audit)
    implements RecordReader {

  @Override
  public Reading read(boolean isRunning) {
    Optional<Stored> stored;
    Map<Namespace, String> texts = Map.of();
    boolean keepsTexts = false;
    try (CheckpointStore store = wiring.store(config.get())) {
      stored = store.read();
      Optional<AuditStore> audit = store.audit();
      if (stored.isPresent() && audit.isPresent()) {
        texts = audit.get().readAudit();
        keepsTexts = true;
      }
    }
    if (stored.isPresent() && audit.isPresent()) {
      audit.get().show(stored.get().term(), texts);
    }
    Optional<Checkpoint> checkpoint = stored.flatMap(Stored::checkpoint);
    Predicate<Namespace> scope =
        config
                .get()
                .source()
                .scope(Set.of())
                .edited(checkpoint.map(Checkpoint::copy).orElse(CopyState.NONE).edits())
            ::includes;
    OptionalLong deadLetters = isRunning || stored.isEmpty() ? OptionalLong.empty() : deadLetters();
    boolean isStopped = stored.flatMap(Stored::stop).isPresent();
    return new Reading(
        checkpoint
            .map(it -> records(it, deadLetters, scope, isStopped))
            .orElse(new StoredRecords(checkpoint, deadLetters, Map.of(), false, Set.of())),
        Optional.ofNullable(texts.get(VerifyRecordJson.KEY))
            .flatMap(VerifyRecordJson::read)
            .orElse(VerifyRecord.NONE),
        keepsTexts,
        stored.isEmpty(),
        scope);
  }

  private OptionalLong deadLetters() {
    try (DeadLetterStore letters = wiring.lettersIfAny(config.get()).orElse(null)) {
      return OptionalLong.of(letters == null ? 0 : letters.count(DeadLetterFilter.ALL));
    }
  }

  private StoredRecords records(
      Checkpoint checkpoint,
      OptionalLong deadLetters,
      Predicate<Namespace> scope,
      boolean isStopped) {
    Map<Namespace, CollectionCopy> snapshots = checkpoint.copy().collections();
    try (TableView tables = wiring.tablesIfAny(config.get()).orElse(null)) {
      if (tables == null) {
        return new StoredRecords(Optional.of(checkpoint), deadLetters, Map.of(), true, Set.of());
      }
      return new StoredRecords(
          Optional.of(checkpoint),
          deadLetters,
          tables.countMissingValuesQuickly(scope.and(it -> !isDropped(it, checkpoint.copy()))),
          tables.sinkCountsOlderRows(),
          snapshots.entrySet().stream()
              .filter(it -> isStopped && it.getValue().isPending() && tables.isBehind(it.getKey()))
              .map(Map.Entry::getKey)
              .collect(Collectors.toSet()));
    }
  }

  /** The settings may keep its rows, but nothing could correct them. */
  private static boolean isDropped(Namespace collection, CopyState snapshots) {
    CollectionCopy its = snapshots.collections().get(collection);
    return its == null ? snapshots.listed() : its.uuid() == null && !its.isPending();
  }

  @Override
  public Set<RowId> resolved(Map<RowId, BsonValue> rows) {
    // It waits for no row that is changing, because the next reading checks that row again.
    try (Comparison comparison =
        Comparison.open(wiring, config.get(), Duration.ZERO, limiter, Progress.NONE)) {
      return comparison.verification().resolved(rows);
    }
  }

  @Override
  public void save(VerifyRecord record) {
    try (CheckpointStore store = wiring.store(config.get())) {
      AuditStore texts = store.audit().orElse(null);
      if (texts != null) {
        String text = record.isEmpty() ? null : VerifyRecordJson.write(record);
        store.read().ifPresent(it -> texts.saveAudit(it.term(), VerifyRecordJson.KEY, text));
      }
    }
  }
}
