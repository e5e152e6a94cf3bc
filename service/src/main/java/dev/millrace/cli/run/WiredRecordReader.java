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
import java.util.function.Supplier;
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
      if (stored.isPresent() && store instanceof AuditStore it) {
        texts = it.readAudit();
        keepsTexts = true;
      }
    }
    if (stored.isPresent() && audit.isPresent()) {
      audit.get().show(stored.get().term(), texts);
    }
    Optional<Checkpoint> checkpoint = stored.flatMap(Stored::checkpoint);
    return new Reading(
        records(checkpoint, isRunning || stored.isEmpty() ? OptionalLong.empty() : deadLetters()),
        Optional.ofNullable(texts.get(VerifyRecordJson.KEY))
            .flatMap(VerifyRecordJson::read)
            .orElse(VerifyRecord.NONE),
        keepsTexts);
  }

  private OptionalLong deadLetters() {
    try (DeadLetterStore letters = wiring.lettersIfAny(config.get()).orElse(null)) {
      return OptionalLong.of(letters == null ? 0 : letters.count(DeadLetterFilter.ALL));
    }
  }

  private StoredRecords records(Optional<Checkpoint> checkpoint, OptionalLong deadLetters) {
    PipelineConfig pipeline = config.get();
    try (TableView tables = checkpoint.flatMap(any -> wiring.tablesIfAny(pipeline)).orElse(null)) {
      if (tables == null) {
        return new StoredRecords(checkpoint, deadLetters, Map.of(), true);
      }
      CopyState.Edits edits = checkpoint.orElseThrow().copy().edits();
      return new StoredRecords(
          checkpoint,
          deadLetters,
          tables.countMissingValuesQuickly(
              pipeline.source().scope(Set.of()).edited(edits)::includes),
          tables.sinkCountsOlderRows());
    }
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
      if (store instanceof AuditStore texts) {
        String text = record.isEmpty() ? null : VerifyRecordJson.write(record);
        store.read().ifPresent(it -> texts.saveAudit(it.term(), VerifyRecordJson.KEY, text));
      }
    }
  }
}
