package dev.millrace.cli.run;

import dev.millrace.config.ClusterConfig;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.PipelineState;
import dev.millrace.http.Reload;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.ScanLimit;
import dev.millrace.wiring.HandoverCheck;
import dev.millrace.wiring.RefusedLogins;
import dev.millrace.wiring.Wiring;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a changed configuration. It restarts the pipelines whose settings changed; the others
 * continue. A new {@code scan_limit} (how fast snapshots and comparisons may read) needs no
 * restart.
 */
final class Reloader implements Reload {
  private static final Logger LOG = LoggerFactory.getLogger(Reloader.class);

  private final Supplier<ConfigResult> configReader;
  private final PipelineControl control;
  private final MillraceConfig initial;
  private final AppliedConfiguration configuration;

  /** The settings that each pipeline runs with. Only the reload thread uses this. */
  private final Map<String, Applied> applied = new HashMap<>();

  /** Runs one reload at a time. Each may take as long as a pipeline needs to stop. */
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("millrace-reload").factory());

  /**
   * The settings with which a pipeline was started.
   *
   * @param own the collections that Millrace itself writes to, and therefore does not replicate
   */
  private record Applied(PipelineConfig config, Set<Namespace> own) {}

  /** Stops and starts pipelines. Called by one thread. */
  interface PipelineControl {
    /**
     * Stops these pipelines, and waits until they have stopped or time out. Until {@link #changed}
     * is called, the process stays up even if no pipeline is left.
     *
     * @return the pipelines that have stopped
     */
    Set<String> stop(Collection<String> names);

    /**
     * Starts a new or stopped pipeline.
     *
     * @return completes with its state after the start
     */
    CompletableFuture<PipelineState> start(PipelineConfig config, Wiring wiring);

    /** Applies the scan limit of these settings to the running pipeline. */
    void limit(PipelineConfig config);

    /** The settings that a pipeline runs with. Its logins may be newer than the last reload. */
    Optional<PipelineConfig> inUse(String name);

    /** Removes a stopped pipeline. */
    void remove(String name);

    /** Signals that all stops and starts of this reload are done. */
    void changed();

    /** Whether a command has added collections to the running pipeline, or removed some. */
    boolean isEdited(String name);

    CompletableFuture<Void> request(String name, CopyRequest request);
  }

  /**
   * @param initial the configuration that the process started with
   * @param configReader reads the current configuration
   */
  Reloader(
      MillraceConfig initial,
      Supplier<ConfigResult> configReader,
      PipelineControl control,
      AppliedConfiguration configuration) {
    this.configuration = configuration;
    this.initial = initial;
    this.configReader = configReader;
    this.control = control;
    for (PipelineConfig pipeline : initial.pipelines()) {
      applied.put(pipeline.name(), new Applied(pipeline, initial.own()));
    }
  }

  @Override
  public CompletableFuture<String> reload(Optional<String> only) {
    MillraceConfig next = read();
    if (only.isEmpty()) {
      refuseWhatNeedsARestart(next);
    }
    return onReloadThread(() -> apply(next, name -> only.isEmpty() || only.get().equals(name)));
  }

  private void refuseWhatNeedsARestart(MillraceConfig next) {
    List<String> needs = new ArrayList<>();
    if (!initial
        .cluster()
        .map(ClusterConfig::fixedAtStart)
        .equals(next.cluster().map(ClusterConfig::fixedAtStart))) {
      needs.add("cluster");
    }
    if (!initial.http().fixedAtStart().equals(next.http().fixedAtStart())) {
      needs.add("http");
    }
    if (!initial.log().equals(next.log())) {
      needs.add("log");
    }
    if (!needs.isEmpty()) {
      throw Failure.fatal(
          "MR-RELOAD-RESTART",
          "nothing was changed, because these changes require a restart of Millrace: "
              + String.join(", ", needs));
    }
  }

  @Override
  public CompletableFuture<String> restart(String name) {
    MillraceConfig next = read();
    PipelineConfig config =
        next.pipelines().stream()
            .filter(pipeline -> pipeline.name().equals(name))
            .findFirst()
            .orElseThrow(() ->
                Failure.fatal(
                    "MR-PIPELINE",
                    "the configuration has no pipeline %s any more; `millrace reload` removes it"
                        .formatted(name)));
    return onReloadThread(() -> {
      Map<String, CompletableFuture<PipelineState>> started =
          replace(next, List.of(config), Set.of());
      CompletableFuture<PipelineState> state = started.get(name);
      if (state == null) {
        throw stillStopping(name);
      }
      configuration.applied(next, name::equals);
      return state.thenApply(now -> {
        if (now instanceof PipelineState.Stopped stopped) {
          throw new MillraceException(stopped.failure(), null);
        }
        if (now instanceof PipelineState.Retrying retrying
            && RefusedLogins.isRefusalOfFileLogin(retrying.failure().code(), config)) {
          throw new MillraceException(retrying.failure(), null);
        }
        return "pipeline " + name + " was restarted" + stateSuffix(now);
      });
    });
  }

  private static MillraceException stillStopping(String name) {
    return Failure.transientFailure(
        "MR-NOT-RUNNING",
        "pipeline %s is still stopping: run the command again in a few seconds".formatted(name),
        null);
  }

  private CompletableFuture<String> onReloadThread(Supplier<CompletableFuture<String>> work) {
    return CompletableFuture.supplyAsync(work, thread).thenCompose(Function.identity());
  }

  private MillraceConfig read() {
    return switch (configReader.get()) {
      case ConfigResult.Valid valid -> {
        valid.config().warnings().forEach(it -> Warning.from(it).log(Reloader.class));
        yield valid.config();
      }
      case ConfigResult.Faulty faulty ->
          throw Failure.fatal(
              "MR-CONFIG",
              "nothing was changed, because the configuration has errors:"
                  + String.join("", faulty.problems().stream().map(p -> "\n  " + p).toList()));
    };
  }

  private CompletableFuture<String> apply(MillraceConfig next, Predicate<String> isSelected) {
    applied.replaceAll(
        (name, last) -> new Applied(control.inUse(name).orElse(last.config()), last.own()));
    List<PipelineConfig> wanted =
        next.pipelines().stream().filter(pipeline -> isSelected.test(pipeline.name())).toList();
    List<PipelineConfig> changed =
        wanted.stream().filter(pipeline -> isChanged(pipeline, next.own())).toList();
    Set<String> known = Set.copyOf(applied.keySet());
    Set<String> removed = known.stream().filter(isSelected).collect(Collectors.toSet());
    wanted.forEach(pipeline -> removed.remove(pipeline.name()));
    requireWriters(next, changed, removed);
    Map<String, CompletableFuture<PipelineState>> started =
        changed.isEmpty() && removed.isEmpty() ? Map.of() : replace(next, changed, removed);
    configuration.applied(next, isSelected);

    List<CompletableFuture<String>> results = new ArrayList<>();
    for (PipelineConfig pipeline : wanted) {
      String name = pipeline.name();
      if (!changed.contains(pipeline)) {
        String what = applyLimit(pipeline) ? " uses the changed scan_limit" : " has no changes";
        results.add(undoCollectionEdits(name).thenApply(v -> name + what));
      } else if (!started.containsKey(name)) {
        results.add(CompletableFuture.failedFuture(stillStopping(name)));
      } else {
        String what = known.contains(name) ? " uses the changed settings" : " was added";
        results.add(
            started
                .get(name)
                .thenCompose(state ->
                    (state instanceof PipelineState.Running
                            ? undoCollectionEdits(name)
                            : CompletableFuture.<Void>completedFuture(null))
                        .thenApply(v -> name + what + stateSuffix(state))));
      }
    }
    removed.stream()
        .sorted()
        .map(name -> CompletableFuture.completedFuture(name + " was removed"))
        .forEach(results::add);
    return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
        .thenApply(v -> {
          String sentence =
              "applied the configuration: "
                  + results.stream().map(CompletableFuture::join).collect(Collectors.joining(", "));
          LOG.info("reload: {}", sentence);
          return sentence;
        });
  }

  private void requireWriters(
      MillraceConfig next, List<PipelineConfig> changed, Set<String> removed) {
    Map<String, PipelineConfig> before = new TreeMap<>();
    applied.forEach((name, it) -> before.put(name, it.config()));
    Map<String, PipelineConfig> after = new TreeMap<>(before);
    after.keySet().removeAll(removed);
    changed.forEach(it -> after.put(it.name(), it));
    new HandoverCheck(new Wiring(next), before, after).requireWriters();
  }

  /** Applies a new scan limit without a restart. Returns whether the limit has changed. */
  private boolean applyLimit(PipelineConfig pipeline) {
    Applied now = applied.get(pipeline.name());
    if (now == null || now.config().equals(pipeline)) {
      return false;
    }
    control.limit(pipeline);
    applied.put(pipeline.name(), new Applied(pipeline, now.own()));
    return true;
  }

  /** Undoes {@code collections add} and {@code remove}, so that the file applies again. */
  private CompletableFuture<Void> undoCollectionEdits(String name) {
    return control.isEdited(name)
        ? control.request(name, new CopyRequest.Reload())
        : CompletableFuture.completedFuture(null);
  }

  private static String stateSuffix(PipelineState state) {
    return state instanceof PipelineState.Running || state.detail().isEmpty()
        ? ""
        : " and is %s (%s)".formatted(state.name(), state.detail());
  }

  /**
   * Whether the pipeline needs a restart: it is new, its settings have changed, or another pipeline
   * now stores its position in a collection that this one replicates.
   */
  private boolean isChanged(PipelineConfig pipeline, Set<Namespace> own) {
    Applied now = applied.get(pipeline.name());
    return now == null
        || !now.config().with(ScanLimit.NONE).equals(pipeline.with(ScanLimit.NONE))
        || own.stream().anyMatch(name -> !now.own().contains(name) && follows(pipeline, name));
  }

  private static boolean follows(PipelineConfig pipeline, Namespace name) {
    return pipeline.source().scope(Set.of()).includes(name);
  }

  /**
   * Stops all affected pipelines before it starts any, because one may take over another's file or
   * table.
   *
   * @return the started pipelines, each with its state after the start
   */
  private Map<String, CompletableFuture<PipelineState>> replace(
      MillraceConfig next, List<PipelineConfig> changed, Set<String> removed) {
    Set<String> stopping = new HashSet<>(removed);
    changed.forEach(pipeline -> stopping.add(pipeline.name()));
    stopping.retainAll(applied.keySet());
    Map<String, CompletableFuture<PipelineState>> started = new LinkedHashMap<>();
    try {
      Set<String> stopped = control.stop(stopping);
      for (String name : removed) {
        control.remove(name);
        applied.remove(name);
      }
      Wiring wiring = new Wiring(next);
      for (PipelineConfig pipeline : changed) {
        String name = pipeline.name();
        if (stopped.contains(name) || !applied.containsKey(name)) {
          started.put(name, control.start(pipeline, wiring));
          applied.put(name, new Applied(pipeline, next.own()));
        }
      }
    } finally {
      control.changed();
    }
    return started;
  }
}
