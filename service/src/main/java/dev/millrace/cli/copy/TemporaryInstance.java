package dev.millrace.cli.copy;

import static dev.millrace.targets.TargetTraits.Flag.ENDS_WITH_ITS_READER;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.internal.stop.StoredStops;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.OutOfMemoryExit;
import dev.millrace.cli.common.OwnerSettings;
import dev.millrace.cli.common.SignalHook;
import dev.millrace.cli.common.SilentOwner;
import dev.millrace.cli.common.StopDeadline;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.cli.verify.LocalPipeline;
import dev.millrace.config.HttpConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopyPlan;
import dev.millrace.wiring.Wiring;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.bson.BsonValue;

/**
 * Runs a pipeline in a command's own process, if the command needs a running pipeline and no other
 * Millrace process (instance) runs it. Like {@code millrace copy}, it serves the HTTP API on any
 * free port, so that other commands can see that the pipeline is running.
 */
public final class TemporaryInstance implements LocalPipeline {

  private static final Duration RETRY_FOR = Duration.ofSeconds(30);
  private static final Duration STOP_WITHIN = Duration.ofSeconds(25);

  private final RunningProgram program;
  private final Console console;
  private final SignalHook onSignal;

  private TemporaryInstance(RunningProgram program, Console console) {
    this.program = program;
    this.console = console;
    this.onSignal =
        new SignalHook(() -> {
          StopDeadline deadline = StopDeadline.start(STOP_WITHIN);
          program.close();
          deadline.confirmStopped();
        });
    onSignal.install();
  }

  /**
   * Starts the only pipeline of the configuration, for which the caller has found no running
   * instance, and waits until it has delivered the changes since its last run.
   *
   * @param hasAddresses whether the user gave {@code SOURCE TARGET} instead of a file. The checks
   *     of {@code millrace copy} then run first
   * @throws CommandFailure if the pipeline never ran, last ran with other settings, or may still be
   *     running elsewhere
   */
  public static TemporaryInstance start(
      MillraceConfig config, boolean hasAddresses, Console console) {
    PipelineConfig pipeline = config.pipelines().getFirst();
    // Such a target writes to standard output, as in a shell pipe.
    if (pipeline.target().traits().has(ENDS_WITH_ITS_READER)) {
      throw notStarted("it writes to another program. Start it with `millrace run`", pipeline);
    }
    if (!pipeline.copy().isOn()) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "MR-COPY-OFF",
          "this pipeline cannot read documents again, because it has `snapshot: never`");
    }
    requireStopped(new Wiring(config), pipeline, console);
    OwnerSettings settings = OwnerSettings.of(new Wiring(config), pipeline);
    settings.requireSame();
    if (hasAddresses) {
      settings.requireKnown();
      try {
        new CopyCheck(config, List.of()).run(false);
      } catch (CommandFailure refusal) {
        // The message may suggest options, such as --overwrite, that work only with `millrace
        // copy`. So send the user to that command.
        throw notStarted(
            "of an error that `millrace copy` must resolve first:\n" + refusal.getMessage(),
            pipeline);
      }
    }
    console
        .err()
        .printf(
            "No instance runs pipeline %s, so this command runs it, and also delivers its pending changes.%n",
            pipeline.name());
    OutOfMemoryExit.useExitCode(ExitCode.OUT_OF_MEMORY);
    TemporaryInstance started =
        new TemporaryInstance(
            RunningProgram.startJob(
                config
                    .with(List.of(untilClosed(pipeline)))
                    .alone(new HttpConfig(HttpConfig.LOOPBACK, 0))
                    .withoutWarnings()),
            console);
    try {
      started.await(Supervisor::catchUp);
      return started;
    } catch (RuntimeException e) {
      started.close();
      throw e;
    }
  }

  /**
   * Returns the settings with two changes: the pipeline keeps running after its snapshot, and the
   * audit is off.
   */
  private static PipelineConfig untilClosed(PipelineConfig it) {
    CopyPlan plan = it.copy();
    return new PipelineConfig(
        it.name(),
        it.source(),
        it.checkpoint(),
        it.target(),
        it.limits(),
        new CopyPlan(
            CopyPlan.Snapshot.INITIAL,
            plan.parallelism(),
            plan.prefetchBytes(),
            plan.commitPoints(),
            plan.commitEvery(),
            plan.historyLost()),
        Optional.empty(),
        it.logins());
  }

  private static void requireStopped(Wiring wiring, PipelineConfig pipeline, Console console) {
    try (CheckpointStore store = wiring.store(pipeline)) {
      Stored stored =
          store
              .read()
              .orElseThrow(() -> notStarted("it never ran. Run `millrace copy` first", pipeline));
      stored
          .stop()
          .ifPresent(it -> {
            throw stored.checkpoint().isPresent()
                ? StoredStops.refusal(it)
                : StoredStops.refusalWithoutPosition(it);
          });
      Optional<Checkpoint> last = stored.checkpoint().filter(it -> !it.scope().isEmpty());
      if (last.isPresent()
          && !last.get().scope().equals(wiring.scope(pipeline, last.get().copy().edits()))) {
        throw notStarted(
            "it last ran with other collections or settings. Give the same options or file as then",
            pipeline);
      }
      SilentOwner.of(store, pipeline, console).ifPresent(SilentOwner::requireEnded);
    }
  }

  private static CommandFailure notStarted(String reason, PipelineConfig pipeline) {
    return new CommandFailure(
        ExitCode.UNREACHABLE,
        "MR-NO-INSTANCE",
        "no instance runs pipeline %s, and this command cannot run it, because %s"
            .formatted(pipeline.name(), reason));
  }

  /**
   * Returns the pipeline's current supervisor. Do not keep it, because a restart or a reload
   * creates a new one.
   */
  private Supervisor pipeline() {
    return program.supervisors().getFirst();
  }

  private CopyWatch watch() {
    return new CopyWatch(pipeline(), Optional.of(RETRY_FOR), console.err());
  }

  private void await(Function<Supervisor, CompletableFuture<Void>> request) {
    try (CopyWatch watch = watch()) {
      watch.ask(() -> request.apply(pipeline()));
    }
  }

  /**
   * Waits until the snapshots are complete, and the target has added the columns that it could not
   * add at once. After this command has exited, no process would be left to add them.
   */
  @Override
  public void settle() {
    try (CopyWatch watch = watch()) {
      watch.awaitOwnSnapshots();
      watch.awaitPostponedChanges();
    }
  }

  /** The collections whose snapshots could not complete, each with its reason. */
  public List<String> gaps() {
    return pipeline().copy().collections().stream()
        .flatMap(it -> gapOf(it).map(gap -> it.namespace() + ": " + gap).stream())
        .toList();
  }

  private static Optional<String> gapOf(CopyView.Collection it) {
    return it.status().isPending() || it.suspended()
        ? Optional.of(it.paused() ? "paused; `millrace resume` continues" : it.reason().toString())
        : it.sharedIdsAdvice();
  }

  /** Reads these documents from the source again, and waits until the target has them. */
  @Override
  public void refresh(Namespace collection, List<BsonValue> ids) {
    await(it -> it.request(new CopyRequest.Renew(collection, ids)));
  }

  @Override
  public void close() {
    program.close();
    onSignal.remove();
  }
}
