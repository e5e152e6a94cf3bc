package dev.millrace.engine.snapshot;

import dev.millrace.engine.snapshot.ReadRequests.Request;
import dev.millrace.internal.advice.Shell;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Change;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.model.internal.FilterCheck;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Chunk;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Span;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a changed filter that matches no document from emptying a table. Such a filter is usually
 * misspelt.
 *
 * <p>Until its {@link FilterCheck} has passed, a collection's snapshot does not begin, because even
 * its start empties some tables. Its changes are skipped too, because the filter turns each update
 * into a delete. The snapshot makes up for them.
 */
final class FilterGuard {
  /**
   * How long the stream waits for the first results, so that a correct filter skips no change. A
   * search can read a whole collection, and the other collections must not wait for that.
   */
  private static final long STREAM_WAITS = TimeUnit.SECONDS.toNanos(10);

  private static final long RETRY_AFTER = TimeUnit.SECONDS.toNanos(2);

  /**
   * A search is repeated, because scans and {@code $out} bring documents without events. The pause
   * is this many times as long as the search.
   */
  private static final int PAUSE_FACTOR = 100;

  private final SnapshotContext context;
  private final SnapshotProgress progress;
  private final ReadRequests reads;
  private final long startedAt;
  private final Set<Namespace> searching = new HashSet<>();
  private final Set<Namespace> reported = new HashSet<>();

  /** Only a start marks collections, so most pipelines never need to look for marks. */
  private final boolean isNeeded;

  FilterGuard(SnapshotContext context, ReadRequests reads) {
    this.context = context;
    this.progress = context.progress();
    this.reads = reads;
    this.startedAt = context.nanoClock().getAsLong();
    this.isNeeded = progress.all().stream().anyMatch(it -> it.copy().isHeldByFilter());
  }

  /** Searches for a matching document in each collection that is held. */
  void advance(long now) {
    if (!isNeeded) {
      return;
    }
    for (CollectionSnapshot each : progress.pending()) {
      if (checkOf(each) == FilterCheck.FAILED) {
        report(each);
      }
      if (each.copy().isHeldByFilter()) {
        search(each, now);
      }
    }
  }

  boolean holdsStream() {
    return isNeeded
        && context.nanoClock().getAsLong() - startedAt < STREAM_WAITS
        && progress.pending().stream()
            .anyMatch(it -> checkOf(it) == FilterCheck.PENDING && !it.isMissing());
  }

  /** Whether the target may get this change of a document. A matching document ends the hold. */
  boolean admit(Change.Streamed change) {
    CollectionSnapshot it = isNeeded ? progress.find(change.namespace()) : null;
    if (it == null) {
      return true;
    }
    if (it.copy().isHeldByFilter() && change instanceof Change.Upsert) {
      pass(it);
    }
    return !it.copy().isHeldByFilter();
  }

  /**
   * Lets the catalog handle an event. If a rename moves held rows, their new name is checked too.
   */
  void follow(Change.Streamed event, Runnable updateCatalog) {
    CollectionSnapshot from = progress.find(event.namespace());
    FilterCheck check = from == null ? FilterCheck.PASSED : checkOf(from);
    updateCatalog.run();
    if (check != FilterCheck.PASSED && event instanceof Change.Renamed renamed) {
      CollectionSnapshot to = progress.find(renamed.to());
      if (to != null) {
        update(to, to.copy().withFilterCheck(check));
      }
    }
  }

  /**
   * Takes {@code snapshot --overwrite} as consent, but only after the operator could see the
   * warning.
   */
  void consent(CollectionSnapshot it) {
    if (checkOf(it) == FilterCheck.FAILED) {
      pass(it);
    }
  }

  private void search(CollectionSnapshot it, long now) {
    Entry.Copyable entry = it.facts();
    Long notBefore = it.notBeforeNanos;
    if (entry == null
        || (notBefore != null && now - notBefore < 0)
        || !searching.add(it.namespace)) {
      return;
    }
    Chunk first =
        new Chunk(
            it.namespace,
            entry.uuid(),
            new Span(null, null, null),
            context.rules().readFrom(context.watermarks()),
            false,
            1);
    reads.submitChunk(
        new Request<>(
            source -> firstMatch(source, first),
            outcome -> searched(it, now, outcome),
            failure -> searched(it, now, new Outcome.Refused(failure.failure().message()))));
  }

  /** A read can end without a row before it has reached the end of the collection. */
  private static Outcome firstMatch(CopySource source, Chunk first) {
    Outcome outcome = source.read(first);
    while (outcome instanceof Outcome.Rows rows
        && rows.count() == 0
        && !rows.complete()
        && rows.last() != null) {
      outcome =
          source.read(
              new Chunk(
                  first.namespace(),
                  first.uuid(),
                  new Span(rows.last(), null, null),
                  first.at(),
                  false,
                  1));
    }
    return outcome;
  }

  private void searched(CollectionSnapshot it, long beganAt, Outcome outcome) {
    searching.remove(it.namespace);
    if (!it.copy().isHeldByFilter()) {
      return;
    }
    long now = context.nanoClock().getAsLong();
    it.notBeforeNanos = now + RETRY_AFTER;
    switch (outcome) {
      case Outcome.Rows rows when rows.count() > 0 -> pass(it);
      case Outcome.Rows rows when rows.complete() -> {
        it.notBeforeNanos = now + RETRY_AFTER + PAUSE_FACTOR * (now - beganAt);
        update(it, it.copy().withFilterCheck(FilterCheck.FAILED));
      }
      case Outcome.Gone(long time) -> it.markMissing(time);
      case Outcome.Refused(String reason) when checkOf(it) == FilterCheck.PENDING ->
          update(it, it.copy().blockedBy(Reason.other(reason)));
      default -> {}
    }
  }

  private void report(CollectionSnapshot it) {
    if (reported.add(it.namespace) || !it.copy().status().isBlocked()) {
      Warning warning =
          Warning.of(
                  "MR-FILTER-HELD",
                  "the changed filter would DELETE every row of {collection}, because it matches no document",
                  it.namespace)
              .advice(
                  "The rows stay, and get no changes, until a document matches. Correct the filter, and run `millrace reload`. To DELETE the rows, run `millrace snapshot --overwrite {collection}`",
                  Shell.word(it.namespace.toString()))
              .risk(Warning.Risk.DELETES);
      warning.log(FilterGuard.class);
      Reason reason = Reason.Kind.FILTER_HELD.with(warning.message().toString());
      update(it, it.copy().blockedBy(reason));
    }
  }

  private void pass(CollectionSnapshot it) {
    progress.become(it.namespace, it.copy().again().withFilterCheck(FilterCheck.PASSED));
  }

  private void update(CollectionSnapshot it, CollectionCopy next) {
    if (!next.equals(it.copy())) {
      it.update(next);
      progress.changed();
    }
  }

  private static FilterCheck checkOf(CollectionSnapshot it) {
    return it.copy().recovery().filterCheck();
  }
}
