package dev.millrace.sim;

import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.pipeline.Attempts;
import dev.millrace.engine.pipeline.EarlierStarts;
import dev.millrace.engine.pipeline.SimulatedPipeline;
import dev.millrace.engine.pipeline.SimulatedPipeline.Step;
import dev.millrace.engine.pipeline.SimulatedPipeline.Steps;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.StartFrom;
import dev.millrace.targets.SinkOpener;
import dev.millrace.targets.TargetTraits;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The pipeline of one instance: an actor that supervises, and one for each stage of an attempt. */
final class Running {
  private static final long FOREVER = Long.MAX_VALUE;
  private static final long REST_NANOS = 200_000_000L;
  private static final long STOP_NANOS = 4_000_000_000L;

  final Instance instance;
  private final World world;
  private final PipelinePlan plan;
  private final EarlierStarts earlierStarts = new EarlierStarts();

  /** Of the leadership that it is in, or was in last; null before the first. */
  private @Nullable SimulatedPipeline pipeline;

  /** Moves whenever a stage did something, so that those at rest look again. */
  private long activity;

  private boolean open;

  /** Whether it ever ran, in any leadership. */
  private boolean ran;

  private boolean finished;

  /** Why it stopped. */
  @Nullable Failure ended;

  /** What became of the last request. */
  @Nullable CompletableFuture<Void> answer;

  Running(World world, Instance instance) {
    this.world = world;
    this.instance = instance;
    this.plan =
        new PipelinePlan(
                "simulated",
                world.sourceOf(instance),
                SinkOpener.of(
                    TargetTraits.USUAL.withIf(
                        world.has(Variation.KEEPS_DROPPED), TargetTraits.Flag.KEEPS_DROPPED),
                    context ->
                        world.kind == SinkKind.BUFFERED_TABLE_WITH_STATE
                            ? new SimSink.Buffering(world, instance, context)
                            : new SimSink(world, instance, context)),
                () -> world.store.open(instance),
                new StartFrom.Now(),
                world.operations,
                40,
                world.transactionBytes,
                Duration.ofMillis(20),
                Duration.ofSeconds(4),
                new CopyPlan(
                    CopyPlan.Snapshot.INITIAL,
                    world.readers,
                    (long) world.prefetchedChunks << 22,
                    true,
                    Duration.ofSeconds(1),
                    CopyPlan.HistoryLost.RESNAPSHOT,
                    world.overwrite))
            .gathering(world.gather);
  }

  void start() {
    world.baton.spawn("main", instance.life, this::supervise);
  }

  /** Whether it stopped, and does not try again while this instance leads. */
  boolean isFinished() {
    return finished;
  }

  /** What an operator asks; nothing where it does not run just now. */
  void request(CopyRequest request) {
    SimulatedPipeline asked = pipeline;
    if (open && asked != null) {
      world.trace.say(() -> "  OPERATOR asks " + instance + " " + request);
      answer = asked.request(request);
      if (request instanceof CopyRequest.Again) {
        instance.startFrom(null);
      }
      activity++;
    }
  }

  CopyView copyView() {
    SimulatedPipeline asked = pipeline;
    return asked == null ? CopyView.NONE : asked.view();
  }

  String view() {
    return copyView().toString();
  }

  /** As the engine's supervisor: one leadership after another. */
  private void supervise() {
    while (true) {
      Lead lead = world.elections.await(instance);
      try (SimulatedPipeline leading =
          new SimulatedPipeline(
              plan,
              instance.toString(),
              lead,
              earlierStarts,
              world.mutant.inTheEngine(),
              world.baton::nanos)) {
        pipeline = leading;
        lead(leading, lead);
      }
      world.baton.await("stopped", () -> !lead.held(), FOREVER);
      finished = false;
    }
  }

  /** One leadership, from its first attempt to its end. */
  private void lead(SimulatedPipeline leading, Lead lead) {
    while (lead.held()) {
      boolean isStored = world.store.checkpoint().isPresent();
      int refusals = world.store.refusals();
      Failure failure = attempt(leading, lead);
      world.trace.say(() -> world.who() + " attempt ends: " + failure);
      if (!lead.held()) {
        return;
      }
      switch (leading.failed(failure)) {
        case Attempts.Next.Retry retry ->
            world.baton.await("pause", () -> !lead.held(), retry.pause().toNanos());
        case Attempts.Next.Stop stop -> {
          if (lead.held()) {
            // A store that refuses does not say whether this is the first start.
            boolean knows = ran || (isStored && world.store.refusals() == refusals);
            stopped(stop.failure(), !knows);
          }
          return;
        }
      }
    }
  }

  private void stopped(Failure failure, boolean isFirstStart) {
    finished = true;
    ended = failure;
    // One that was replaced may have begun its term later than its successor did.
    boolean overtaken =
        failure instanceof Failure.Fenced
            && !world.elections.areHeld()
            && world.instances().size() > 1;
    // After three losses in a row it gives up, and a person starts it again.
    boolean gaveUp = failure instanceof Failure.PositionLost;
    boolean neverHadAccess = failure instanceof Failure.Fatal && isFirstStart;
    if (world.elections.isLeader(instance) && !overtaken && !gaveUp && !neverHadAccess) {
      throw new Violation(instance + " stopped: " + failure);
    }
  }

  /** From opening to the first failure of any stage; returns that. */
  private Failure attempt(SimulatedPipeline leading, Lead lead) {
    Map<String, Steps> stages;
    try {
      stages = leading.open();
    } catch (MillraceException e) {
      return e.failure();
    }
    Attempt attempt = new Attempt();
    stages.forEach(
        (role, steps) -> world.baton.spawn(role, instance.life, () -> run(role, steps, attempt)));
    open = true;
    ran = true;
    world.baton.await("running", () -> attempt.failure != null || !lead.held(), FOREVER);
    open = false;
    // Who leads no more leaves what was read to another.
    long stopNanos = lead.held() ? STOP_NANOS : 0;
    leading.stopReading();
    activity++;
    world.baton.await("stopping", () -> attempt.delivered, stopNanos / 4 * 3);
    leading.drain(false);
    activity++;
    world.baton.await("saving", () -> attempt.saved, stopNanos / 4);
    leading.closeParts();
    Failure failure = attempt.failure;
    return failure != null
        ? failure
        : new Failure.Fenced("MR-FENCED", "this instance leads no more", Term.NONE);
  }

  /** One attempt's end, as far as it has come. */
  private static final class Attempt {
    @Nullable Failure failure;
    boolean delivered;
    boolean saved;
  }

  private void run(String role, Steps steps, Attempt attempt) {
    try {
      while (true) {
        world.baton.pause("step");
        Step step = steps.step();
        if (step == Step.DONE) {
          return;
        }
        if (step == Step.WORKED) {
          activity++;
        } else {
          long seen = activity;
          world.baton.await("rest", () -> activity != seen, REST_NANOS);
        }
      }
    } catch (MillraceException e) {
      world.trace.say(() -> world.who() + " fails: " + e.getMessage());
      if (attempt.failure == null) {
        attempt.failure = e.failure();
      }
    } finally {
      attempt.delivered |= role.equals("deliver");
      attempt.saved |= role.equals("save");
    }
  }
}
