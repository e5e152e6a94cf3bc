package dev.millrace.cli.run;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.cli.common.Version;
import dev.millrace.cli.verify.BackgroundVerifications;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.HttpConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.ha.Leadership;
import dev.millrace.http.ControlOptions;
import dev.millrace.http.ControlServer;
import dev.millrace.http.GeneratedToken;
import dev.millrace.http.Instance;
import dev.millrace.http.Listener;
import dev.millrace.http.PipelineHandle;
import dev.millrace.internal.log.CodedLog;
import dev.millrace.internal.log.Warning;
import dev.millrace.internal.memory.MemoryBudget;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Reason;
import dev.millrace.source.CopyPlan;
import dev.millrace.wiring.Wiring;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running instance: its pipelines, its part in leader election, and its HTTP server. */
public final class RunningProgram implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RunningProgram.class);

  /** A job that ends sooner, and that nobody asks, never loads the HTTP server. */
  private static final Duration HTTP_AFTER = Duration.ofSeconds(5);

  private final Listener listener;
  private final Leadership leadership;
  private final Pipelines pipelines;
  private final Optional<Relief> relief;
  private final HealthProbes probes;
  private final Optional<GeneratedToken> token;
  private final CompletableFuture<ControlServer> server;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private final AtomicBoolean closing = new AtomicBoolean();

  private RunningProgram(
      Listener listener,
      Leadership leadership,
      Pipelines pipelines,
      Optional<Relief> relief,
      HealthProbes probes,
      Optional<GeneratedToken> token,
      CompletableFuture<ControlServer> server) {
    this.listener = listener;
    this.leadership = leadership;
    this.pipelines = pipelines;
    this.relief = relief;
    this.probes = probes;
    this.token = token;
    this.server = server;
  }

  /**
   * Starts an instance whose configuration never changes.
   *
   * @throws MillraceException if the port cannot be bound; nothing runs then
   */
  public static RunningProgram start(MillraceConfig config) {
    return start(config, () -> new ConfigResult.Valid(config));
  }

  /**
   * As {@link #start(MillraceConfig)}, for a command that waits for its pipelines. They cannot be
   * stopped on request.
   */
  public static RunningProgram startJob(MillraceConfig config) {
    return start(config, () -> new ConfigResult.Valid(config), false);
  }

  /**
   * Starts an instance. The HTTP server loads in the background when the first client connects, so
   * that it does not delay the first change.
   *
   * @param configReader reads the current configuration, for a reload
   * @throws MillraceException if the port cannot be bound; nothing runs then
   */
  public static RunningProgram start(MillraceConfig config, Supplier<ConfigResult> configReader) {
    return start(config, configReader, true);
  }

  private static RunningProgram start(
      MillraceConfig config, Supplier<ConfigResult> configReader, boolean acceptsStops) {
    Listener listener = Listener.bind(config.http());
    Wiring wiring = new Wiring(config);
    AtomicReference<List<PipelineConfig>> applied = new AtomicReference<>(config.pipelines());
    Supplier<List<PipelineConfig>> inUse = () -> Objects.requireNonNull(applied.get());
    Leadership leadership = leadership(wiring, listener, inUse);
    AppliedConfiguration configuration = new AppliedConfiguration(config, configReader);
    Instance instance =
        new Instance(
            UUID.randomUUID().toString(),
            Version.number(),
            Instant.now(),
            listener.address(),
            leadership::cluster,
            configuration);
    LOG.info(
        "Millrace {}: {}; web page at {}",
        instance.version(),
        config.pipelines().size() == 1 ? "one pipeline" : config.pipelines().size() + " pipelines",
        listener.url());
    config.notes().forEach(LOG::info);
    config.warnings().forEach(it -> Warning.from(it).log(RunningProgram.class));
    Owner owner = new Owner(instance.id(), instance.address());
    CompletableFuture<ControlServer> server = new CompletableFuture<>();
    HeapSize.warnIfTooSmall(config.pipelines());
    MemoryBudget budget = MemoryBudget.ofHeap();
    HealthProbes probes = new HealthProbes(config, leadership);
    server.thenAccept(probes::serve);
    Pipelines pipelines =
        new Pipelines(
            leadership,
            owner,
            budget,
            acceptsStops,
            probes.failed(),
            (now, stopped) -> {
              applied.set(now);
              probes.use(now, stopped);
            });
    pipelines.startAll(config.pipelines(), wiring);
    // The launcher script passes the folder for the token file and the chart data.
    Optional<Path> state = Optional.ofNullable(System.getProperty("millrace.state")).map(Path::of);
    Optional<GeneratedToken> token = generateToken(config.http(), state, listener);
    ControlOptions control =
        new ControlOptions(
            config.http().currentToken(),
            new Reloader(config, configReader, pipelines, configuration),
            ControlOptions.DEFAULT_TIMEOUT,
            ControlOptions.DEFAULT_COUNT_TIMEOUT,
            new BackgroundVerifications(config, pipelines::limiter, budget, pipelines::verified),
            // The folder's name has the port, so that instances on one machine do not share files.
            state.map(folder -> folder.resolve("http-" + config.http().port())),
            token);
    Optional<Relief> relief =
        config.cluster().map(any -> Relief.of(leadership, pipelines.supervisors()));
    RunningProgram program =
        new RunningProgram(listener, leadership, pipelines, relief, probes, token, server);
    Supplier<ControlServer> http =
        () ->
            ControlServer.start(listener, instance, pipelines.handles(), probes.current(), control);
    Thread.ofPlatform().name("millrace-http-start").daemon().start(() -> program.serve(http));
    return program;
  }

  private void serve(Supplier<ControlServer> http) {
    try {
      listener.awaitClient(HTTP_AFTER, stopped);
      if (stopped.isDone()) {
        server.cancel(false);
      } else {
        server.complete(http.get());
      }
    } catch (RuntimeException e) {
      CodedLog.error(
          LOG, "MR-HTTP", "MR-HTTP: the HTTP server failed to start; the pipelines continue", e);
      server.completeExceptionally(e);
    }
  }

  private static Optional<GeneratedToken> generateToken(
      HttpConfig http, Optional<Path> state, Listener listener) {
    if (http.token().isPresent()) {
      return Optional.empty();
    }
    GeneratedToken token = GeneratedToken.of(state, listener.address());
    // With a fixed port, file() writes the token file now. With port 0 (any free port), it is
    // written only when a client asks for it, because the next start gets another port and would
    // leave the file behind.
    if (http.port() != 0) {
      token
          .file()
          .ifPresentOrElse(
              file -> LOG.info("the token for commands and the web page is in {}", file),
              () ->
                  LOG.info(
                      "the HTTP API is read-only and shows no documents, because no folder can keep a token file: set HTTP_TOKEN, or XDG_STATE_HOME to a writable folder"));
    }
    return Optional.of(token);
  }

  private static Leadership leadership(
      Wiring wiring, Listener listener, Supplier<List<PipelineConfig>> pipelines) {
    try {
      return wiring.leadership(listener.address(), pipelines);
    } catch (MillraceException e) {
      listener.close();
      throw e;
    }
  }

  /** One for each pipeline; a reload changes the list. */
  public List<Supervisor> supervisors() {
    return pipelines.supervisors();
  }

  /** The largest {@code limits.stop_within} of all pipelines. */
  Duration stopWithin() {
    return pipelines.stopWithin();
  }

  /** The address of the web page, for a browser on this machine. */
  public String url() {
    return listener.url();
  }

  /**
   * Waits for {@link #close}, or for the end of all pipelines if they only take a snapshot or write
   * to stdout.
   *
   * @return false if a pipeline failed
   */
  public boolean await() {
    while (!closed.isDone() && !pipelines.isOver()) {
      CompletableFuture.anyOf(closed, pipelines.nextEndOrReload()).join();
    }
    return pipelines.handles().stream()
        .noneMatch(it -> it.state() instanceof PipelineState.Stopped || lacksCollections(it));
  }

  /** Whether a pipeline has ended its only snapshot without a collection that it names. */
  private static boolean lacksCollections(PipelineHandle pipeline) {
    List<CopyView.Collection> all = pipeline.copy().collections();
    return pipeline.config().copy().snapshot() == CopyPlan.Snapshot.ONLY
        && pipeline.copy().listed()
        && (all.isEmpty() || all.stream().anyMatch(it -> it.reason().is(Reason.Kind.ABSENT)));
  }

  /**
   * Stops the pipelines, then gives up leadership. HTTP stops last, so that the shutdown can be
   * observed.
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
    stopped.complete(null);
    // Wait for a server that is still starting: its acceptor would spin on a closed port.
    ControlServer up = server.exceptionally(e -> null).join();
    probes.close();
    if (up != null) {
      up.close();
    }
    token.ifPresent(GeneratedToken::close);
    listener.close();
    LOG.info("stopped");
    closed.complete(null);
  }
}
