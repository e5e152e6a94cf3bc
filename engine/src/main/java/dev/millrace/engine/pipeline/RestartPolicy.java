package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.internal.scope.RestoredSource;
import dev.millrace.codes.Codes;
import dev.millrace.codes.Reaction;
import dev.millrace.engine.pipeline.DeliverStage.Reached;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.model.Failure;
import dev.millrace.model.Position;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.CopyPlan.HistoryLost;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides after each {@link Failure} whether the pipeline starts again, when, and from which
 * position. Not thread-safe. The simulator overrides methods, to show that it finds wrong rules.
 *
 * <p>A process <em>takes the term</em> by storing a higher number. The writes of the previous
 * process then fail with {@code Fenced}. A <em>history loss</em> means that the pipeline cannot
 * resume without missing changes, usually because the oplog no longer has its position.
 */
public class RestartPolicy {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  /**
   * The longest pause after a denied access. It is longer than the usual one, because some servers
   * lock a user after many wrong passwords.
   */
  private static final Duration LONGEST_PAUSE_WITHOUT_ACCESS = Duration.ofSeconds(30);

  private static final int MAX_HISTORY_LOSSES = 3;
  private static final int MAX_TAKEOVERS = 3;

  /** This instance's current leadership. */
  private final Lead lead;

  private Duration pause = FIRST_PAUSE;
  private Beginning beginning = Beginning.STORED;

  /** The number of consecutive history losses between which the position has not advanced. */
  private int historyLosses;

  /** Whether the pipeline has ever started, which shows that its logins and privileges worked. */
  private boolean hadAccess;

  /** How often another process took the term since the last delivery. */
  private int takeovers;

  /**
   * The position of the last successful start, or the value of {@code reached} at the last history
   * loss, whichever happened later; null before the first start. If {@code reached} is beyond it at
   * the next loss, the pipeline has advanced in between.
   */
  private @Nullable Position baseline;

  /** The target has everything up to here; null before the first successful start. */
  private @Nullable Position reached;

  /** What to do after a failure. */
  public sealed interface Next {
    /** Start again, in the same term. */
    record After(Duration pause) implements Next {}

    /** Start again in a new term, because another process took the term from the elected leader. */
    record TakeBack(Duration pause) implements Next {}

    /** Stay stopped until an operator acts. */
    record Stop(Failure failure) implements Next {}
  }

  public RestartPolicy(Lead lead) {
    this.lead = lead;
  }

  /** Whether the next start resumes from the stored position, or begins at the present. */
  public Beginning beginning() {
    return beginning;
  }

  /** Records a successful start, whose position is saved. */
  public void begun(Position at) {
    beginning = Beginning.STORED;
    baseline = at;
    hadAccess = true;
  }

  /** Records that the pipeline ran before, possibly in another process, and so had access. */
  public void ranBefore() {
    hadAccess = true;
  }

  /**
   * Decides what to do after this failure.
   *
   * @param copy the pipeline's snapshot settings
   * @param progress how far the failed run got; null if it could not start
   * @param retriesDeniedAccess whether a lack of access is retried even at the first start
   */
  public Next next(
      Failure failure, CopyPlan copy, @Nullable Reached progress, boolean retriesDeniedAccess) {
    reached = progress == null ? reached : progress.position();
    takeovers = progress != null && progress.delivered() ? 0 : takeovers;
    return switch (failure) {
      case Failure.Transient temporary -> {
        pause =
            progress != null && progress.delivered() ? FIRST_PAUSE : longer(pause, LONGEST_PAUSE);
        yield new Next.After(pause);
      }
      case Failure.Again restartRequest -> {
        pause = FIRST_PAUSE;
        yield new Next.After(Duration.ZERO);
      }
      case Failure.PositionLost lost ->
          copy.isOn() && copy.historyLost() != HistoryLost.FAIL
              ? snapshotAgain(lost)
              : new Next.Stop(lost);
      // Another process has taken the term. This instance "prevails" if the cluster confirms that
      // it is still the leader.
      case Failure.Fenced fenced -> lead.prevails() ? takeBack(fenced) : new Next.Stop(fenced);
      case Failure.Outdated outdated -> new Next.Stop(outdated);
      case Failure.Fatal fatal when (hadAccess || retriesDeniedAccess) && isAboutAccess(fatal) -> {
        // Retry, because a change of passwords or privileges may be in progress.
        pause =
            progress != null && progress.delivered()
                ? FIRST_PAUSE
                : longer(pause, LONGEST_PAUSE_WITHOUT_ACCESS);
        yield new Next.After(pause);
      }
      case Failure.Fatal fatal -> new Next.Stop(fatal);
    };
  }

  /**
   * Takes the term back from another process, a limited number of times. A slow former leader can
   * take the term once. If that happens repeatedly, the other process does not take part in this
   * cluster's leader election and will not give up, so this pipeline stops.
   */
  private Next takeBack(Failure.Fenced fenced) {
    takeovers++;
    return takeovers <= MAX_TAKEOVERS
        ? new Next.TakeBack(FIRST_PAUSE)
        : new Next.Stop(
            new Failure.Fenced(
                "MR-CONTESTED",
                "this instance is the leader, but a Millrace process outside its cluster takes over the pipeline again and again. Last error: "
                    + fenced.message(),
                fenced.by()));
  }

  /**
   * Restarts at the present with new snapshots, or stops if history was lost too often in a row.
   */
  private Next snapshotAgain(Failure.PositionLost lost) {
    Position from = baseline;
    Position to = reached;
    boolean advanced = from != null && to != null && to.compareTo(from) > 0;
    historyLosses = advanced ? 1 : historyLosses + 1;
    baseline = to;
    beginning =
        lost.code().equals(RestoredSource.CODE)
            ? Beginning.AFTER_RESTORE
            : Beginning.AFTER_LOST_HISTORY;
    return historyLosses >= MAX_HISTORY_LOSSES
        ? new Next.Stop(
            new Failure.PositionLost(
                "MR-HISTORY-LOST-AGAIN",
                "changes were lost %d times, and Millrace could not deliver any change in between: the oplog is too small for this target. Last error: %s"
                    .formatted(historyLosses, lost.message())))
        : new Next.After(FIRST_PAUSE);
  }

  /**
   * Whether this is an error such as a rejected login or a missing privilege. The catalog of error
   * codes marks such errors with {@code STOPS_AT_FIRST_START}.
   */
  private static boolean isAboutAccess(Failure failure) {
    return Codes.all()
        .find(failure.code())
        .filter(code -> code.reaction() == Reaction.STOPS_AT_FIRST_START)
        .isPresent();
  }

  private static Duration longer(Duration pause, Duration longest) {
    Duration doubled = pause.multipliedBy(2);
    return doubled.compareTo(longest) < 0 ? doubled : longest;
  }
}
