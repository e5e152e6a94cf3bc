package dev.millrace.cli.lab;

import dev.millrace.lab.CollectionWorkload;
import dev.millrace.lab.CollectionWorkload.Counts;
import dev.millrace.model.Namespace;
import dev.millrace.progress.ProgressRow;
import dev.millrace.progress.TerminalLine;
import dev.millrace.progress.Wording;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Shows what a workload writes to one collection. */
final class WorkloadLine {
  private static final long PLAIN_EVERY_NANOS = 5_000_000_000L;
  private static final long TICK_MILLIS = 100;
  private static final String WAITING = "waiting until MongoDB accepts writes";

  private final CollectionWorkload workload;
  private final Namespace namespace;
  private final TerminalLine line;
  private final long startedNanos = System.nanoTime();
  private long shownNanos = startedNanos;
  private long shownWrites;

  WorkloadLine(CollectionWorkload workload, Namespace namespace, PrintStream out) {
    this.workload = workload;
    this.namespace = namespace;
    this.line = new TerminalLine(out, PLAIN_EVERY_NANOS);
  }

  /**
   * Updates the line until writing ends, then erases it.
   *
   * @throws ExecutionException if writing failed
   */
  void showUntil(CompletableFuture<Void> end) throws InterruptedException, ExecutionException {
    try {
      while (!isOver(end)) {
        show();
      }
    } finally {
      line.clear();
    }
  }

  private static boolean isOver(CompletableFuture<Void> end)
      throws InterruptedException, ExecutionException {
    try {
      end.get(TICK_MILLIS, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException stillWriting) {
      return false;
    }
  }

  private void show() {
    long now = System.nanoTime();
    if (!line.isDue(now)) {
      return;
    }
    Counts counts = workload.counts();
    double rate = (counts.all() - shownWrites) * 1e9 / (now - shownNanos);
    shownWrites = counts.all();
    shownNanos = now;
    List<String> figures = new ArrayList<>(figures(counts));
    figures.addFirst(workload.isWaiting() ? WAITING : Wording.rate(rate));
    line.show(
        new ProgressRow(namespace.toString(), figures),
        "%s  %s  %.0f/s%s"
            .formatted(namespace, text(counts), rate, workload.isWaiting() ? "  " + WAITING : ""),
        now);
  }

  /** Returns the totals of the finished workload. */
  public String summary() {
    Counts counts = workload.counts();
    double seconds = (System.nanoTime() - startedNanos) / 1e9;
    return "wrote to %s: %s, in %.1f s (%.0f/s)"
        .formatted(namespace, text(counts), seconds, counts.all() / seconds);
  }

  private static String text(Counts counts) {
    return String.join(", ", figures(counts));
  }

  private static List<String> figures(Counts counts) {
    return List.of(
        Wording.number(counts.inserts()) + " inserts",
        Wording.number(counts.updates()) + " updates",
        Wording.number(counts.replaces()) + " replaces",
        Wording.number(counts.deletes()) + " deletes");
  }
}
