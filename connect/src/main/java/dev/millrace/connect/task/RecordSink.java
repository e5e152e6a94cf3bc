package dev.millrace.connect.task;

import static dev.millrace.sink.SinkTraits.Flag.KEEPS_CHECKPOINT;
import static dev.millrace.sink.SinkTraits.Flag.NEEDS_ORDERED_SNAPSHOTS;
import static dev.millrace.sink.SinkTraits.Flag.STREAMS_DURING_LATER_SNAPSHOTS;

import dev.millrace.connect.offsets.Resumption;
import dev.millrace.connect.record.OutgoingRecord;
import dev.millrace.connect.record.RecordFormat;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.CountingParcel;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.CollectionListing;
import dev.millrace.sink.parts.SinkParts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Converts changes to records for the worker. It does no fencing itself: the worker stops the
 * producers of older tasks before it starts a new task.
 */
final class RecordSink implements Sink {
  private static final int FULL_CHANGES = 1_000;
  private static final long FULL_BYTES = 4L << 20;

  /** The estimated size of a record without its document. */
  private static final int RECORD_BYTES = 200;

  private final RecordFormat format;
  private final RecordQueue queue;
  private final Supplier<Resumption> resumption;
  private volatile boolean closed;

  /**
   * @param resumption called only after the offsets have been read
   */
  RecordSink(RecordFormat format, RecordQueue queue, Supplier<Resumption> resumption) {
    this.format = format;
    this.queue = queue;
    this.resumption = resumption;
  }

  @Override
  public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
    return stored;
  }

  /** A renamed collection gets another topic, so the sink cannot move it. */
  @Override
  public SinkTraits traits() {
    return SinkTraits.NONE
        .with(KEEPS_CHECKPOINT)
        .withIf(format.needsOrderedSnapshots(), NEEDS_ORDERED_SNAPSHOTS)
        .withIf(!format.awaitsLaterSnapshots(), STREAMS_DURING_LATER_SNAPSHOTS);
  }

  @Override
  public SinkParts parts() {
    return SinkParts.NONE.withListing(CollectionListing.of(this::collections));
  }

  /**
   * Returns the collections for which the user has requested a new snapshot. They count as already
   * present in the target, because consumers may hold documents from an earlier snapshot that no
   * longer exist.
   */
  private Set<Namespace> collections() {
    return resumption.get().snapshotRequests();
  }

  @Override
  public Parcel newParcel() {
    return new RecordBatch();
  }

  @Override
  public boolean needsParcel() {
    return false;
  }

  @Override
  public void close() {
    closed = true;
    queue.wake();
  }

  private final class RecordBatch extends CountingParcel {
    private final List<OutgoingRecord> records = new ArrayList<>();

    RecordBatch() {
      super(FULL_CHANGES, FULL_BYTES);
    }

    @Override
    protected long take(Change change) {
      int before = records.size();
      try {
        format.write(change, records::add);
      } catch (RuntimeException e) {
        records.subList(before, records.size()).clear();
        throw e;
      }
      return (records.size() - before) * (RECORD_BYTES + documentBytes(change));
    }

    private static long documentBytes(Change change) {
      return switch (change) {
        case Change.Upsert it -> it.document().length();
        case Change.Read it -> it.document().length();
        case Change.Streamed it -> it.event().raw().length();
        default -> 0;
      };
    }

    @Override
    public Delivery send(Checkpoint through) {
      queue.add(records, bytes(), through, () -> closed);
      return () -> through;
    }
  }
}
