package dev.millrace.cli.run;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.config.PipelineConfig;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.ha.ClusterView;
import dev.millrace.ha.Leadership;
import dev.millrace.health.FailedProbes;
import dev.millrace.http.PipelineHandle;
import dev.millrace.internal.RequestedStop;
import dev.millrace.internal.memory.MemoryBudget;
import dev.millrace.internal.memory.MemoryShare;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.source.internal.ScanLimiter;
import dev.millrace.verify.record.VerifyRecord;
import dev.millrace.wiring.Wiring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Starts and stops the pipelines of this process individually. A restarted pipeline keeps only its
 * counters. One thread at a time may make changes; any thread may read.
 */
final class Pipelines implements Reloader.PipelineControl {
  private static final long FIRST_WRITE_SECONDS = 2;

  /**
   * The maximum number of waits, each of {@code FIRST_WRITE_SECONDS}, for the first write of a
   * restarted pipeline. The total must stay below the timeout of the HTTP request that asked for
   * the restart.
   */
  private static final int FIRST_WRITE_WAITS = 12;

  private final Leadership leadership;
  private final Owner owner;
  private final MemoryBudget budget;
  private final Map<String, MemoryShare> shares = new HashMap<>();
  private final boolean acceptsStops;
  private final FailedProbes probes;
  private final BiConsumer<List<PipelineConfig>, Set<String>> whenChanged;
  private final List<Supervisor> supervisors = new CopyOnWriteArrayList<>();
  private final List<PipelineHandle> handles = new CopyOnWriteArrayList<>();
  private final Map<String, WiredPipeline> wired = new ConcurrentHashMap<>();
  private final Map<String, ScanLimiter> limiters = new ConcurrentHashMap<>();

  /** Completes, and is replaced, when a reload or a stop on request begins or ends. */
  private CompletableFuture<Void> change = new CompletableFuture<>();

