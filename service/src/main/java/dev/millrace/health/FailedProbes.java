package dev.millrace.health;

import dev.millrace.config.LoginFiles.Server;
import dev.millrace.model.Probe;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which servers have failed a health check, for the verdicts of their pipelines. An idle
 * pipeline does not contact its target, so it would notice an outage much later.
 *
 * <p>A probe that has failed is repeated until its server answers, because no further health check
 * may come. Other servers are not asked, so that they can sleep. Thread-safe.
 */
public final class FailedProbes {
  private final InstantSource clock;
  private final Executor afterPause;
  private final Set<Watched> probes = ConcurrentHashMap.newKeySet();

  /** Outlives the probes, which a stop or a reload of any pipeline replaces. */
  private final Map<Use, FailedProbe> failures = new ConcurrentHashMap<>();

  private record Use(String pipeline, Server server) {}

  /**
   * @param since the first of the failures
   * @param previous the failure before the last one, or the only one. If the pipeline has delivered
   *     since then, the server is only too slow for the probe
   */
  public record FailedProbe(Server server, Instant since, Instant previous, Instant last) {}

  /**
   * @param afterPause runs each repetition of a probe
   */
  public FailedProbes(InstantSource clock, Executor afterPause) {
    this.clock = clock;
    this.afterPause = afterPause;
  }

  /** Returns a probe whose answers count for these pipelines, until it is closed. */
  public Probe watch(Probe probe, Server server, List<String> pipelines) {
    Watched watched =
        new Watched(probe, pipelines.stream().map(it -> new Use(it, server)).toList());
    probes.add(watched);
    if (watched.uses.stream().anyMatch(failures::containsKey)) {
      watched.repeatLater();
    }
    return watched;
  }

  /** The server of this pipeline that has not answered for the longest time. */
  public Optional<FailedProbe> of(String pipeline) {
    return failures.entrySet().stream()
        .filter(it -> it.getKey().pipeline().equals(pipeline))
        .map(Map.Entry::getValue)
        .min(Comparator.comparing(FailedProbe::since));
  }

  /** Asks the servers of this pipeline now. */
  public void ask(String pipeline) {
    probes.stream()
        .filter(it -> it.uses.stream().anyMatch(use -> use.pipeline().equals(pipeline)))
        .forEach(Watched::answers);
  }

  /** Call it when a pipeline starts, because it then reports its servers itself. */
  public void forget(String pipeline) {
    failures.keySet().removeIf(it -> it.pipeline().equals(pipeline));
  }

  private FailedProbe failedAgain(Use use, @Nullable FailedProbe before) {
    Instant now = clock.instant();
    return before == null
        ? new FailedProbe(use.server(), now, now, now)
        : new FailedProbe(use.server(), before.since(), before.last(), now);
  }

  private final class Watched implements Probe {
    private final Probe probe;
    private final List<Use> uses;
    private boolean isRepetitionDue;
    private boolean isClosed;

    Watched(Probe probe, List<Use> uses) {
      this.probe = probe;
      this.uses = uses;
    }

    @Override
    public synchronized boolean answers() {
      if (isClosed) {
        return false;
      }
      if (probe.answers()) {
        uses.forEach(failures::remove);
        return true;
      }
      uses.forEach(it -> failures.compute(it, FailedProbes.this::failedAgain));
      repeatLater();
      return false;
    }

    private synchronized void repeatLater() {
      if (!isRepetitionDue) {
        isRepetitionDue = true;
        afterPause.execute(this::repeat);
      }
    }

    private synchronized void repeat() {
      isRepetitionDue = false;
      if (uses.stream().anyMatch(failures::containsKey)) {
        answers();
      }
    }

    @Override
    public synchronized void close() {
      isClosed = true;
      probes.remove(this);
      probe.close();
    }
  }
}
