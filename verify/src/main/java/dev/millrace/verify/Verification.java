package dev.millrace.verify;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Listing;
import dev.millrace.table.MissingValues;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.bson.BsonValue;

/**
 * Compares a pipeline's source with its target while both change. {@link Scan} compares all
 * documents and rows; {@link Recheck} then removes the differences that are only replication lag.
 */
public final class Verification implements AutoCloseable {
  private final VerificationParts parts;
  private final Progress progress;
  private final boolean extras;
  private final Duration wait;
  private final Checkpoint checkpoint;
  private final CopySource source;
  private final ExecutorService reader =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("millrace-verify").factory());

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
    this.checkpoint = checkpoint(parts);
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

  static MillraceException neverRan() {
    return Failure.fatal(
        "MR-VERIFY-NOTHING",
        "the pipeline never ran, so there is nothing to compare with the source");
  }

  public Findings run() {
    long time = source.now();
    Listing listing = source.list(time);
    Selection selection =
        Selection.of(listing, checkpoint.copy(), source, parts.tables(), extras, progress);
    if (!extras) {
      progress.say(
          "rows without a document are not reported, because the settings keep such rows (%s)"
              .formatted(parts.kept().settings()));
    }
    SuspectedDifferences suspects = new SuspectedDifferences();
    MissingValues missing = new MissingValues();
    long documents = 0;
    long unreadable = 0;
    int leftOut = selection.leftOut();
    for (Map.Entry<Namespace, CopySource.Entry.Copyable> each : selection.followed().entrySet()) {
      Scan scan = scan(each.getKey(), listing, suspects);
      SourcePages pages =
          new SourcePages(source, reader, each.getKey(), each.getValue().uuid(), listing.time());
      if (scan.documents(pages, each.getValue().rows())) {
        if (extras) {
          scan.rows(scan.documentsSeen());
        }
      } else {
        leftOut++;
      }
      documents += scan.documentsSeen();
      missing.addAll(each.getKey(), scan.missingValues());
      unreadable += scan.unreadable();
    }
    for (Namespace gone : selection.gone()) {
      Scan scan = scan(gone, listing, suspects);
      scan.rows(-1);
      unreadable += scan.unreadable();
    }
    if (!suspects.found().isEmpty()) {
      progress.say(
          "%,d rows seem to differ; checking them again".formatted(suspects.found().size()));
    }
    RecheckResult settled = settle(suspects.found());
    return new Findings(
        selection.followed().size() + selection.gone().size() - leftOut + selection.leftOut(),
        leftOut,
        documents,
        settled.differing(),
        settled.unsettled().size() + unreadable,
        settled.undelivered().size(),
        settled.deadLetters().size(),
        !suspects.isFull(),
        time,
        missing.counts());
  }

  private Scan scan(Namespace namespace, Listing listing, SuspectedDifferences suspects) {
    return new Scan(
        namespace, listing.time(), parts.tables(), new Lookup(source), suspects, progress);
  }

  private RecheckResult settle(Map<RowId, BsonValue> suspects) {
    return new Recheck(parts, source, extras, progress, wait).settle(suspects);
  }

  /** Checks rows again after a repair, and returns how many are equal. */
  public long countRepaired(Map<RowId, Differing> differing) {
    Map<RowId, BsonValue> again = new LinkedHashMap<>();
    differing.forEach((row, each) -> again.put(row, each.id()));
    RecheckResult settled = settle(again);
    return (long) again.size()
        - settled.differing().size()
        - settled.unsettled().size()
        - settled.undelivered().size()
        - settled.deadLetters().size();
  }

  @Override
  public void close() {
    reader.shutdownNow();
    source.close();
  }
}
