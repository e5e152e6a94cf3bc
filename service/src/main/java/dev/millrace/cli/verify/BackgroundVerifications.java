package dev.millrace.cli.verify;

import static dev.millrace.api.VerificationInfo.withoutResult;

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
import dev.millrace.verify.Findings;
import dev.millrace.verify.Progress;
import dev.millrace.verify.record.VerifyRecord;
import dev.millrace.wiring.Wiring;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies pipelines of this instance for the web page, each on a thread of its own. */
public final class BackgroundVerifications implements Verifications {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundVerifications.class);
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String RUNNING = "running";
  private static final String INTERRUPTED = "Comparison was interrupted.";

  /**
   * The memory for one comparison: a page each of source and target, a reply of the change stream,
   * and the rows that may differ.
   */
  private static final long MEMORY_BYTES = 64L << 20;

  private final MillraceConfig config;
  private final Function<PipelineConfig, ScanLimiter> limiters;
  private final MemoryBudget budget;
  private final BiConsumer<String, VerifyRecord> results;
  private final Map<String, Status> last = new ConcurrentHashMap<>();

  /** The pipelines that are being compared. */
  private final Set<String> running = ConcurrentHashMap.newKeySet();

  /**
   * @param limiters gives a pipeline's limiter, which its snapshots use too
   * @param results gets the name of a pipeline, and what its comparison has found
   */
  public BackgroundVerifications(
      MillraceConfig config,
      Function<PipelineConfig, ScanLimiter> limiters,
      MemoryBudget budget,
      BiConsumer<String, VerifyRecord> results) {
    this.results = results;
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
    last.put(pipeline.name(), progress("Comparison started."));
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

  private Status run(PipelineConfig pipeline) {
    Progress progress =
        new Progress() {
          @Override
          public void at(Namespace namespace, Part part, long done, long estimated) {
            last.put(
                pipeline.name(),
                progress("Comparing %s: %,d of about %,d".formatted(namespace, done, estimated)));
          }

          @Override
          public void say(String line) {
            // The line can quote an error, so the summary keeps the last counts.
            last.put(
                pipeline.name(),
                new Status(withoutResult(RUNNING, line), status(pipeline).counts()));
          }
        };
    try {
      MemoryBudget.Reservation memory = budget.reserve(MEMORY_BYTES);
      try (memory;
          Comparison comparison =
              Comparison.open(
                  new Wiring(config), pipeline, PATIENCE, limiters.apply(pipeline), progress)) {
        Instant began = Instant.now();
        Findings found = comparison.verification().run();
        VerifyRecord kept =
            VerifyRecord.of(found, comparison.verification().unexpected(found), began);
        results.accept(pipeline.name(), kept);
        VerificationResult result =
            new VerificationResult(found, pipeline.source().noun(), Instant.now());
        LOG.info("pipeline {}: {}", pipeline.name(), result.logLine());
        return result.status().inVerdict(!kept.differingRows().isEmpty());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Status(withoutResult("failed", INTERRUPTED), INTERRUPTED);
    } catch (MillraceException e) {
      OutOfMemory.reportIfCauseOf(e);
      return failed(e.failure().code(), e.failure().message());
    } catch (RuntimeException | Error e) {
      OutOfMemory.reportIfCauseOf(e);
      return failed("MR-INTERNAL", e.toString());
    }
  }

  private static Status progress(String counts) {
    return new Status(withoutResult(RUNNING, counts), counts);
  }

  private static Status failed(String code, String message) {
    return new Status(
        withoutResult("failed", "Comparison failed: " + message),
        "Comparison failed with %s. The message requires the token.".formatted(code));
  }

  @Override
  public Status status(PipelineConfig pipeline) {
    return last.getOrDefault(pipeline.name(), Status.NONE);
  }
}
