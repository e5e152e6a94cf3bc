package dev.millrace.engine.internal.pipeline;

import dev.millrace.codes.Codes;
import dev.millrace.codes.Reaction;
import dev.millrace.engine.CopyPlan;
import dev.millrace.engine.CopyPlan.HistoryLost;
import dev.millrace.engine.internal.pipeline.DeliverStage.Reached;
import dev.millrace.engine.internal.pipeline.PipelineStart.Beginning;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.model.Failure;
import dev.millrace.model.Position;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What to do after each end of a pipeline: the one switch over {@link Failure}. Says how long to
 * wait, how to begin, and when to give up. Belongs to one thread.
 */
public final class RestartPolicy {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  /** Some servers lock a user after many wrong passwords. */
  private static final Duration LONGEST_WITHOUT_ACCESS = Duration.ofSeconds(30);

  private static final int MOST_LOSSES = 3;
  private static final int MOST_CONTESTS = 3;

  private final Lead lead;
  private Duration pause = FIRST_PAUSE;
  private Beginning beginning = Beginning.STORED;
  private int losses;

  /** Whether the pipeline ever had the access that it needs. */
  private boolean hadAccess;

  /** How often the term was taken from it, with nothing delivered in between. */
  private int contests;

  /** Where the last pipeline began that could be opened; null before the first. */
  private @Nullable Position began;

  /** Everything up to here is in the sink; null while none was opened. */
  private @Nullable Position reached;

  /** What comes next. */
  public sealed interface Next {
    /** Start again, in the same term. */
    record After(Duration pause) implements Next {}

    /** Start again, in a new term: this instance leads, whoever took the last one. */
    record TakeBack(Duration pause) implements Next {}

    /** Stay down, visibly, until a person acts. */
    record Stop(Failure failure) implements Next {}
  }

  public RestartPolicy(Lead lead) {
    this.lead = lead;
  }

  public Beginning beginning() {
    return beginning;
  }

  /** A pipeline was opened, and what it begins with is stored. */
  public void begun(Position at) {
    beginning = Beginning.STORED;
    began = at;
    hadAccess = true;
  }

  /** The pipeline ran before, here or in another process: it had the access that it needs. */
  public void ranBefore() {
    hadAccess = true;
  }

  /**
   * A pipeline ended, or could not be opened.
   *
   * @param came how far; null where it could not be opened
   */
  public Next next(Failure failure, CopyPlan copy, @Nullable Reached came) {
    reached = came == null ? reached : came.position();
    contests = came != null && came.delivered() ? 0 : contests;
    return switch (failure) {
      case Failure.Transient passes -> {
        pause = came != null && came.delivered() ? FIRST_PAUSE : longer(pause, LONGEST_PAUSE);
        yield new Next.After(pause);
      }
      case Failure.Again wanted -> {
        pause = FIRST_PAUSE;
        yield new Next.After(Duration.ZERO);
      }
      case Failure.PositionLost lost ->
          copy.isOn() && copy.historyLost() == HistoryLost.RESNAPSHOT
              ? copyAnew(lost)
              : new Next.Stop(lost);
      case Failure.Fenced fenced -> lead.prevails() ? takeBack(fenced) : new Next.Stop(fenced);
      case Failure.Outdated outdated -> new Next.Stop(outdated);
      case Failure.Fatal fatal when hadAccess && isAboutAccess(fatal) -> {
        // Passwords are changed and rights granted while services run.
        pause =
            came != null && came.delivered() ? FIRST_PAUSE : longer(pause, LONGEST_WITHOUT_ACCESS);
        yield new Next.After(pause);
      }
      case Failure.Fatal fatal -> new Next.Stop(fatal);
    };
  }

  /**
   * A predecessor that was slow to begin took the term from its successor, once. Who does it again
   * and again is somebody that no instance here knows of.
   */
  private Next takeBack(Failure.Fenced fenced) {
    contests++;
    return contests <= MOST_CONTESTS
        ? new Next.TakeBack(FIRST_PAUSE)
        : new Next.Stop(
            new Failure.Fenced(
                "MR-CONTESTED",
                "this instance is the leader, but a Millrace process outside its cluster takes over the pipeline again and again. Last error: "
                    + fenced.message(),
                fenced.by()));
  }

  private Next copyAnew(Failure.PositionLost lost) {
    Position from = began;
    Position to = reached;
    boolean cameOn = from != null && to != null && to.compareTo(from) > 0;
    losses = cameOn ? 1 : losses + 1;
    began = to;
    beginning = Beginning.ANEW;
    return losses >= MOST_LOSSES
        ? new Next.Stop(
            new Failure.PositionLost(
                "MR-HISTORY-LOST-AGAIN",
                "changes were lost %d times, and Millrace could not deliver any change in between: the oplog is too small for this target. Last error: %s"
                    .formatted(losses, lost.message())))
        : new Next.After(FIRST_PAUSE);
  }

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
