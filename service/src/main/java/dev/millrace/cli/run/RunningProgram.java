package dev.millrace.cli.run;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.cli.common.Version;
import dev.millrace.cli.verify.BackgroundVerifications;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.Relief;
import dev.millrace.engine.Supervisor;
import dev.millrace.ha.Leadership;
import dev.millrace.http.ControlOptions;
import dev.millrace.http.ControlServer;
import dev.millrace.http.Instance;
import dev.millrace.http.Listener;
import dev.millrace.model.MillraceException;
import dev.millrace.wiring.Wiring;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All of one process: its pipelines and its HTTP, running. */
public final class RunningProgram implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RunningProgram.class);

  private final Listener listener;
  private final Leadership leadership;
  private final Pipelines pipelines;
  private final Optional<Relief> relief;
  private final CompletableFuture<ControlServer> server;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final AtomicBoolean closing = new AtomicBoolean();

  private RunningProgram(
      Listener listener,
      Leadership leadership,
      Pipelines pipelines,
      Optional<Relief> relief,
      CompletableFuture<ControlServer> server) {
    this.listener = listener;
    this.leadership = leadership;
    this.pipelines = pipelines;
    this.relief = relief;
    this.server = server;
  }

  /**
   * Starts all of it, with a configuration that is never another.
   *
   * @throws MillraceException when the port cannot be taken; nothing runs then
   */
  public static RunningProgram start(MillraceConfig config) {
    return start(config, () -> new ConfigResult.Valid(config));
  }

  /**
   * Starts all of it. The HTTP server proper comes up beside the pipelines: loading it takes longer
   * than delivering the first change should.
   *
   * @param again reads the configuration anew, for a reload
   * @throws MillraceException when the port cannot be taken; nothing runs then
   */
  public static RunningProgram start(MillraceConfig config, Supplier<ConfigResult> again) {
    Listener listener = Listener.bind(config.http());
    Wiring wiring = new Wiring(config);
    Leadership leadership = leadership(wiring, listener);
    Instance instance =
        new Instance(
            UUID.randomUUID().toString(),
            Version.number(),
            Instant.now(),
            listener.address(),
            leadership::cluster);
    LOG.info(
        "Millrace {}: {}; web page at {}",
        instance.version(),
        config.pipelines().size() == 1 ? "one pipeline" : config.pipelines().size() + " pipelines",
        listener.url());
    config.notes().forEach(LOG::info);
    Owner owner = new Owner(instance.id(), instance.address());
    CompletableFuture<ControlServer> server = new CompletableFuture<>();
    Pipelines pipelines =
        new Pipelines(
            leadership,
            owner,
            now -> server.thenAccept(it -> it.probe(new Wiring(config.with(now)).probes())));
    for (PipelineConfig pipeline : config.pipelines()) {
      pipelines.start(pipeline, wiring);
    }
    ControlOptions control =
        new ControlOptions(
            config.http().token(),
            new Reloader(config, again, pipelines),
            ControlOptions.PATIENCE,
            new BackgroundVerifications(config),
            // The launcher says where; several instances can share a machine.
            Optional.ofNullable(System.getProperty("millrace.state"))
                .map(folder -> Path.of(folder, "http-" + config.http().port())));
    Thread.ofPlatform()
        .name("millrace-http-start")
        .daemon()
        .start(() -> {
          try {
            server.complete(
                ControlServer.start(
                    listener, instance, pipelines.watched(), wiring.probes(), control));
          } catch (RuntimeException e) {
            LOG.error("MR-HTTP: the HTTP server failed to start; the pipelines continue", e);
            server.completeExceptionally(e);
          }
        });
    Optional<Relief> relief =
        config.cluster().map(any -> Relief.of(leadership, pipelines.supervisors()));
    return new RunningProgram(listener, leadership, pipelines, relief, server);
  }

  private static Leadership leadership(Wiring wiring, Listener listener) {
    try {
      return wiring.leadership(listener.address());
    } catch (MillraceException e) {
      listener.close();
      throw e;
    }
  }

  /** One for each pipeline; a reload changes the list. */
  public List<Supervisor> supervisors() {
    return pipelines.supervisors();
  }

  /** For a browser on this machine. */
  public String url() {
    return listener.url();
  }

  /**
   * Waits for the end: for {@link #close}, or where the only reader was stdout's, or a copy was all
   * that was wanted, for the last pipeline's.
   *
   * @return whether it ended as it was told
   */
  public boolean await() {
    while (!closed.isDone() && !pipelines.isOver()) {
      CompletableFuture.anyOf(closed, pipelines.next()).join();
    }
    return pipelines.supervisors().stream()
        .noneMatch(supervisor -> supervisor.state() instanceof PipelineState.Stopped);
  }

  /**
   * Stops every pipeline at once, each in two stages; then another instance may lead. HTTP last, so
   * that all can be watched.
   */
  @Override
  public void close() {
    if (!closing.compareAndSet(false, true)) {
      return;
    }
    LOG.info("stopping");
    relief.ifPresent(Relief::close);
    pipelines.close();
    leadership.close();
    // One that is still starting is waited for: if its port closed first, its acceptor never rests.
    ControlServer up = server.exceptionally(e -> null).join();
    if (up != null) {
      up.close();
    }
    listener.close();
    LOG.info("stopped");
    closed.complete(null);
  }
}
