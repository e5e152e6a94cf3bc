package dev.millrace.connect.task;

import dev.millrace.connect.offsets.Resumption;
import dev.millrace.connect.record.OutgoingRecord;
import dev.millrace.connect.record.RecordFormat;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.CountingParcel;
import dev.millrace.sink.Delivery;
import dev.millrace.sink.Parcel;
import dev.millrace.sink.Sink;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Turns changes into records for the worker. It cannot fence: the worker ends the producers of
 * older tasks before it starts a new one.
 */
final class RecordSink implements Sink {
  private static final int FULL_CHANGES = 1_000;
  private static final long FULL_BYTES = 4L << 20;

  /** What a record takes beside its document, roughly. */
  private static final int RECORD_BYTES = 200;

  private final RecordFormat format;
  private final RecordQueue queue;
  private final Supplier<Resumption> resumption;
  private volatile boolean closed;

  /**
   * @param resumption asked after the offsets were read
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

  @Override
  public boolean keepsCheckpoint() {
    return true;
  }

  /** Consumers have documents of an earlier snapshot, and some may no longer exist. */
  @Override
  public Set<Namespace> collections() {
    return resumption.get().again();
  }

  /** They get another topic. */
  @Override
  public boolean movesRenamed() {
    return false;
  }

  @Override
  public boolean needsOrderedSnapshots() {
    return format.needsOrderedSnapshots();
  }

  @Override
  public Parcel newParcel() {
    return new Filling();
  }

  @Override
  public void close() {
    closed = true;
    queue.wake();
  }

  private final class Filling extends CountingParcel {
    private final List<OutgoingRecord> records = new ArrayList<>();

    Filling() {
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
      queue.awaitRoom(() -> closed);
      queue.add(records, bytes(), through);
      return () -> through;
    }
  }
}
