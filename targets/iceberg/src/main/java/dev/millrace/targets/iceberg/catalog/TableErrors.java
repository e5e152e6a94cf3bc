package dev.millrace.targets.iceberg.catalog;

import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Diagnosis;
import dev.millrace.sink.internal.Escalation;
import java.util.List;
import java.util.function.Consumer;

/** Asks the {@link Escalation} whether the error of a table suspends its collection. */
public final class TableErrors {
  private TableErrors() {}

  /**
   * An error that one table may have caused. The pipeline reconnects before it suspends the
   * collection.
   */
  private static final class SuspectedTableException extends RuntimeException {
    SuspectedTableException(String table, RuntimeException cause) {
      super("table " + table, cause);
    }
  }

  /**
   * Returns the reason for suspending a collection, after work on its table has failed. The clients
   * of catalog and storage have repeated the request already.
   *
   * @throws RuntimeException if the pipeline must reconnect instead
   */
  public static String blame(
      Lake lake, RuntimeException e, Namespace collection, String table, boolean takesSnapshots) {
    Diagnosis diagnosis = IcebergFailures.diagnose(e, collection);
    boolean isUnexplained = diagnosis instanceof Diagnosis.Unexplained;
    // Without snapshots a suspension stops the pipeline, which no unknown error may do.
    if ((takesSnapshots || !isUnexplained)
        && lake.escalation().afterRepeats(diagnosis) == Escalation.Cure.BLAME) {
      // A person may restore a damaged file.
      lake.forgetFiles();
      return lake.failures().suspension(e, table);
    }
    if (isUnexplained) {
      throw new SuspectedTableException(table, e);
    }
    throw e instanceof MillraceException ? e : new IllegalStateException("table " + table, e);
  }

  /**
   * Gives each table its turn before a suspected one ends the connection. Otherwise each broken
   * table would cost a restart.
   */
  static <T> void forEach(List<T> tables, Consumer<T> work) {
    SuspectedTableException suspected = null;
    for (T table : tables) {
      try {
        work.accept(table);
      } catch (SuspectedTableException e) {
        suspected = e;
      }
    }
    if (suspected != null) {
      throw suspected;
    }
  }

  /** Whether an error is one of the catalog or the storage, whichever table has met it. */
  public static boolean concernsAllTables(RuntimeException e) {
    Diagnosis diagnosis = IcebergFailures.diagnose(e, new Namespace("any", "collection"));
    return diagnosis.equals(Diagnosis.PASSING) || diagnosis.equals(Diagnosis.DISCONNECTED);
  }

  /** Whether the table is intact as far as is known, so that it can catch up without a snapshot. */
  public static boolean losesNoRows(RuntimeException e, Namespace collection) {
    return IcebergFailures.diagnose(e, collection) instanceof Diagnosis.Unexplained;
  }
}
