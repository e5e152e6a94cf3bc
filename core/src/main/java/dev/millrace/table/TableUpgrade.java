package dev.millrace.table;

import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import java.util.List;
import java.util.function.Predicate;

/**
 * Gives the tables of a stopped pipeline the columns that its configuration asks for: one for each
 * field if they have documents alone, and other types. It can be interrupted at any time, and the
 * next one continues. For one thread.
 *
 * <p>Every method throws {@link MillraceException} as a sink does.
 */
public interface TableUpgrade extends AutoCloseable {
  /**
   * What is left to do in one table.
   *
   * @param rows that change
   * @param bytes of their documents
   * @param statements that add columns for the fields of the first documents; later ones can have
   *     more
   */
  record Part(Namespace namespace, String table, long rows, long bytes, List<String> statements) {}

  /** Names the pipeline's collections, for a target whose catalog has those of others too. */
  default void limitTo(Predicate<Namespace> collections) {}

  /** The tables that are not as configured. */
  List<Part> left();

  /** Whether the upgrade can empty columns, which only a new snapshot fills again. */
  default boolean needsSnapshot() {
    return false;
  }

  /**
   * Upgrades some rows of a table.
   *
   * @param term the caller's; {@code Fenced} once there is a newer one
   * @return how many; 0 if there are no more
   */
  long step(Term term, Part part);

  /** Notes that all tables are complete. */
  void complete(Term term);

  @Override
  void close();
}
