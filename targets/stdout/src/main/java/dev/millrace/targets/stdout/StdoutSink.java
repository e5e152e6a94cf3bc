package dev.millrace.targets.stdout;

import dev.millrace.internal.log.LogContext;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.batch.WrittenBeside;
import dev.millrace.sink.parts.SinkParts;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Prints each change event as one line of Extended JSON, usually into a pipe. While the reader
 * stalls, the pipeline waits.
 *
 * <p>This sink stores no resume position and has no fencing. A change counts as delivered when the
 * operating system has accepted its bytes, and lines may be repeated after a crash.
 *
 * <p>A separate thread writes, because a blocked write to a pipe cannot be interrupted. So the
 * pipeline can stop while that thread waits for the reader. No other sink writes meanwhile, so
 * lines stay whole.
 */
public final class StdoutSink implements Sink {
  /** Bypasses {@code System.out}, which hides write errors. */
  private static final OutputStream STANDARD_OUTPUT = new FileOutputStream(FileDescriptor.out);

  private final JsonMode mode;
  private final OutputStream out;
  private final ExecutorService writer = LogContext.singleThread("millrace-stdout");
  private Future<?> inFlight = CompletableFuture.completedFuture(null);
  private volatile boolean closed;

  /** Creates a sink that writes to the process's standard output. */
  public StdoutSink(StdoutTarget config) {
    this(config, STANDARD_OUTPUT);
  }

  /**
   * @param out needs no buffer, because each batch is written in one call. Sinks that share it take
   *     turns, and none closes it
   */
  public StdoutSink(StdoutTarget config, OutputStream out) {
    this.mode = config.json();
    this.out = out;
  }

  @Override
  public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
    return stored;
  }

  @Override
  public SinkTraits traits() {
    return SinkTraits.NONE;
  }

  @Override
  public SinkParts parts() {
    return SinkParts.NONE;
  }

  @Override
  public Parcel newParcel() {
    return new StdoutBatch(mode, this::write);
  }

  @Override
  public boolean needsParcel() {
    return false;
  }

  private void write(JsonBuffer lines) {
    WrittenBeside.await(begin(lines), "the reader of standard output", StdoutSink::closedHere);
  }

  private synchronized Future<?> begin(JsonBuffer lines) {
    refuseIfClosed();
    inFlight = writer.submit(() -> print(lines));
    return inFlight;
  }

  private void print(JsonBuffer lines) {
    synchronized (out) {
      refuseIfClosed();
      try {
        out.write(lines.array(), 0, lines.size());
        out.flush();
      } catch (IOException e) {
        throw readerEnded(e);
      }
    }
  }

  private void refuseIfClosed() {
    if (closed) {
      throw closedHere(null);
    }
  }

  private static MillraceException closedHere(@Nullable RuntimeException e) {
    return Failure.transientFailure("MR-STDOUT-CLOSED-HERE", "standard output was closed", e);
  }

  private static MillraceException readerEnded(IOException e) {
    return Failure.fatal(
        "MR-STDOUT-CLOSED",
        "the process that reads Millrace's standard output has ended (%s)"
            .formatted(e.getMessage()),
        e);
  }

  /**
   * Leaves standard output open, because it belongs to the process. A write that has begun
   * completes when the reader continues.
   */
  @Override
  public synchronized void close() {
    closed = true;
    inFlight.cancel(false);
    writer.shutdown();
  }
}
