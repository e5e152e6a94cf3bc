package dev.millrace.cli.verify;

import dev.millrace.model.Namespace;
import dev.millrace.progress.CollectionProgress;
import dev.millrace.progress.ProgressDisplay;
import dev.millrace.progress.ProgressLines;
import dev.millrace.verify.Progress;
import java.io.PrintStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Shows the progress of a verification: as a bar in a terminal, otherwise as lines. */
public final class VerifyProgress implements Progress, AutoCloseable {
  private static final long EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final String pipeline;
  private final PrintStream err;
  private final ProgressDisplay display;
  private final Set<String> printedLines = new HashSet<>();
  private Predicate<Namespace> isSeparate = any -> false;
  private String shown = "";
  private long begun;
  private long nextNanos;

  public VerifyProgress(String pipeline, PrintStream err) {
    this.pipeline = pipeline;
    this.err = err;
    this.display = ProgressDisplay.barsOr(new ProgressLines("verifying", err::println));
  }

  @Override
  public void at(Namespace namespace, Part part, long done, long estimated) {
    long now = System.nanoTime();
    String what = namespace + (part == Part.ROWS ? " (rows)" : "");
    if (!what.equals(shown)) {
      shown = what;
      begun = now;
      nextNanos = now;
    }
    if (now - nextNanos < 0) {
      return;
    }
    nextNanos = now + EVERY_NANOS;
    double seconds = (now - begun) / 1e9;
    double perSecond = seconds < 0.5 ? -1 : done / seconds;
    display.show(
        List.of(new CollectionProgress(pipeline, what, done, estimated, perSecond, 0, 0)), now);
  }

  /** Removes the progress bar, then prints the line unless it was printed before. */
  @Override
  public void say(String line) {
    display.close();
    if (printedLines.add(line)) {
      err.println(line);
    }
  }

  void reportSeparately(Predicate<Namespace> tables) {
    isSeparate = tables;
  }

  @Override
  public boolean reportsSeparately(Namespace namespace) {
    return isSeparate.test(namespace);
  }

  void end() {
    display.close();
  }

  @Override
  public void close() {
    end();
  }
}
