package dev.millrace.tap;

import dev.millrace.source.internal.PagedReads;
import dev.millrace.tap.read.Tables;
import java.time.InstantSource;
import java.util.concurrent.CountDownLatch;

/** The state, output and connections that all streams of one run share. */
record TapContext(
    TapState state,
    MessageWriter messages,
    Tables tables,
    PagedReads pages,
    SourceFactory sources,
    Tap.SessionPolicy sessionPolicy,
    InstantSource clock,
    CountDownLatch stop) {
  /** The maximum number of records between two STATE messages. */
  static final int RECORDS_PER_STATE = 1_000;

  TapRetries retries() {
    return new TapRetries(sessionPolicy == Tap.SessionPolicy.LOST, stop, System::nanoTime);
  }

  /**
   * Ends the run if it was stopped. An interrupt alone does not: behind a slow target, each page is
   * ready before the tap waits for it.
   */
  void throwIfStopped() throws InterruptedException {
    if (stop.getCount() == 0) {
      // Clear the interrupt, so that the connections close normally.
      Thread.interrupted();
      throw new InterruptedException("stopping");
    }
  }

  /** Asks MongoDB whether the stream's collection does not exist. */
  boolean isMissing(TapStream stream) {
    PagedReads.Kind kind = pages.kindOf(stream.namespace());
    return kind == PagedReads.Unpaged.ABSENT
        || (kind == PagedReads.Unpaged.UNLISTED && tables.greatestId(stream.namespace()).isEmpty());
  }

  /** Returns a table version that is higher than any that the target has. */
  long newVersion(TapStream stream) {
    return Math.max(clock.millis(), state.version(stream).orElse(0L) + 1);
  }

  Runnable keepingAlive(Runnable keepAlive) {
    return sessionPolicy == Tap.SessionPolicy.KEPT ? keepAlive : () -> {};
  }
}
