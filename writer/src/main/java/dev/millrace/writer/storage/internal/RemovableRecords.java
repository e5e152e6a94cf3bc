package dev.millrace.writer.storage.internal;

import dev.millrace.model.Term;
import java.util.Optional;

/** What the removal of a pipeline needs beyond its {@code Records}. Reading creates nothing. */
public interface RemovableRecords {
  /** Empty if the pipeline has never taken over the target. */
  Optional<Term> storedTerm();

  boolean hasCommitPoint();

  /** Call it after {@code takeOver}. */
  void deleteCommitPoint();

  /**
   * Replaces the {@code dataId}, so that no start resumes from a checkpoint that the removal could
   * not reach. Call it after {@code takeOver}.
   */
  void renewDataId();
}