  /** Lets each pipeline decide whether to read its records, which costs no request. */
  private final ScheduledExecutorService recordChecks =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("millrace-records").factory());

  private boolean changing;
  private boolean closed;

  private enum Start {
    /** A stop on request stays in force. */
    AS_BEFORE,
    ON_REQUEST,
    /** On request, with {@code --overwrite}. */
    OVERWRITING
  }

  /**
   * @param whenChanged receives all configurations after pipelines were added, removed or
   *     restarted, or got other logins; and the names of those that are stopped on request
   */
  Pipelines(
      Leadership leadership,
      Owner owner,
      MemoryBudget budget,
      boolean acceptsStops,
      FailedProbes probes,
      BiConsumer<List<PipelineConfig>, Set<String>> whenChanged) {
    this.acceptsStops = acceptsStops;
    this.probes = probes;
    this.leadership = leadership;
    this.owner = owner;
    this.budget = budget;
    this.whenChanged = whenChanged;
  }

  /** A live list, in the order of the pipelines' first start. */
  List<Supervisor> supervisors() {
    return supervisors;
  }

  /** A live list of the pipelines for the HTTP API. */
  List<PipelineHandle> handles() {
    return handles;
  }

  @Override
  public Set<String> stop(Collection<String> names) {
    synchronized (this) {
      changing = true;
      announceChange();
    }
    List<Supervisor> selected =
        supervisors.stream().filter(one -> names.contains(one.name())).toList();
    stopAll(selected);
    return selected.stream()
        .filter(one ->
            one.state() instanceof PipelineState.Ended
                || one.state() instanceof PipelineState.Stopped)
        .map(Supervisor::name)
        .collect(Collectors.toSet());
  }

  /** Stops the pipelines in parallel, because each may use its whole timeout. */
  private void stopAll(List<Supervisor> selected) {
    List<Thread> stops = new ArrayList<>();
    for (Supervisor one : selected) {
      wired(one.name()).ifPresent(it -> stops.addAll(it.stop()));
    }
    for (Thread stop : stops) {
      try {
        stop.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Starts the initial pipelines. The lock keeps listeners from seeing an incomplete list. */
  synchronized void startAll(List<PipelineConfig> all, Wiring wiring) {
    all.forEach(it -> start(it, wiring));
    if (acceptsStops) {
      recordChecks.scheduleWithFixedDelay(
          () -> handles.forEach(it -> it.readRecords(false)), 1, 1, TimeUnit.SECONDS);
    }
  }

  @Override
  public String stopOnRequest(String name) {
    WiredPipeline running =
        wired(name)
            .orElseThrow(() -> Failure.fatal("MR-PIPELINE", "there is no pipeline named " + name));
    RequestedStop stop = running.stopOnRequest();
    return ReloadAnswers.stopped(name, stop, running.supervisor().metrics().historyLeftSeconds());
  }

  @Override
  public boolean isStoppedOnRequest(String name) {
    return find(name).flatMap(Supervisor::stopInForce).isPresent();
  }

  @Override
  public Optional<String> storeStop(String name) {
    try {
      return wired(name).orElseThrow().stopOnRequest().storeError();
    } catch (MillraceException e) {
      return Optional.of(e.failure().code() + ": " + e.failure().message());
    }
  }

  @Override
  public Optional<PipelineState> state(String name) {
    return find(name).map(Supervisor::state);
  }

  @Override
  public CompletableFuture<PipelineState> start(PipelineConfig config, Wiring wiring) {
    return start(config, wiring, Start.AS_BEFORE);
  }

  @Override
  public CompletableFuture<PipelineState> startOnRequest(
      PipelineConfig config, Wiring wiring, boolean overwrites) {
    return start(config, wiring, overwrites ? Start.OVERWRITING : Start.ON_REQUEST);
  }

  private synchronized CompletableFuture<PipelineState> start(
      PipelineConfig config, Wiring wiring, Start start) {
    if (closed) {
      throw Failure.transientFailure("MR-NOT-RUNNING", "Millrace is stopping", null);
    }
    String name = config.name();
    limiter(config).change(config.source().scanLimit());
    releaseMemoryShare(name);
    MemoryShare share = budget.join(HeapSize.demandOf(config));
    shares.put(name, share);
    Optional<Supervisor> before = find(name);
    WiredPipeline pipeline =
        new WiredPipeline(
            config,
            wiring,
            limiter(config),
            share,
            start == Start.OVERWRITING,
            plan ->
                before
                    .map(one -> one.successor(plan))
                    .orElseGet(() -> new Supervisor(plan, leadership, owner)),
            this::publishConfigs,
            probes,
            /* watchesRecords= */ acceptsStops);
    probes.forget(name);
    Optional.ofNullable(wired.put(name, pipeline)).ifPresent(pipeline::continueAfter);
    Supervisor next = pipeline.supervisor();
    if (acceptsStops) {
      next.acceptStops(this::stopChanged);
    }
    if (start != Start.AS_BEFORE) {
      next.resume();
    }
    PipelineHandle handle = pipeline.handle();
    if (before.isPresent()) {
      int at = supervisors.indexOf(before.get());
      supervisors.set(at, next);
      handles.set(at, handle);
    } else {
      supervisors.add(next);
      handles.add(handle);
    }
    long eventsAtStart = next.metrics().events();
    BooleanSupplier isAboutToWrite =
        () ->
            config.copy().isOn()
                && next.metrics().events() == eventsAtStart
                && mayHaveRows(next.copy());
    pipeline.start();
    boolean leads =
        leadership.cluster().map(it -> it.role() == ClusterView.Role.LEADER).orElse(true);
    return leads
        ? next.begun()
            .thenCompose(
                state -> stateAfterFirstWrite(next, state, isAboutToWrite, FIRST_WRITE_WAITS))
        : CompletableFuture.completedFuture(next.state());
  }

  /**
   * Returns a started pipeline's state after a short wait to see whether it fails, because some
   * targets report errors only at the first write. Waits longer while the first rows of a snapshot
   * are being read.
   */
  private static CompletableFuture<PipelineState> stateAfterFirstWrite(
      Supervisor one, PipelineState state, BooleanSupplier isAboutToWrite, int waits) {
    if (waits == 0 || !(state instanceof PipelineState.Running)) {
      return CompletableFuture.completedFuture(state);
    }
    return one.end()
        .copy()
        .completeOnTimeout(state, FIRST_WRITE_SECONDS, TimeUnit.SECONDS)
        .thenCompose(next ->
            stateAfterFirstWrite(
                one, next, isAboutToWrite, isAboutToWrite.getAsBoolean() ? waits - 1 : 0));
  }

  private static boolean mayHaveRows(CopyView snapshot) {
    return !snapshot.listed()
        || snapshot.collections().stream()
            .anyMatch(it ->
                it.status() == CollectionCopy.Status.PENDING && !it.paused() && !it.suspended());
  }

  /** The limiter that a pipeline's snapshots and comparisons share, also across its restarts. */
  ScanLimiter limiter(PipelineConfig config) {
    return limiters.computeIfAbsent(
        config.name(), any -> new ScanLimiter(config.source().scanLimit()));
  }

  /** Lets the verdict of a pipeline know what a comparison has found. */
  void verified(String name, VerifyRecord found) {
    wired(name).ifPresent(it -> it.handle().verified(found));
  }

  @Override
  public void limit(PipelineConfig config) {
    wired(config.name()).ifPresent(it -> it.limit(config));
    limiter(config).change(config.source().scanLimit());
  }

  @Override
  public Optional<String> remove(String name) {
    Optional<String> error = find(name).flatMap(Supervisor::abandonStop);
    forget(name);
    return error;
  }

  private synchronized void forget(String name) {
    wired.remove(name);
    limiters.remove(name);
    probes.forget(name);
    supervisors.removeIf(one -> one.name().equals(name));
    handles.removeIf(one -> one.name().equals(name));
    releaseMemoryShare(name);
  }

  private void releaseMemoryShare(String name) {
    MemoryShare share = shares.remove(name);
    if (share != null) {
      share.close();
    }
  }

  @Override
  public synchronized void changed() {
    changing = false;
    announceChange();
    HeapSize.warnIfTooSmall(configs());
    publishConfigs();
  }

  private synchronized void stopChanged() {
    announceChange();
    publishConfigs();
  }

  private void announceChange() {
    change.complete(null);
    change = new CompletableFuture<>();
  }

  private synchronized void publishConfigs() {
    if (!closed) {
      whenChanged.accept(
          configs(),
          supervisors.stream()
              .map(Supervisor::name)
              .filter(this::isStoppedOnRequest)
              .collect(Collectors.toSet()));
    }
  }

  private List<PipelineConfig> configs() {
    return handles.stream().map(PipelineHandle::config).toList();
  }

  @Override
  public Optional<PipelineConfig> inUse(String name) {
    return wired(name).map(WiredPipeline::inUse);
  }

  private Optional<WiredPipeline> wired(String name) {
    return Optional.ofNullable(wired.get(name));
  }

  /** The largest {@code limits.stop_within} of all pipelines. */
  Duration stopWithin() {
    return handles.stream()
        .map(one -> one.config().limits().stopWithin())
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  @Override
  public CopyState.Edits edits(String name) {
    return find(name).map(Supervisor::copy).orElse(CopyView.NONE).edits();
  }

  @Override
  public CompletableFuture<Void> request(String name, CopyRequest request) {
    return find(name).orElseThrow().request(request);
  }

  private Optional<Supervisor> find(String name) {
    return supervisors.stream().filter(one -> one.name().equals(name)).findFirst();
  }

  /**
   * Completes when {@link #isOver} should be checked again: all pipelines have ended, or a reload
   * changes them.
   */
  synchronized CompletableFuture<?> nextEndOrReload() {
    if (!mayExit()) {
      return change;
    }
    CompletableFuture<?>[] ends =
        supervisors.stream().map(Supervisor::end).toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.anyOf(change, CompletableFuture.allOf(ends));
  }

  /** Whether all pipelines have ended, and the process may exit. */
  synchronized boolean isOver() {
    return mayExit()
        && !supervisors.isEmpty()
        && supervisors.stream().allMatch(one -> one.end().isDone());
  }

  /**
   * Whether each pipeline only takes a snapshot or writes to stdout, and none waits for a start or
   * a reload.
   */
  private boolean mayExit() {
    return !changing
        && configs().stream().allMatch(WiredPipeline::canEnd)
        && supervisors.stream().allMatch(one -> one.stopInForce().isEmpty());
  }

  /** Stops all pipelines and prevents new starts. */
  void close() {
    synchronized (this) {
      closed = true;
    }
    recordChecks.shutdownNow();
    stopAll(supervisors);
  }
}
