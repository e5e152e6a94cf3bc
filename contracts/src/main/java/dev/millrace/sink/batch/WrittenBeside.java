package dev.millrace.sink.batch;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Helps a sink to write on a background thread, while the engine converts the next batch. */
public final class WrittenBeside {
  private WrittenBeside() {}

  /**
   * Implements {@link Delivery#await} for a background write.
   *
   * @param target the target's name in messages
   * @param closed creates the error for a write that was cancelled because the sink was closed
   * @throws MillraceException the error of the write; {@code Transient} after an interrupt
   */
  public static <T> T await(
      Future<T> written, String target, Function<RuntimeException, MillraceException> closed) {
    try {
      return written.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof MillraceException failure) {
        throw failure;
      }
      throw new IllegalStateException("the writing thread failed", e.getCause());
    } catch (CancellationException e) {
      throw closed.apply(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Failure.transientFailure(
          "MR-INTERRUPTED", "interrupted while waiting for " + target, e);
    }
  }
}
