package dev.millrace.progress;

import java.io.PrintStream;
import java.util.List;
import java.util.Optional;

/** A status line. A terminal shows it in place; other output gets a new line at intervals. */
public final class TerminalLine {
  private static final long REDRAW_NANOS = 200_000_000L;

  private final PrintStream out;
  private final long plainNanos;
  private final Optional<Terminal> terminal = Terminal.ofProcess();
  private long shownNanos = System.nanoTime();

  /**
   * @param plainNanos the interval between lines if the output is not a terminal
   */
  public TerminalLine(PrintStream out, long plainNanos) {
    this.out = out;
    this.plainNanos = plainNanos;
  }

  /** Whether it is time for an update. */
  public boolean isDue(long nanos) {
    return nanos - shownNanos >= (terminal.isPresent() ? REDRAW_NANOS : plainNanos);
  }

  /** Shows the row in a terminal, and otherwise the plain text. */
  public void show(ProgressRow row, String plain, long nanos) {
    shownNanos = nanos;
    terminal.ifPresentOrElse(it -> it.draw(List.of(row), nanos), () -> out.println(plain));
  }

  /** As {@link #show}, for the final line, which stays visible. */
  public void last(ProgressRow row, String plain) {
    out.println(
        terminal.map(it -> it.fit(List.of(row), System.nanoTime()).getFirst()).orElse(plain));
  }

  /** Erases the line, to make room for a result on stdout. */
  public void clear() {
    terminal.ifPresent(Terminal::erase);
  }
}
