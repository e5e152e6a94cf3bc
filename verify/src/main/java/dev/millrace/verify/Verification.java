package dev.millrace.verify;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Listing;
import dev.millrace.table.Proofs;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.bson.BsonValue;

/**
 * Compares a pipeline's source with its target while both change. {@link ParallelScan} compares all
 * documents and rows; {@link Recheck} then removes the differences that are only replication lag.
 */
public final class Verification implements AutoCloseable {
  private final VerificationParts parts;
  private final Progress progress;
  private final boolean extras;
  private final Duration wait;
  private final Checkpoint checkpoint;
  private final CopySource source;

  /**
   * Reads the pipeline's checkpoint and opens the source.
   *
   * @param wait how long to recheck rows that keep changing
   * @throws MillraceException {@code Fatal} if the pipeline never ran
   */
  public Verification(VerificationParts parts, Duration wait, Progress progress) {
    this.parts = parts;
    this.extras = !parts.kept().any();
    this.wait = wait;
    this.progress = progress;
    this.checkpoint = afterScan(parts, wait, progress);
    this.source = parts.opener().copying(checkpoint.copy().edits());
  }

  /** Reads the checkpoint, and refuses one that another configuration has stored. */
  static Checkpoint checkpoint(VerificationParts parts) {
    Checkpoint checkpoint =
        parts.store().read().flatMap(Stored::checkpoint).orElseThrow(Verification::neverRan);
    if (!checkpoint.scope().isEmpty()
        && !checkpoint.scope().equals(parts.scope().apply(checkpoint.copy().edits()))) {
      throw Failure.fatal(
          "MR-VERIFY-SCOPE",
          "the configuration has changed since the pipeline last ran (collections, operations, filter, projection or private fields): start the pipeline with it first, or verify with the earlier configuration");
    }
    return checkpoint;
  }

  /** As {@link #checkpoint}, but lets a running scan end, during which nothing can be compared. */
  private static Checkpoint afterScan(VerificationParts parts, Duration wait, Progress progress) {
    Checkpoint checkpoint = checkpoint(parts);
    if (isInScan(checkpoint) && parts.store().read().filter(parts.isRunning()).isPresent()) {
      progress.say("waiting for the end of the running scan");
      for (Backoff backoff = new Backoff(wait); isInScan(checkpoint) && !backoff.isOver(); ) {
        backoff.pause();
        checkpoint = checkpoint(parts);
      }
    }
    return checkpoint;
  }

  private static boolean isInScan(Checkpoint checkpoint) {
    return checkpoint.position().isOfScan() && checkpoint.copy().isAnyPending();
  }

  static MillraceException neverRan() {
    return Failure.fatal(
        "MR-VERIFY-NOTHING",
        "the pipeline never ran, so there is nothing to compare with the source");
  }

  /** Returns a comparison of single documents, which is usable until this is closed. */
  public DocumentVerification ofDocuments(SearchParts search, CollectionChoice choice) {
    return new DocumentVerification(parts, source, search, choice, wait, progress);
  }

  public Findings run() {
    return run(CollectionChoice.ALL);
  }

  /** Refuses a choice with a name that the pipeline does not replicate. Reads no documents. */
  public void requireReplicated(CollectionChoice choice) {
    if (!choice.names().isEmpty()) {
      Listing listing = source.list(source.now());
      Selection.of(listing, checkpoint.copy(), source, parts, true, Progress.NONE, choice);
    }
  }

  /** Compares the chosen collections, and scans no other. */
  public Findings run(CollectionChoice choice) {
    long time = source.now();
    Listing listing = source.list(time);
    Selection selection =
        Selection.of(listing, checkpoint.copy(), source, parts, extras, progress, choice);
    if (!extras) {
      progress.say(
          "rows without a document are not reported, because the settings keep such rows (%s)"
              .formatted(parts.kept().settings()));
    }
    ParallelScan scan = new ParallelScan(source, parts.tables(), listing.time(), extras, progress);
    try (scan) {
      scan.compareAll(selection.followed(), selection.gone());
    }
    RecheckResult settled = settle(scan, ClusterTime.NONE);
    if (checkpoint.position().isOfScan() && !settled.differing().isEmpty()) {
      progress.say(
          "a difference may be a change since the last scan, because this pipeline follows no change stream; the next scan delivers it");
    }
    return scan.findings(selection, settled, time);
  }

