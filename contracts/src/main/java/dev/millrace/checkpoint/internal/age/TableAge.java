package dev.millrace.checkpoint.internal.age;

import java.util.Optional;

/**
 * The age of one table at one moment, for display.
 *
 * @param completeUpTo as {@link TableTime#completeUpTo}
 * @param seconds -1 if unknown
 */
public record TableAge(Optional<String> completeUpTo, long seconds) {
  public static final TableAge UNKNOWN = new TableAge(Optional.empty(), -1);
}
