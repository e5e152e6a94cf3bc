package dev.millrace.internal;

import dev.millrace.internal.log.CodedLog;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server's permanent rejection of a command, an option or a setting. One rule holds for all
 * servers: what Millrace only prefers never stops it ({@link #doWithout}), and what it requires
 * stops it and is named ({@link #stop}). A transient error is retried instead.
 *
 * @param server as in "MongoDB at db:27017"
 * @param request what was refused, as in "the topic setting segment.bytes"
 * @param answer the server's reason, without secrets and private values
 */
public record Refusal(String server, String request, String answer) {
  private static final Logger log = LoggerFactory.getLogger(Refusal.class);

  /** Static, because a pipeline opens new clients after every error and would repeat itself. */
  private static final Set<List<String>> REPORTED = ConcurrentHashMap.newKeySet();

  /**
   * Reports what it costs to continue without the request, once for each server.
   *
   * @param cost follows "Millrace continues without it, so"
   */
  public void doWithout(String cost) {
    if (REPORTED.add(List.of(server, request, cost))) {
      CodedLog.info(
          log,
          "MR-OPTIONAL-REFUSED",
          "MR-OPTIONAL-REFUSED: {}. Millrace continues without it, so {}",
          this,
          cost);
    }
  }

  /** Returns the error that stops the pipeline. {@code advice} is a sentence. */
  public MillraceException stop(String code, String advice, Throwable cause) {
    return Failure.fatal(code, "%s, which Millrace requires. %s".formatted(this, advice), cause);
  }

  @Override
  public String toString() {
    return "%s refuses %s (%s)".formatted(server, request, answer);
  }
}
