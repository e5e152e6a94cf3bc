package dev.millrace.cli.run;

import dev.millrace.client.RunningInstance;
import dev.millrace.config.LoginFiles.Server;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.ha.ClusterView;
import dev.millrace.ha.Leadership;
import dev.millrace.health.FailedProbes;
import dev.millrace.http.ControlServer;
import dev.millrace.model.Probe;
import dev.millrace.settings.Secret;
import dev.millrace.wiring.Wiring;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the HTTP server which servers {@code /health} asks. A probe keeps its connection, so the
 * target of a pipeline that is stopped on request gets none. A follower asks its leader which
 * pipelines those are. Thread-safe.
 */
final class HealthProbes implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HealthProbes.class);
  private static final long ASK_EVERY_SECONDS = 2;

  private final MillraceConfig config;
  private final Leadership leadership;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("millrace-probes").factory());

  private final FailedProbes failed =
      new FailedProbes(
          InstantSource.system(),
          CompletableFuture.delayedExecutor(
              ASK_EVERY_SECONDS,
              TimeUnit.SECONDS,
              it -> Thread.ofPlatform().daemon().name("millrace-probe").start(it)));
  private @Nullable ControlServer server;
  private List<PipelineConfig> pipelines;
  private Set<String> stoppedHere = Set.of();
  private Set<String> stoppedAtLeader = Set.of();

  HealthProbes(MillraceConfig config, Leadership leadership) {
    this.config = config;
    this.leadership = leadership;
    this.pipelines = config.pipelines();
  }

  synchronized void serve(ControlServer started) {
    server = started;
    apply();
    if (leadership.cluster().isPresent() && !thread.isShutdown()) {
      thread.scheduleWithFixedDelay(this::askLeader, 0, ASK_EVERY_SECONDS, TimeUnit.SECONDS);
    }
  }

  /**
   * @param stopped the pipelines that are stopped on request in this instance
   */
  synchronized void use(List<PipelineConfig> all, Set<String> stopped) {
    pipelines = all;
    stoppedHere = stopped;
    apply();
  }

  private void askLeader() {
    try {
      ClusterView cluster = leadership.cluster().orElseThrow();
      Optional<Set<String>> stopped =
          cluster.role() == ClusterView.Role.LEADER
              ? Optional.of(Set.of())
              : cluster
                  .leading()
                  .filter(it -> !it.http().isEmpty())
                  .flatMap(
                      it -> RunningInstance.quick(it.http(), config.http()).stoppedOnRequest());
      stopped.ifPresent(this::followLeader);
    } catch (RuntimeException e) {
      LOG.debug("cannot ask the leader which pipelines are stopped", e);
    }
  }

  private synchronized void followLeader(Set<String> stopped) {
    if (!stopped.equals(stoppedAtLeader)) {
      stoppedAtLeader = stopped;
      apply();
    }
  }

  private void apply() {
    if (server != null) {
      server.probe(current());
    }
  }

  /**
   * Creates a probe for each kind of server in use, which passes if all such servers answer. The
   * probes connect at their first use.
   */
  synchronized Map<String, Probe> current() {
    Set<String> stopped = new HashSet<>(stoppedHere);
    stopped.addAll(stoppedAtLeader);
    Wiring wiring = new Wiring(config);
    Map<Secret, List<PipelineConfig>> bySource = new LinkedHashMap<>();
    pipelines.forEach(
        it -> bySource.computeIfAbsent(it.source().uri(), any -> new ArrayList<>()).add(it));
    Map<String, List<Probe>> byKind = new LinkedHashMap<>();
    for (List<PipelineConfig> same : bySource.values()) {
      byKind
          .computeIfAbsent("mongo", any -> new ArrayList<>())
          .add(probe(wiring, Server.SOURCE, same));
    }
    for (PipelineConfig one : pipelines) {
      if (!stopped.contains(one.name())) {
        byKind
            .computeIfAbsent(one.target().type(), any -> new ArrayList<>())
            .add(probe(wiring, Server.TARGET, List.of(one)));
      }
    }
    Map<String, Probe> probes = new LinkedHashMap<>();
    byKind.forEach((kind, all) -> probes.put(kind, Probe.all(all)));
    return probes;
  }

  private Probe probe(Wiring wiring, Server server, List<PipelineConfig> users) {
    return failed.watch(
        wiring.probe(users.getFirst(), server),
        server,
        users.stream().map(PipelineConfig::name).toList());
  }

  FailedProbes failed() {
    return failed;
  }

  @Override
  public synchronized void close() {
    thread.shutdownNow();
    server = null;
  }
}
