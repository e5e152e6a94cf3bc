package dev.millrace.http;

import dev.millrace.model.MillraceException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Stops and starts pipelines, and applies the current configuration to them. */
public interface Reload {
  /**
   * Re-reads the configuration, and restarts the pipelines whose settings have changed.
   *
   * @param pipeline the pipeline to reload; empty for all
   * @return completes with a message about what has changed, or exceptionally with {@code
   *     MR-RELOAD-HANDOVER} if a table would be left without a writer
   * @throws MillraceException {@code MR-CONFIG} with all configuration errors, or {@code
   *     MR-RELOAD-RESTART} if all pipelines are reloaded and a change requires a restart of the
   *     process; nothing is changed then
   */
  CompletableFuture<String> reload(Optional<String> pipeline);

  /**
   * Re-reads the configuration, and restarts only this pipeline, whatever its state is.
   *
   * @return completes with a message once it runs or retries, or exceptionally if it does not stop
   *     in time, stops again, or a server refuses credentials that come from a file
   * @throws MillraceException {@code MR-CONFIG} with all configuration errors, or {@code
   *     MR-PIPELINE} if the configuration no longer has this pipeline
   */
  CompletableFuture<String> restart(String pipeline);

  /**
   * Stops this pipeline until {@link #start} or {@link #restart}, and stores that.
   *
   * @return completes with a message when the pipeline writes no more, even if the stop could not
   *     be stored; or exceptionally if this instance is not the leader
   */
  CompletableFuture<String> stop(String pipeline);

  /**
   * As {@link #restart}, but leaves a running pipeline alone, unless it must overwrite.
   *
   * @param overwrites gives this one start the consent of {@code --overwrite}
   */
  CompletableFuture<String> start(String pipeline, boolean overwrites);
}
