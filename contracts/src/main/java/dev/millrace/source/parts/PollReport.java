package dev.millrace.source.parts;

import dev.millrace.source.internal.rounds.PollEnd;

/** Tells the reader of a source whether it may pause. */
@FunctionalInterface
public interface PollReport {
  /** Only the thread that polls may call this. */
  PollEnd lastPollEnd();
}
