package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.StoredStop;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.snapshot.SnapshotRules;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.model.Failure;
import dev.millrace.owner.Run;
import dev.millrace.source.CopyPlan;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The starts and restarts of a pipeline during one leadership. It carries from each attempt to the
 * next the term, the {@link RestartPolicy} and the use of {@code --overwrite}. It has no thread and
 * never waits, so the supervisor and the simulator both use it. Not thread-safe.
 */
public final class Attempts {
  private final EarlierStarts earlierStarts;
  private final RestartPolicy policy;
  private LeadershipTerm leadershipTerm;

  /** Knows how far the present attempt has got; null if that has not started. */
  private @Nullable DeliverStage deliverer;

  /** What follows a failed attempt. */
  public sealed interface Next {
    record Retry(Duration pause) implements Next {}

    /** Stay stopped until an operator acts, or the leadership ends. */
    record Stop(Failure failure) implements Next {}
  }

  public Attempts(
      Owner owner,
      Lead lead,
      SupervisorRequests requests,
      StopWriter stops,
      EarlierStarts earlierStarts) {
    this(new LeadershipTerm(owner, lead, requests, stops), new RestartPolicy(lead), earlierStarts);
  }

  Attempts(LeadershipTerm leadershipTerm, RestartPolicy policy, EarlierStarts earlierStarts) {
    this.leadershipTerm = leadershipTerm;
    this.policy = policy;
    this.earlierStarts = earlierStarts;
    if (earlierStarts.hasRun()) {
      policy.ranBefore();
    }
  }

  /** Begins the next attempt, as {@link PipelineParts#open} describes. */
  PipelineParts open(
      PipelinePlan plan, MetricsRecorder metrics, SnapshotRules rules, LongSupplier nanoClock) {
    if (earlierStarts.hasAppliedOverwrite()) {
      leadershipTerm.ignoreOverwrite();
    }
    PipelineParts parts =
        PipelineParts.open(plan, leadershipTerm, metrics, policy.beginning(), rules, nanoClock);
    earlierStarts.recordSuccess();
    policy.begun(parts.opened().start().position());
    deliverer = parts.deliverer();
    return parts;
  }

  /** The stop on request that has kept an attempt from starting, if any. */
  public Optional<StoredStop> storedStop() {
    return leadershipTerm.storedStop();
  }

  /**
   * Ends the present attempt, whose stages have stopped or could not be opened.
   *
   * @param retriesDeniedAccess whether a lack of access is retried even at the first start
   */
  public Next failed(Failure failure, CopyPlan copy, boolean retriesDeniedAccess) {
    DeliverStage.Reached progress = deliverer == null ? null : deliverer.reached();
    deliverer = null;
    if (leadershipTerm.hasRunBefore()) {
      policy.ranBefore();
    }
    return switch (policy.next(failure, copy, progress, retriesDeniedAccess)) {
      case RestartPolicy.Next.Stop(Failure reason) -> new Next.Stop(reason);
      case RestartPolicy.Next.After(Duration pause) -> new Next.Retry(pause);
      case RestartPolicy.Next.TakeBack(Duration pause) -> {
        leadershipTerm = leadershipTerm.next();
        yield new Next.Retry(pause);
      }
    };
  }

  /**
   * Returns the run that all these attempts share. The caller must close it when the pipeline gives
   * up its tables. Until then, other pipelines on this machine do not take them.
   */
  public Run run() {
    return leadershipTerm.run();
  }
}
