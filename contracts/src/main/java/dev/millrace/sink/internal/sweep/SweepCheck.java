package dev.millrace.sink.internal.sweep;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import java.util.function.Consumer;

/** Decides what a {@linkplain dev.millrace.model.Change.Swept sweep} may delete. Thread-safe. */
public interface SweepCheck {
  /** Allows every sweep. It serves a sink that no pipeline drives, such as that of a trial. */
  SweepCheck NONE =
      new SweepCheck() {
        @Override
        public <E extends Exception> Verdict review(
            Namespace collection, Checkpoint through, StaleRowKeys<E> stale) {
          return new Verdict.All();
        }
      };

  /**
   * Call it directly before the sweep deletes rows. It blocks while it asks the source.
   *
   * @param through the checkpoint up to which the table has all changes
   * @throws MillraceException if the source cannot be reached; see {@link #isSourceError}
   */
  <E extends Exception> Verdict review(
      Namespace collection, Checkpoint through, StaleRowKeys<E> stale) throws E;

  /** Whether {@link #review} has failed because of the source, so that no table is to blame. */
  static boolean isSourceError(RuntimeException error) {
    return error.getCause() instanceof SourceError;
  }

  /**
   * Replaces the cause of an error of the source. A target would take the original cause for an
   * error of its own server.
   */
  final class SourceError extends Exception {
    private static final long serialVersionUID = 1L;

    public SourceError() {
      super("the source did not answer the lookup of a sweep", null, false, false);
    }
  }

  /**
   * Lists the keys of the rows that the sweep would delete, without those of rejected documents and
   * those that are already marked as deleted. It can be called twice.
   *
   * @param <E> the exception of the storage
   */
  @FunctionalInterface
  interface StaleRowKeys<E extends Exception> {
    void forEach(Consumer<String> key) throws E;
  }
}
