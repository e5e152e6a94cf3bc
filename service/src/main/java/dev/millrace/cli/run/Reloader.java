package dev.millrace.cli.run;

import static dev.millrace.cli.run.ReloadAnswers.stateSuffix;
import static dev.millrace.cli.run.ReloadAnswers.stillStopping;

import dev.millrace.config.ClusterConfig;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.config.RefusedLogins;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.PipelineState;
import dev.millrace.http.Reload;
import dev.millrace.internal.RequestedStop;
import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.ScanLimit;
import dev.millrace.wiring.HandoverCheck;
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
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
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

    /** As {@link #start}, but ends a stop on request, which {@link #start} leaves in force. */
    CompletableFuture<PipelineState> startOnRequest(
        PipelineConfig config, Wiring wiring, boolean overwrites);

    /** Does the work of {@link Reload#stop}, and returns its answer. */
    String stopOnRequest(String name);

    boolean isStoppedOnRequest(String name);

    /** Stores the stop that is in force. Returns why that has failed; empty if it has not. */
    Optional<String> storeStop(String name);

    Optional<PipelineState> state(String name);

    /** Applies the scan limit of these settings to the running pipeline. */
    void limit(PipelineConfig config);

    /** The settings that a pipeline runs with. Its logins may be newer than the last reload. */
    Optional<PipelineConfig> inUse(String name);

    /**
     * Removes a stopped pipeline, and ends its stop on request.
     *
     * @return why that end could not be stored; empty if it was
     */
    Optional<String> remove(String name);

    /** Signals that all stops and starts of this reload are done. */
    void changed();

    /** The collections that commands have added to the running pipeline, or removed from it. */
    CopyState.Edits edits(String name);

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
  public CompletableFuture<String> stop(String name) {
    return onReloadThread(() -> {
      String answer = control.stopOnRequest(name);
      LogContext.ofPipeline(name, () -> LOG.info("{}", answer)).run();
      return CompletableFuture.completedFuture(answer);
    });
  }

  @Override
  public CompletableFuture<String> start(String name, boolean overwrites) {
    return onReloadThread(() ->
        switch (control.state(name).orElse(null)) {
          case PipelineState.Waiting any -> throw RequestedStop.notLeaderError();
          case PipelineState.Running any when !overwrites ->
              CompletableFuture.completedFuture(
                  "pipeline %s is running already; nothing has changed".formatted(name));
          case null, default ->
              startAgain(name, overwrites)
                  .thenApply(it -> ReloadAnswers.started(name, it, overwrites));
        });
  }

  @Override
  public CompletableFuture<String> restart(String name) {
    return startAgain(name, false)
        .thenApply(it -> "pipeline " + name + " was restarted" + stateSuffix(it));
  }

  private CompletableFuture<PipelineState> startAgain(String name, boolean overwrites) {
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
          replace(
                  next,
                  List.of(config),
                  Set.of(),
                  (it, wiring) -> control.startOnRequest(it, wiring, overwrites))
              .started();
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
        return now;
      });
    });
  }

  private <T> CompletableFuture<T> onReloadThread(Supplier<CompletableFuture<T>> work) {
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
    Map<String, Applied> before = Map.copyOf(applied);
    Set<String> known = before.keySet();
    Set<String> removed = known.stream().filter(isSelected).collect(Collectors.toSet());
    wanted.forEach(pipeline -> removed.remove(pipeline.name()));
    requireWriters(next, changed, removed);
    Replaced replaced =
        changed.isEmpty() && removed.isEmpty()
            ? new Replaced(Map.of(), List.of())
            : replace(next, changed, removed, control::start);
    Map<String, CompletableFuture<PipelineState>> started = replaced.started();
    configuration.applied(next, isSelected);

    List<CompletableFuture<String>> results = new ArrayList<>();
    for (PipelineConfig pipeline : wanted) {
      String name = pipeline.name();
      if (!changed.contains(pipeline)) {
        String what = applyLimit(pipeline) ? " uses the changed scan_limit" : " has no changes";
        results.add(
            reviewCollectionEdits(before.get(name), pipeline)
                .thenApply(edits -> name + what + edits + stopSuffix(name)));
      } else if (!started.containsKey(name)) {
        results.add(CompletableFuture.failedFuture(stillStopping(name)));
      } else {
        String what = known.contains(name) ? " uses the changed settings" : " was added";
        String unstored = moveStop(before.get(name), pipeline);
        results.add(
            started
                .get(name)
                .thenCompose(state ->
                    (state instanceof PipelineState.Running
                            ? reviewCollectionEdits(before.get(name), pipeline)
                            : CompletableFuture.completedFuture(""))
                        .thenApply(edits ->
                            name
                                + what
                                + edits
                                + stateSuffix(state)
                                + stopSuffix(name)
                                + unstored)));
      }
    }
    replaced.removals().forEach(it -> results.add(CompletableFuture.completedFuture(it)));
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

  /**
   * Undoes {@code collections add} and {@code remove} if the file has a newer selection. A reload
   * for another reason, such as a new password, must not change which collections are delivered.
   * Completes with the words for the answer.
   */
  private CompletableFuture<String> reviewCollectionEdits(
      @Nullable Applied before, PipelineConfig after) {
    CopyState.Edits edits = control.edits(after.name());
    if (edits.added().isEmpty() && edits.removed().isEmpty()) {
      return CompletableFuture.completedFuture("");
    }
    // Without snapshots, those commands are refused, so nothing else could undo their changes.
    boolean keepsEdits =
        before != null
            && selection(before.config()).equals(selection(after))
            && after.copy().isOn();
    return keepsEdits
        ? CompletableFuture.completedFuture(ReloadAnswers.EDITS_KEPT)
        : control
            .request(after.name(), new CopyRequest.Reload())
            .thenApply(v -> ReloadAnswers.discarded(edits));
  }

  private static String selection(PipelineConfig pipeline) {
    return pipeline.source().scope(Set.of()).fingerprint();
  }

  /**
   * Stores a stop again if the new settings may lead to another checkpoint store. Returns the words
   * for the answer.
   */
  private String moveStop(@Nullable Applied before, PipelineConfig after) {
    if (before == null
        || !control.isStoppedOnRequest(after.name())
        || placeOfState(before.config()).equals(placeOfState(after))) {
      return "";
    }
    return control
        .storeStop(after.name())
        .map(" (but the stop could not be stored with these settings: %s)"::formatted)
        .orElse("");
  }

  private static List<Object> placeOfState(PipelineConfig pipeline) {
    return List.of(pipeline.checkpoint(), pipeline.target(), pipeline.source().uri());
  }

  private String stopSuffix(String name) {
    return control.isStoppedOnRequest(name) ? " and stays stopped on request" : "";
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
   * @param started the started pipelines, each with its state after the start
   * @param removals the answer for each removed pipeline
   */
  private record Replaced(
      Map<String, CompletableFuture<PipelineState>> started, List<String> removals) {}

  /**
   * Stops all affected pipelines before it starts any, because one may take over another's file or
   * table.
   */
  private Replaced replace(
      MillraceConfig next,
      List<PipelineConfig> changed,
      Set<String> removed,
      BiFunction<PipelineConfig, Wiring, CompletableFuture<PipelineState>> start) {
    Set<String> stopping = new HashSet<>(removed);
    changed.forEach(pipeline -> stopping.add(pipeline.name()));
    stopping.retainAll(applied.keySet());
    Map<String, CompletableFuture<PipelineState>> started = new LinkedHashMap<>();
    List<String> removals = new ArrayList<>();
    try {
      Set<String> stopped = control.stop(stopping);
      for (String name : new TreeSet<>(removed)) {
        removals.add(ReloadAnswers.removed(name, control.remove(name)));
        applied.remove(name);
      }
      Wiring wiring = new Wiring(next);
      for (PipelineConfig pipeline : changed) {
        String name = pipeline.name();
        if (stopped.contains(name) || !applied.containsKey(name)) {
          started.put(name, start.apply(pipeline, wiring));
          applied.put(name, new Applied(pipeline, next.own()));
        }
      }
    } finally {
      control.changed();
    }
    return new Replaced(started, removals);
  }
}
