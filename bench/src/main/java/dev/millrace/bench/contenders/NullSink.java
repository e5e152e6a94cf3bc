package dev.millrace.bench.contenders;

import static dev.millrace.sink.SinkTraits.Flag.KEEPS_CHECKPOINT;
import static dev.millrace.sink.SinkTraits.Flag.MOVES_RENAMED;

import dev.millrace.json.EventJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Event;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.SinkParts;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/** A sink that counts changes and stores nothing. */
final class NullSink implements Sink {
  private static final int FULL = 1_000;

  /** Processes an event, and returns its size. */
  private final ToIntFunction<Event> work;

  private final Consumer<RawValue> snapshotRows;

  NullSink() {
    this(event -> event.raw().length(), row -> {});
  }

  NullSink(ToIntFunction<Event> work, Consumer<RawValue> snapshotRows) {
    this.work = work;
    this.snapshotRows = snapshotRows;
  }

  static NullSink convertingToJson() {
    JsonBuffer json = new JsonBuffer();
    return new NullSink(
        event -> {
          json.clear();
          EventJson.write(event, JsonMode.RELAXED, json);
          return json.toByteArray().length;
        },
        row -> {});
  }

  @Override
  public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
    return stored;
  }

  /** As for real targets, so that a snapshot does not wait for the checkpoint store. */
  @Override
  public SinkTraits traits() {
    return SinkTraits.NONE.with(KEEPS_CHECKPOINT, MOVES_RENAMED);
  }

  @Override
  public SinkParts parts() {
    return SinkParts.NONE;
  }

  @Override
  public Parcel newParcel() {
    return new Counted();
  }

  @Override
  public boolean needsParcel() {
    return false;
  }

  @Override
  public void close() {}

  private final class Counted implements Parcel {
    private int changes;
    private long bytes;

    @Override
    public void add(Change change) {
      changes++;
      bytes +=
          switch (change) {
            case Change.Streamed streamed -> work.applyAsInt(streamed.event());
            case Change.Read read -> {
              snapshotRows.accept(read.document());
              yield read.document().length();
            }
            case Change.Renewed r -> r.id().length();
            case Change.Reset r -> 0;
            case Change.Swept s -> 0;
            case Change.Committed c -> 0;
          };
    }

    @Override
    public int changes() {
      return changes;
    }

    @Override
    public long bytes() {
      return bytes;
    }

    @Override
    public boolean isFull() {
      return changes >= FULL;
    }

    @Override
    public Delivery send(Checkpoint through) {
      return () -> through;
    }
  }
}
