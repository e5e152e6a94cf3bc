package dev.millrace.sink.parts;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Term;
import java.util.Iterator;
import java.util.Optional;

/**
 * Lets a follower (a standby instance) run more of a sink's code than the conversion of changes, so
 * that a failover is faster.
 */
@FunctionalInterface
public interface WarmUp {
  /**
   * Runs the code of a start and converts the changes, without writing or fencing. Called instead
   * of {@code fence}; the sink is closed afterwards.
   *
   * @param term the term of the current leader
   */
  void rehearse(Term term, Optional<Checkpoint> stored, Iterator<? extends Change> changes);
}
