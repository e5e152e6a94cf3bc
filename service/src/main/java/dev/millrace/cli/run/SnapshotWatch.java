package dev.millrace.cli.run;

import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.internal.log.Warning;
import dev.millrace.progress.ProgressDisplay;
import dev.millrace.progress.ProgressLines;
import dev.millrace.progress.SnapshotRates;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows the progress of snapshots during {@code run}: as bars in a terminal, otherwise as log
 * lines.
 */
final class SnapshotWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotWatch.class);
  private static final long EVERY_MILLIS = 500;

  private final List<Supervisor> pipelines;
  private final SnapshotRates rates = new SnapshotRates();
  private final ProgressDisplay display;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("millrace-progress").factory());

  private SnapshotWatch(List<Supervisor> pipelines, ProgressDisplay display) {
    this.pipelines = pipelines;
    this.display = display;
  }

  static SnapshotWatch start(List<Supervisor> pipelines) {
    SnapshotWatch watch =
        new SnapshotWatch(pipelines, ProgressDisplay.barsOr(new ProgressLines(LOG::info)));
    watch.thread.scheduleWithFixedDelay(
        watch::refresh, EVERY_MILLIS, EVERY_MILLIS, TimeUnit.MILLISECONDS);
    return watch;
  }

  private void refresh() {
    try {
      Map<String, CopyView> views = new LinkedHashMap<>();
      for (Supervisor pipeline : pipelines) {
        if (pipeline.state() instanceof PipelineState.Running) {
          views.put(pipeline.name(), pipeline.copy());
        }
      }
      long now = System.nanoTime();
      display.show(rates.at(views, now), now);
    } catch (RuntimeException e) {
      // Stop the display. Replication does not need it, and the error would repeat twice a second.
      Warning.of("MR-INTERNAL", "cannot show the progress of snapshots any more")
          .log(SnapshotWatch.class, e);
      thread.shutdown();
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    try {
      if (thread.awaitTermination(1, TimeUnit.SECONDS)) {
        display.close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
