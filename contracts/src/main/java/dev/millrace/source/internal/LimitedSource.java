package dev.millrace.source.internal;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.source.CollectionEnd;
import dev.millrace.source.CopySource;
import dev.millrace.source.Leeway;
import dev.millrace.source.OplogState;
import dev.millrace.source.internal.ScanBudget.Granted;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.bson.BsonValue;

/** Makes the reads of a source small, and delays them, as a {@link ScanBudget} requires. */
final class LimitedSource implements CopySource {
  /** A waiting read notices a new limit or {@link #close} within this time. */
  private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The size of a document until one was read. It is high, so that the first read is small. */
  private static final long ASSUMED_BYTES = 16 << 10;

  /**
   * {@code find} sends no further request once its results have this size, which is that of
   * MongoDB's largest reply.
   */
  private static final long MAX_FOUND_BYTES = 16 << 20;

  private final CopySource source;
  private final ScanBudget budget;
  private final LongSupplier nanoClock;
  private final ScanLimiter.Pause pause;
  private final boolean limitsLookups;

  /** The mean size of a document in the last read of each collection that is being scanned. */
  private final Map<Namespace, Long> documentBytes = new ConcurrentHashMap<>();

  /** Whether a read had to wait since the last call of {@link #cuts}. */
  private final AtomicBoolean waited = new AtomicBoolean();

  private volatile boolean closed;

  LimitedSource(
      CopySource source,
      ScanBudget budget,
      LongSupplier nanoClock,
      ScanLimiter.Pause pause,
      boolean limitsLookups) {
    this.source = source;
    this.budget = budget;
    this.nanoClock = nanoClock;
    this.pause = pause;
    this.limitsLookups = limitsLookups;
  }

  @Override
  public Leeway leeway(Namespace namespace) {
    return source.leeway(namespace);
  }

  @Override
  public Outcome read(Chunk chunk) {
    Namespace name = chunk.namespace();
    Granted granted = await(chunk.rows(), documentBytes.getOrDefault(name, ASSUMED_BYTES));
    Outcome outcome =
        source.read(
            new Chunk(
                name,
                chunk.uuid(),
                chunk.span(),
                chunk.at(),
                chunk.exact(),
                granted.documents(),
                chunk.replaces()));
    if (outcome instanceof Outcome.Rows rows) {
      budget.settle(granted, rows.count(), rows.bytes());
      if (rows.complete()) {
        documentBytes.remove(name);
      } else if (rows.count() > 0) {
        documentBytes.put(name, rows.bytes() / rows.count());
      }
    } else {
      budget.settle(granted, 0, 0);
    }
    return outcome;
  }

  @Override
  public List<Outcome> readAll(List<Chunk> chunks) {
    return budget.limit().isNone() ? source.readAll(chunks) : CopySource.super.readAll(chunks);
  }

  /**
   * Splits the ids into requests that are small enough for the limit. Each request reads at the
   * wanted time or later. Every id is charged as one document, whether it exists or not.
   */
  @Override
  public Outcome find(Wanted wanted) {
    if (!limitsLookups || wanted.ids().isEmpty() || budget.limit().isNone()) {
      return source.find(wanted);
    }
    List<Row> found = new ArrayList<>();
    List<BsonValue> left = wanted.ids();
    long readAt = ClusterTime.NONE;
    long bytes = 0;
    boolean complete = true;
    while (complete && !left.isEmpty() && bytes < MAX_FOUND_BYTES) {
      int asked = wanted.ids().size() - left.size();
      Granted granted = await(left.size(), asked == 0 ? ASSUMED_BYTES : bytes / asked);
      List<BsonValue> part = left.subList(0, granted.documents());
      Outcome outcome =
          source.find(
              new Wanted(
                  wanted.namespace(),
                  part,
                  wanted.at(),
                  wanted.exact(),
                  wanted.idsAlone(),
                  wanted.ofEvents()));
      if (!(outcome instanceof Outcome.Rows rows)) {
        budget.settle(granted, 0, 0);
        return outcome;
      }
      budget.settle(granted, part.size(), rows.bytes());
      rows.rows().forEach(found::add);
      left = left.subList(part.size(), left.size());
      readAt = ClusterTime.later(readAt, rows.readAt());
      bytes += rows.bytes();
      complete = rows.complete();
    }
    return new Outcome.Rows(found, found.size(), null, complete && left.isEmpty(), readAt, bytes);
  }

  private Granted await(int documents, long bytesOfEach) {
    while (!closed) {
      switch (budget.ask(documents, bytesOfEach, nanoClock.getAsLong())) {
        case Granted granted -> {
          return granted;
        }
        case ScanBudget.Wait(long nanos) -> pause(Math.min(nanos, LONGEST_PAUSE_NANOS));
      }
    }
    throw Failure.transientFailure(
        "MR-SOURCE-CLOSED", "the connection to MongoDB was closed while reading documents", null);
  }

  private void pause(long nanos) {
    waited.set(true);
    try {
      pause.forNanos(nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Failure.transientFailure("MR-INTERRUPTED", "interrupted while reading documents", e);
    }
  }

  /**
   * Does not split while reads wait for the limit: more ranges would gain nothing, and sampling
   * adds load.
   */
  @Override
  public List<BsonValue> cuts(Namespace namespace, Span span, int parts) {
    return waited.getAndSet(false) ? List.of() : source.cuts(namespace, span, parts);
  }

  @Override
  public List<BsonValue> roughCuts(Namespace namespace, Span span, int parts) {
    return source.roughCuts(namespace, span, parts);
  }

  @Override
  public Optional<CollectionEnd> end(Chunk chunk) {
    return source.end(chunk);
  }

  @Override
  public Optional<CollectionEnd> adopt(CollectionEnd earlier, Chunk chunk) {
    return source.adopt(earlier, chunk);
  }

  @Override
  public long now() {
    return source.now();
  }

  @Override
  public boolean follows(Namespace namespace) {
    return source.follows(namespace);
  }

  @Override
  public boolean filters(Namespace namespace) {
    return source.filters(namespace);
  }

  @Override
  public Listing list(long after) {
    return source.list(after);
  }

  @Override
  public Listing list(long after, Map<Namespace, UUID> copied) {
    return source.list(after, copied);
  }

  @Override
  public Set<Namespace> existing() {
    return source.existing();
  }

  @Override
  public Set<String> shards() {
    return source.shards();
  }

  @Override
  public Optional<OplogState> oplog() {
    return source.oplog();
  }

  @Override
  public Optional<Long> oldest() {
    return source.oldest();
  }

  @Override
  public void close() {
    closed = true;
    source.close();
  }
}
