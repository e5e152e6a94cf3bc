package dev.millrace.internal;

import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import java.util.Optional;
import java.util.Set;

/** A target whose server has room for only so many tables. */
public interface LimitedTarget {
  /** Returns a warning if the tables of these collections would not all fit. Changes nothing. */
  Optional<Finding> checkRoom(String pipeline, Set<Namespace> collections);
}
