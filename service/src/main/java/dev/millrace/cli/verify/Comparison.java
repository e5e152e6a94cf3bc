package dev.millrace.cli.verify;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.cli.common.PipelineOwners;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.Operation;
import dev.millrace.source.internal.ScanLimiter;
import dev.millrace.table.TableView;
import dev.millrace.verify.Progress;
import dev.millrace.verify.Verification;
import dev.millrace.verify.VerificationParts;
import dev.millrace.wiring.Wiring;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Owns a verification of one pipeline and the connections that it needs. */
final class Comparison implements AutoCloseable {
  private static final Set<Operation> OF_DOCUMENTS =
      Set.of(Operation.INSERT, Operation.UPDATE, Operation.REPLACE, Operation.DELETE);

  private final TableView tables;
  private final CheckpointStore store;
  private final Verification verification;

  private Comparison(TableView tables, CheckpointStore store, Verification verification) {
    this.tables = tables;
    this.store = store;
    this.verification = verification;
  }

  /** Returns why the pipeline cannot be verified, if its settings make the target differ. */
  static Optional<String> obstacle(PipelineConfig pipeline) {
    return pipeline.source().operations().containsAll(OF_DOCUMENTS)
        ? Optional.empty()
        : Optional.of(
            "pipeline %s does not replicate every insert, update, replace and delete, so its target always differs from the source"
                .formatted(pipeline.name()));
  }

  /**
   * @param patience how long rows are checked again that keep changing
   * @param limiter slows down the reads of the source
   */
  static Comparison open(
      Wiring wiring,
      PipelineConfig pipeline,
      Duration patience,
      ScanLimiter limiter,
      Progress progress) {
    TableView tables = wiring.tables(pipeline);
    CheckpointStore store = null;
    try {
      store = wiring.store(pipeline);
      VerificationParts parts =
          new VerificationParts(
              store,
              limiter.ofAllReads(wiring.changes(pipeline)),
              edits -> wiring.scope(pipeline, edits),
              tables,
              stored -> new PipelineOwners(wiring.http()).isMoving(stored, pipeline.name()));
      boolean drops = pipeline.source().operations().contains(Operation.DROP);
      return new Comparison(tables, store, new Verification(parts, drops, patience, progress));
    } catch (RuntimeException e) {
      tables.close();
      if (store != null) {
        store.close();
      }
      throw e;
    }
  }

  Verification verification() {
    return verification;
  }

  @Override
  public void close() {
    verification.close();
    store.close();
    tables.close();
  }
}
