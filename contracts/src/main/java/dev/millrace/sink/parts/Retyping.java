package dev.millrace.sink.parts;

import java.util.List;

/**
 * The part of a sink that changes the types of columns while the pipeline runs. {@link Postponing}
 * lists a change while it is under way. Every method is thread-safe, and must not block.
 */
public interface Retyping {
  /** Returns the columns whose types have changed recently, or need a command to change. */
  List<TypeNotice> typeNotices();

  /**
   * Makes the sink read the requests of {@code tables upgrade}, and check without the usual pauses
   * whether fields have new types. If a column needs such a check, {@link
   * Postponing#postponedChanges} is not empty from this call until that work is done.
   */
  void reviewTypes();
}
