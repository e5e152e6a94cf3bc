package dev.millrace.source.internal.rounds;

import dev.millrace.source.Source;

/** Where a poll of a source has ended. It affects only the time of the next poll. */
public enum PollEnd {
  /** The poll found no change. */
  QUIET,

  /** The poll found changes, and no others are known to wait. */
  CAUGHT_UP,

  /** More changes wait, or those that were read cannot be delivered without another poll. */
  UNFINISHED;

  /** A source whose reader may pause. */
  public interface Reporting {
    /** Only the thread that polls may call this. */
    PollEnd lastPollEnd();
  }

  /** A source that does not report it may always have a backlog. */
  public static PollEnd of(Source source) {
    return source instanceof Reporting reporting ? reporting.lastPollEnd() : UNFINISHED;
  }
}
