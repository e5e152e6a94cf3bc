package dev.millrace.source.internal.rounds;

/** Where a poll of a source has ended. It affects only the time of the next poll. */
public enum PollEnd {
  /** The poll found no change. */
  QUIET,

  /** The poll found changes, and no others are known to wait. */
  CAUGHT_UP,

  /** More changes wait, or those that were read cannot be delivered without another poll. */
  UNFINISHED
}