  /**
   * As {@link #run}, but compares only what has changed since an earlier comparison, as far as the
   * target can show that. Stores the result for the next one.
   *
   * @param fullScanReason a reason to compare all documents anyway
   */
  public IncrementalFindings runIncrementally(
      AuditEvidence audit, Optional<String> fullScanReason) {
    Optional<Proofs> proofs = parts.tables().proofs().filter(any -> extras);
    if (proofs.isEmpty()) {
      return new IncrementalFindings(run(), 0, 0, Duration.ZERO, false);
    }
    long time = source.now();
    Listing listing = source.list(time);
    Selection selection = Selection.of(listing, checkpoint.copy(), source, parts, extras, progress);
    String scope = parts.scope().apply(checkpoint.copy().edits());
    IncrementalScan incremental =
        new IncrementalScan(parts.tables(), proofs.get(), scope, selection, progress);
    fullScanReason.ifPresent(incremental::compareAllBecause);
    // mongos accepts only a time that it has seen, and the mark came from another client.
    long since = ClusterTime.later(source.now(), incremental.time());
    ParallelScan scan = new ParallelScan(source, parts.tables(), since, extras, progress);
    try (scan) {
      incremental.run(scan, audit);
    }
    RecheckResult settled = settle(scan, since);
    return incremental.conclude(scan, settled, scan.findings(selection, settled, time));
  }

  private RecheckResult settle(ParallelScan scan, long notBefore) {
    Map<RowId, BsonValue> suspects = scan.suspects().found();
    if (!suspects.isEmpty()) {
      progress.say(
          suspects.size() == 1
              ? "1 row seems to differ; checking it again"
              : "%,d rows seem to differ; checking them again".formatted(suspects.size()));
    }
    return settle(suspects, notBefore);
  }

  private RecheckResult settle(Map<RowId, BsonValue> suspects, long notBefore) {
    return new Recheck(parts, source, extras, progress, wait).settle(suspects, notBefore);
  }

  /** Checks rows again after a repair, and returns how many are equal. */
  public long countRepaired(Map<RowId, Differing> differing) {
    Map<RowId, BsonValue> again = new LinkedHashMap<>();
    differing.forEach((row, each) -> again.put(row, each.id()));
    RecheckResult settled = settle(again, ClusterTime.NONE);
    return (long) again.size()
        - settled.differing().size()
        - settled.unsettled().size()
        - settled.undelivered().size()
        - settled.deadLetters().size();
  }

  /**
   * Whether rows differ in a pipeline that works as it should: the next scan delivers what has
   * changed, and without a snapshot the older documents have no rows.
   */
  public boolean expectsDifferences() {
    return checkpoint.position().isOfScan() || !checkpoint.copy().active();
  }

  /** The rows whose difference the pipeline's settings do not explain. */
  public Map<RowId, BsonValue> unexpected(Findings found) {
    Map<RowId, BsonValue> rows = new LinkedHashMap<>();
    found
        .differing()
        .forEach((row, it) -> {
          if (!expectsDifferences()
              || (!checkpoint.position().isOfScan() && it.how() != Difference.MISSING)) {
            rows.put(row, it.id());
          }
        });
    return rows;
  }

  /**
   * Checks rows again that differed earlier, and returns those that no longer count as a
   * difference: they are equal, have a dead letter, or the pipeline no longer replicates their
   * collection.
   */
  public Set<RowId> resolved(Map<RowId, BsonValue> rows) {
    Map<RowId, BsonValue> followed = new LinkedHashMap<>(rows);
    followed.keySet().removeIf(it -> !source.follows(it.namespace()));
    RecheckResult settled = settle(followed, ClusterTime.NONE);
    return rows.keySet().stream()
        .filter(it -> settled.isEqual(it) || settled.deadLetters().contains(it))
        .collect(Collectors.toSet());
  }

  @Override
  public void close() {
    source.close();
  }
}
