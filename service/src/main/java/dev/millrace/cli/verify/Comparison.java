package dev.millrace.cli.verify;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.cli.common.OwnerSettings;
import dev.millrace.cli.common.PipelineOwners;
import dev.millrace.config.PipelineConfig;
import dev.millrace.owner.OwnedTables;
import dev.millrace.owner.Owners;
import dev.millrace.source.internal.ScanLimiter;
import dev.millrace.table.TableView;
import dev.millrace.verify.Progress;
import dev.millrace.verify.Verification;
import dev.millrace.verify.VerificationParts;
import dev.millrace.wiring.Wiring;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/** Owns a verification of one pipeline and the connections that it needs. */
public final class Comparison implements AutoCloseable {
  private final TableView tables;
  private final CheckpointStore store;
  private final Verification verification;

  private Comparison(TableView tables, CheckpointStore store, Verification verification) {
    this.tables = tables;
    this.store = store;
    this.verification = verification;
  }

  /** Returns why the pipeline cannot be verified, if its settings make the target differ. */
  public static Optional<String> obstacle(PipelineConfig pipeline) {
    return pipeline.source().replicatesEveryWrite()
        ? Optional.empty()
        : Optional.of(
            "pipeline %s does not replicate every insert, update and replace, so its target always differs from the source"
                .formatted(pipeline.name()));
  }

  /**
   * @param recheckTime how long to keep re-checking rows that are changing
   * @param limiter slows down the reads of the source
   */
  public static Comparison open(
      Wiring wiring,
      PipelineConfig pipeline,
      Duration recheckTime,
      ScanLimiter limiter,
      Progress progress) {
    VerificationParts parts =
        parts(
            wiring,
            pipeline,
            limiter,
            stored -> new PipelineOwners(wiring.http()).isActive(stored, pipeline.name()));
    try {
      OwnerSettings.of(wiring, pipeline, parts.store()).requireSame();
      return new Comparison(
          parts.tables(), parts.store(), new Verification(parts, recheckTime, progress));
    } catch (RuntimeException e) {
      parts.tables().close();
      parts.store().close();
      throw e;
    }
  }

  /**
   * Collects what a verification reads. Opens the target's tables and the checkpoint store, which
   * the caller closes.
   *
   * @param isRunning whether an instance runs the pipeline, so that its position will advance
   */
  static VerificationParts parts(
      Wiring wiring, PipelineConfig pipeline, ScanLimiter limiter, Predicate<Stored> isRunning) {
    Optional<OwnedTables> owned = wiring.ownedTables(pipeline);
    TableView tables = owned.isPresent() ? owned.get() : wiring.tables(pipeline);
    try {
      return new VerificationParts(
          wiring.store(pipeline),
          limiter.ofAllReads(wiring.changes(pipeline)),
          edits -> wiring.scope(pipeline, edits),
          tables,
          () -> owned.map(it -> Owners.read(it.owners())),
          pipeline.keptRows(),
          pipeline.target().traits().commitDelay(),
          isRunning);
    } catch (RuntimeException e) {
      tables.close();
      throw e;
    }
  }

  public Verification verification() {
    return verification;
  }

  @Override
  public void close() {
    verification.close();
    store.close();
    tables.close();
  }
}
