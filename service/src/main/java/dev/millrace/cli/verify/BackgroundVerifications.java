package dev.millrace.cli.verify;

import static dev.millrace.api.VerificationInfo.withoutResult;

import dev.millrace.api.VerificationInfo;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.http.Verifications;
import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.memory.MemoryBudget;
import dev.millrace.internal.memory.OutOfMemory;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.internal.ScanLimiter;
import dev.millrace.verify.Differing;
import dev.millrace.verify.Findings;
import dev.millrace.verify.Progress;
import dev.millrace.wiring.Wiring;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Verifies pipelines of this instance for the web page, each on a thread of its own. */
public final class BackgroundVerifications implements Verifications {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String RUNNING = "running";

  /**
   * The memory for one comparison: a page each of source and target, a reply of the change stream,
   * and the rows that may differ.
   */
  private static final long MEMORY_BYTES = 64L << 20;

  private final MillraceConfig config;
  private final Function<PipelineConfig, ScanLimiter> limiters;
  private final MemoryBudget budget;
  private final Map<String, VerificationInfo> last = new ConcurrentHashMap<>();

  /** The pipelines that are being compared. */
  private final Set<String> running = ConcurrentHashMap.newKeySet();

  /**
   * @param limiters gives a pipeline's limiter, which its snapshots use too
   */
  public BackgroundVerifications(
      MillraceConfig config, Function<PipelineConfig, ScanLimiter> limiters, MemoryBudget budget) {
    this.budget = budget;
    this.limiters = limiters;
    this.config = config;
  }

  @Override
  public void start(PipelineConfig pipeline) {
    Comparison.obstacle(pipeline)
        .ifPresent(why -> {
          throw Failure.fatal("MR-CONFIG", why);
        });
    if (!running.add(pipeline.name())) {
      return;
    }
    last.put(pipeline.name(), withoutResult(RUNNING, "Comparison started."));
    Thread.ofPlatform()
        .daemon()
        .name("millrace-verify-" + pipeline.name())
        .start(
            LogContext.ofPipeline(
                pipeline.name(),
                () -> {
                  last.put(pipeline.name(), run(pipeline));
                  running.remove(pipeline.name());
                }));
  }

  private VerificationInfo run(PipelineConfig pipeline) {
    Progress progress =
        new Progress() {
          @Override
          public void at(Namespace namespace, Part part, long done, long estimated) {
            say("Comparing %s: %,d of about %,d".formatted(namespace, done, estimated));
          }

          @Override
          public void say(String line) {
            last.put(pipeline.name(), withoutResult(RUNNING, line));
          }
        };
    try {
      MemoryBudget.Reservation memory = budget.reserve(MEMORY_BYTES);
      try (memory;
          Comparison comparison =
              Comparison.open(
                  new Wiring(config), pipeline, PATIENCE, limiters.apply(pipeline), progress)) {
        return done(comparison.verification().run(), pipeline.source().noun());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return withoutResult("failed", "Comparison was interrupted.");
    } catch (MillraceException e) {
      OutOfMemory.reportIfCauseOf(e);
      return withoutResult("failed", "Comparison failed: " + e.failure().message());
    } catch (RuntimeException | Error e) {
      OutOfMemory.reportIfCauseOf(e);
      return withoutResult("failed", "Comparison failed: " + e);
    }
  }

  static VerificationInfo done(Findings found, String noun) {
    List<String> results = new ArrayList<>();
    if (!found.differing().isEmpty()) {
      results.add(
          "%,d rows differ. %s"
              .formatted(
                  found.differing().size(),
                  Differing.repair(
                      "`millrace verify --repair`", found.repairable(), found.differing().size())));
    }
    VerifyReport.reservations(found, noun).forEach(it -> results.add(it.toString()));
    return new VerificationInfo(
        "done",
        "Compared %,d documents at %s: %s."
            .formatted(
                found.documents(),
                Instant.now().truncatedTo(ChronoUnit.SECONDS),
                results.isEmpty() ? "no difference" : String.join("; ", results)),
        found.differing().size() + found.deadLetters() + found.undelivered(),
        results.isEmpty());
  }

  @Override
  public VerificationInfo status(PipelineConfig pipeline) {
    return last.getOrDefault(pipeline.name(), withoutResult("none", ""));
  }
}
