package dev.millrace.sink.internal.sweep;

/** A sink that deletes rows itself when a snapshot ends, and does not only announce that end. */
public interface SweepingSink {
  /** Gives the sink the check that each sweep must pass. Called once, before {@code fence}. */
  void checkSweepsWith(SweepCheck check);
}
