package dev.millrace.cli.lab;

import dev.millrace.api.PipelineInfo;
import dev.millrace.demo.Demo;
import dev.millrace.demo.WatchedPipeline;
import dev.millrace.demo.WatchedPipeline.PipelineStatus;
import dev.millrace.progress.ProgressRow;
import dev.millrace.progress.TerminalLine;
import dev.millrace.progress.Wording;
import java.io.PrintStream;
import java.util.List;

/** The demo's status line. */
final class LiveLine implements Demo.StatusLine {
  private static final long PLAIN_EVERY_NANOS = 2_000_000_000L;

  private final WatchedPipeline pipeline;
  private final TerminalLine line;
  private long shownNanos = System.nanoTime();
  private long shownEvents;
  private double rate;

  LiveLine(WatchedPipeline pipeline, PrintStream out) {
    this.pipeline = pipeline;
    this.line = new TerminalLine(out, PLAIN_EVERY_NANOS);
  }

  @Override
  public void show(long operations, int kills) {
    long now = System.nanoTime();
    if (!line.isDue(now)) {
      return;
    }
    PipelineStatus status = pipeline.status();
    rate = Math.max(0, (status.events() - shownEvents) * 1e9 / (now - shownNanos));
    shownEvents = status.events();
    shownNanos = now;
    line.show(row(status, operations, kills), text(status, operations, kills), now);
  }

  @Override
  public void last(long operations, int kills) {
    PipelineStatus status = pipeline.status();
    line.last(row(status, operations, kills), text(status, operations, kills));
  }

  private ProgressRow row(PipelineStatus status, long operations, int kills) {
    int percent = Wording.percent(status.copied(), status.estimated());
    return new ProgressRow(
        PipelineInfo.labelOf(status.state()),
        List.of(
            status.snapshotDone() ? "" : "snapshot " + percent + "%",
            "written " + Wording.number(operations),
            "delivered " + Wording.number(status.events()),
            Wording.rate(rate),
            "lag " + Wording.time(Math.max(0, status.lagSeconds())),
            kills > 0 ? "kills " + kills : "",
            "page " + pipeline.page()));
  }

  private String text(PipelineStatus status, long operations, int kills) {
    return "%s  written %,d  snapshot %s  delivered %,d  %,.0f/s  lag %d s%s  page %s"
        .formatted(
            PipelineInfo.labelOf(status.state()),
            operations,
            status.snapshotDone()
                ? Wording.number(status.copied())
                : Wording.rows(status.copied(), status.estimated()),
            status.events(),
            rate,
            Math.max(0, status.lagSeconds()),
            kills > 0 ? "  kills " + kills : "",
            pipeline.page());
  }
}
