package dev.millrace.cli.position;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Begun;
import dev.millrace.checkpoint.CheckpointStore.Holder;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.CheckpointStore.StoredStop;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.InstanceUpdates;
import dev.millrace.cli.common.PipelineOwners;
import dev.millrace.config.CheckpointConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.engine.SettingChanges;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.source.Source;
import dev.millrace.wiring.Wiring;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a command change a pipeline that no reachable instance runs. The command takes a new
 * {@linkplain dev.millrace.model.Term term}. That fences any instance that runs the pipeline
 * unnoticed, because writes with an older term are rejected. But the command gets no term if the
 * pipeline was started after {@link #open}, even if it has stopped again.
 */
public final class StoppedPipeline implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoppedPipeline.class);

  /** The settings that {@code tables upgrade} applies. */
  private static final Pattern OF_COLUMNS =
      Pattern.compile("sink\\.(table|snake_case|flatten|max_columns|layout|collections(\\..+)?)");

  private final Wiring wiring;
  private final PipelineConfig pipeline;
  private final CheckpointStore store;

  /** The state on which the command decides. */
  private final Optional<Stored> seen;

  /** The stop on request, which must outlast the command. */
  private final Optional<StoredStop> stop;

  private boolean hasOwnerAnswered;

  private StoppedPipeline(Wiring wiring, PipelineConfig pipeline, CheckpointStore store) {
    this.wiring = wiring;
    this.pipeline = pipeline;
    this.store = store;
    this.seen = store.read();
    this.stop = seen.flatMap(Stored::stop);
  }

  /**
   * Reads the pipeline's state. Call it before you read anything that the command shows or relies
   * on, so that {@link #change} notices each start since then.
   */
  public static StoppedPipeline open(Wiring wiring, PipelineConfig pipeline) {
    CheckpointStore store = wiring.store(pipeline);
    try {
      return new StoppedPipeline(wiring, pipeline, store);
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /**
   * @throws CommandFailure {@code MR-RUNNING} if the pipeline's owner still runs it
   */
  public void requireStopped() {
    PipelineOwners owners = new PipelineOwners(wiring.http());
    Optional<Owner> owner = seen.flatMap(owners::running);
    hasOwnerAnswered = owner.isPresent();
    if (owner.isPresent() && !owners.isOver(owner.get(), pipeline.name())) {
      throw new CommandFailure(
          ExitCode.RUNNING,
          "MR-RUNNING",
          "pipeline %s is running in the instance at %s: run `millrace stop` first, or stop that instance"
              .formatted(pipeline.name(), owner.get().address()));
    }
  }

  /**
   * Whether the owner has reported to {@link #requireStopped} that it does not run the pipeline.
   */
  public boolean hasOwnerAnswered() {
    return hasOwnerAnswered;
  }

  /** As {@link #change(Term, Consumer)}, with any new term. */
  public void change(Consumer<Begun> work) {
    change(Term.NONE, work);
  }

  /**
   * Takes a new term, as a start of the pipeline does, and does the work in it. Then it releases
   * the term, so that another process can run the pipeline. A stop on request stays.
   *
   * @param exceeded the new term is higher than this one
   * @throws CommandFailure {@code MR-RUNNING} if another process has taken a term since {@link
   *     #open}, or takes one during the work
   */
  public void change(Term exceeded, Consumer<Begun> work) {
    Begun begun = takeTerm(exceeded);
    try {
      work.accept(begun);
    } catch (MillraceException e) {
      // The target also rejects a term if the checkpoint store was lost or restored.
      if (e.failure() instanceof Failure.Fenced && !termOf(store.read()).equals(begun.term())) {
        throw overtaken("this command is incomplete", "while the command was at work");
      }
      throw e;
    }
    if (stop.isEmpty()) {
      store.release(begun.term());
    }
    if (stop.isPresent() || hasOwnerAnswered) {
      InstanceUpdates.recordsChanged(wiring.http());
    }
  }

  /**
   * @throws CommandFailure {@code MR-RUNNING} if the pipeline was started since {@link #open}
   */
  public void requireUnchanged() {
    Optional<Stored> now = store.read();
    // A start lifts the stop before it takes a term.
    if (!termOf(now).equals(termOf(seen)) || !now.flatMap(Stored::stop).equals(stop)) {
      throw changedMeanwhile();
    }
  }

  private Begun takeTerm(Term exceeded) {
    // In Kafka, even a refused attempt to take a term interrupts the running pipeline.
    requireUnchanged();
    Holder holder = stop.isPresent() ? stop.get() : new Owner(UUID.randomUUID().toString(), "");
    Begun begun = beginAfter(termOf(seen), holder);
    while (begun.term().compareTo(exceeded) <= 0) {
      begun = beginAfter(begun.term(), holder);
    }
    return begun;
  }

  private Begun beginAfter(Term last, Holder holder) {
    try {
      return store.beginAfterTerm(last, holder);
    } catch (MillraceException e) {
      throw e.failure() instanceof Failure.Fenced ? changedMeanwhile() : e;
    }
  }

  private static Term termOf(Optional<Stored> stored) {
    return stored.map(Stored::term).orElse(Term.NONE);
  }

  private CommandFailure changedMeanwhile() {
    return overtaken("this command has changed nothing", "after the command had read its state");
  }

  private CommandFailure overtaken(String result, String when) {
    return new CommandFailure(
        ExitCode.RUNNING,
        "MR-RUNNING",
        "%s, because another process started, stopped or changed pipeline %s %s. If the pipeline is running, run `millrace stop`. Then run this command again"
            .formatted(result, pipeline.name(), when));
  }

  /** The pipeline's checkpoint store, which {@link #close} closes. */
  public CheckpointStore store() {
    return store;
  }

  /** Records the configured names and columns, because a command has applied them to the tables. */
  public void recordTargetSettings(Begun begun) {
    Optional<Checkpoint> last = store.read().flatMap(Stored::checkpoint);
    if (last.isEmpty() || withTargetSettings(last.get()).equals(last.get())) {
      return;
    }
    if (pipeline.target().parts().positions().isPresent()
        && !(pipeline.checkpoint() instanceof CheckpointConfig.InSink)) {
      // The new term must not put an older position above the target's.
      last = fenceTarget(new Begun(begun.term(), last));
    }
    last.ifPresent(it -> store.save(withTargetSettings(it).in(begun.term())));
  }

  private Checkpoint withTargetSettings(Checkpoint stored) {
    return SettingChanges.replacing(
        OF_COLUMNS.asMatchPredicate(), stored, pipeline.recordedSettings());
  }

  /**
   * Fences the target and returns the checkpoint that a start would resume from. After a kill, the
   * target's checkpoint may be later than the stored one.
   */
  Optional<Checkpoint> fenceTarget(Begun begun) {
    try (Sink sink = wiring.sink(pipeline)) {
      return sink.fence(begun.term(), begun.checkpoint());
    }
  }

  /**
   * Stores a new resume position, and prints the old and the new one. The new checkpoint omits the
   * value that identifies the target, so that the next start also accepts a recreated target.
   */
  void move(
      Begun begun,
      Optional<Checkpoint> previous,
      Position position,
      Source source,
      Console console) {
    String old = previous.map(c -> PositionText.describe(c.position())).orElse("none");
    store.save(
        Checkpoint.initial(
                position, begun.term(), source.deployment(), scopeToStore(previous, source))
            .with(previous.map(Checkpoint::copy).orElse(CopyState.NONE))
            .withSettings(previous.map(Checkpoint::settings).orElse("")));
    LOG.info("pipeline {}: position set from {} to {}", pipeline.name(), old, position);
    console.out().println("pipeline    " + pipeline.name());
    console.out().println("was         " + old);
    console.out().println("is now      " + PositionText.describe(position));
  }

  /**
   * Keeps the stored scope if filters or private fields have changed. The next start must still see
   * that change, or no snapshot would replace the values that have become private.
   */
  private static String scopeToStore(Optional<Checkpoint> previous, Source source) {
    StoredScope wanted = new StoredScope(source.scope());
    return previous
        .filter(it -> it.copy().active())
        .map(StoredScope::of)
        .filter(it -> it.isKnown() && !it.hasRulesOf(wanted))
        .orElse(wanted)
        .text();
  }

  @Override
  public void close() {
    store.close();
  }
}
