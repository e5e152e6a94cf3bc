package dev.millrace.writer.storage;

import dev.millrace.model.CommitPoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.internal.Suspensions;
import dev.millrace.writer.storage.internal.OwnerRecords;
import dev.millrace.writer.storage.internal.RemovableRecords;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state that Millrace stores in a target for one pipeline: its term, table names, suspended
 * collections, commit point and dead letters. The reading methods must also work if the pipeline
 * has never run. Methods throw {@link dev.millrace.model.MillraceException}.
 *
 * <p>An instance with an older term gets a {@code Fenced} failure, and must stop writing.
 */
public interface Records {
  /**
   * Returns the random id that the first {@link #takeOver} has stored; empty before that. Millrace
   * also saves this id with the pipeline's resume position. If the two ids differ at a start, the
   * target was replaced, and may lack the changes before that position.
   */
  Optional<String> dataId();

  /**
   * Prepares the state for writing, and stores the term of the instance that now takes over.
   *
   * @return the {@link #dataId}
   * @throws dev.millrace.model.MillraceException {@code Fenced} if the stored term is higher
   */
  String takeOver(Term term);

  /** Throws {@code Fenced} unless {@code term} is still the stored term. */
  void requireTerm(Term term);

  /** Returns the entry that names each collection's table, for all pipelines of this target. */
  Map<Namespace, TableEntry> readTables();

  /**
   * Stores a collection's entry, or deletes the stored entry if {@code entry} is null. An entry
   * that only reserves a name ({@link TableEntry#isClaim}) may replace another reservation, but no
   * other entry.
   */
  void writeTable(Namespace collection, @Nullable TableEntry entry);

  Map<Namespace, Suspensions.Suspension> readSuspensions();

  /** Stores a collection's suspension, or deletes it if {@code suspension} is null. */
  void writeSuspension(Namespace collection, Suspensions.@Nullable Suspension suspension);

  /**
   * Stores the commit point, with the current number of dead letters. Throws {@code Fenced} instead
   * if another term has begun since {@link #takeOver}.
   */
  void writeCommitPoint(CommitPoint point, long deadLetters);

  /** Marks the commit point as inconsistent, and keeps its time. */
  void withdrawCommitPoint(String reason);

  /**
   * Returns the pipeline's dead letters. Closing the result also closes the {@link TableStorage}.
   */
  DeadLetterRecords deadLetters();

  /** Returns the records of who owns which table. */
  OwnerRecords owners();

  /** Without this part, {@code millrace remove} can only fence the target. */
  default Optional<RemovableRecords> removal() {
    return Optional.empty();
  }

  /**
   * Compares the terms and throws, as a helper for implementations of {@link #requireTerm(Term)}.
   *
   * @param stored the term in the target; empty if the pipeline's state is missing there
   * @param own the term of this instance
   * @param missingCode the error code to report if {@code stored} is empty
   */
  static void requireTerm(Optional<Term> stored, Term own, String pipeline, String missingCode) {
    if (stored.isEmpty()) {
      throw Failure.transientFailure(
          missingCode,
          "the row of pipeline %s in table millrace_state was deleted".formatted(pipeline),
          null);
    }
    if (!stored.get().equals(own)) {
      throw Failure.fenced(
          "another instance has taken over pipeline %s, so this one (term %s) no longer writes"
              .formatted(pipeline, own),
          stored.get());
    }
  }
}
