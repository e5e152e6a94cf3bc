package dev.millrace.table;

import dev.millrace.internal.advice.PrintedSql;
import dev.millrace.model.CopyState;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Migrates the tables of a stopped pipeline to the configured columns. It adds typed columns to
 * tables that have only whole documents, and changes column types. An upgrade can be interrupted at
 * any time, and the next one continues it. Not thread-safe.
 *
 * <p>Every method throws {@link MillraceException} as a sink does.
 */
public interface TableUpgrade extends AutoCloseable {
  /**
   * The remaining work for one table.
   *
   * @param rows the number of rows to change
   * @param bytes the size of their documents
   * @param statements the statements that add columns for the first documents; later documents may
   *     need more
   */
  record Part(Namespace namespace, String table, long rows, long bytes, List<String> statements) {}

  /**
   * Limits the upgrade to the pipeline's collections, if the target's catalog also has those of
   * other pipelines.
   */
  default void limitTo(Predicate<Namespace> collections) {}

  /**
   * Tells the upgrade which collections the next start replicates, given the edits in the
   * checkpoint. Only these get the snapshot that fills changed columns.
   */
  default void limitSnapshotsTo(BiPredicate<Namespace, CopyState.Edits> collections) {}

  /**
   * Gives the upgrade a {@linkplain DeclaredTypes#sample sample} of each collection, for types that
   * rows do not show.
   */
  default void sampleWith(Function<Namespace, List<RawValue>> samples) {}

  /**
   * Makes the upgrade move fields into the unused columns that users have declared for them.
   *
   * @param columns each as {@code TABLE.COLUMN}
   * @return false if the target has no such columns
   */
  default boolean join(List<String> columns) {
    return false;
  }

  /** Returns the tables that still differ from the configuration. */
  List<Part> left();

  /** Returns a statement of a {@link Part} as the user can run it. */
  default String printed(String statement) {
    return PrintedSql.withPlaceholders(statement);
  }

  /** Empty if the target changes no type, or fills changed columns in another way. */
  default Optional<TypeChanges> typeChanges() {
    return Optional.empty();
  }

  /** Whether the upgrade may clear values in columns, which only a new snapshot restores. */
  default boolean needsSnapshot() {
    return false;
  }

  /** The tables that keep other types than the configured, because no snapshot would fill them. */
  default List<String> skippedTables() {
    return List.of();
  }

  /**
   * Describes the rows in which the upgrade may clear values that a snapshot does not restore,
   * apart from those that {@code operations} or {@code on_drop} keep.
   */
  default List<String> unfilledRows() {
    return List.of();
  }

  /**
   * Describes users' objects, such as views, that read a column {@code document} from which the
   * upgrade removes values. Call it after {@link #left}.
   */
  default List<String> documentReaders() {
    return List.of();
  }

  /**
   * Upgrades some rows of a table.
   *
   * @param term the caller's term; the call fails with {@code Fenced} if a newer one exists
   * @return the number of upgraded rows; 0 if none remain
   */
  long step(Term term, Part part);

  /** Records that all tables are upgraded. */
  void complete(Term term);

  @Override
  void close();
}
