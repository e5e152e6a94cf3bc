package dev.millrace.sink.internal.sweep;

import dev.millrace.model.Reason;
import java.util.Set;

/** Which of its stale rows a sweep may delete. */
public sealed interface Verdict {
  /** The sweep may delete all stale rows. */
  record All() implements Verdict {}

  /** The target has reported no stale row, so the sweep must not look for any again. */
  record NothingStale() implements Verdict {}

  /** The sweep may delete the rows with these keys. Its other stale rows must stay. */
  record Only(Set<String> keys) implements Verdict {}

  /**
   * The sweep must delete nothing. The target suspends the collection with this reason, so that the
   * engine takes another snapshot.
   */
  record Refused(Reason reason) implements Verdict {}
}
