package dev.millrace.progress;

import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Redraws rows below all other output. No other class moves the cursor. Thread-safe.
 *
 * <p>The cursor rests at the start of the rows. If the window shrinks, the terminal may wrap them
 * into any number of lines, but erasing from the cursor still removes exactly these.
 */
public final class Terminal {
  private static final String ERASE = "\r\u001b[J";
  private static final String WRAPPING_OFF = "\u001b[?7l";
  private static final String WRAPPING_ON = "\u001b[?7h";
  private static final String LINE_UP = "\u001b[A";
  private static final int MOST_ROWS = 8;
  private static final long MEASURE_EVERY_NANOS = 500_000_000L;

  private static volatile @Nullable Terminal installed;

  private final PrintStream device;
  private final Supplier<Optional<TerminalSize>> measure;
  private TerminalSize size = TerminalSize.USUAL;
  private @Nullable Long measuredNanos;
  private Bottom bottom = Bottom.EMPTY;
  private boolean isClosed;

  /** What the cursor's line contains. */
  private enum Bottom {
    EMPTY,
    ROWS,
    UNFINISHED_MESSAGE
  }

  Terminal(PrintStream device, Supplier<Optional<TerminalSize>> measure) {
    this.device = device;
    this.measure = measure;
  }

  /**
   * Takes over {@link System#err} if the launcher has found it to be a terminal. Call it only from
   * a {@code main} method.
   */
  public static void install() {
    if (isStderr() && !"dumb".equals(System.getenv("TERM"))) {
      Terminal terminal = new Terminal(System.err, TerminalSize::measure);
      System.setErr(terminal.messages());
      Runtime.getRuntime().addShutdownHook(new Thread(terminal::closeAtExit, "millrace-terminal"));
      installed = terminal;
    }
  }

  public static boolean isStderr() {
    return Boolean.getBoolean("millrace.terminal");
  }

  public static boolean isStdout() {
    return Boolean.getBoolean("millrace.terminal.stdout");
  }

  /** Empty if stderr cannot be redrawn. */
  static Optional<Terminal> ofProcess() {
    return Optional.ofNullable(installed);
  }

  synchronized void draw(List<ProgressRow> rows, long nanos) {
    if (rows.isEmpty()) {
      erase();
    } else if (!isClosed && bottom != Bottom.UNFINISHED_MESSAGE) {
      List<String> lines = fit(rows, nanos);
      // Wrapping is off, because the window may have shrunk since it was measured.
      String text = WRAPPING_OFF + String.join("\n", lines) + "\r" + WRAPPING_ON;
      device.print(ERASE + text + LINE_UP.repeat(lines.size() - 1));
      device.flush();
      bottom = Bottom.ROWS;
    }
  }

  /** The number of columns that a line on stderr may fill. */
  public static int lineWidth() {
    return ofProcess()
        .map(it -> it.lineWidthAt(System.nanoTime()))
        .orElse(TerminalSize.USUAL.lineWidth());
  }

  synchronized int lineWidthAt(long nanos) {
    if (measuredNanos == null || nanos - measuredNanos >= MEASURE_EVERY_NANOS) {
      measuredNanos = nanos;
      size = measure.get().orElse(size);
    }
    return size.lineWidth();
  }

  synchronized List<String> fit(List<ProgressRow> rows, long nanos) {
    int width = lineWidthAt(nanos);
    // The cursor cannot return to a row that has scrolled out of the window.
    int shown = Math.min(rows.size(), Math.clamp(size.rows() - 2L, 1, MOST_ROWS));
    List<String> lines = new ArrayList<>(RowLayout.fit(rows.subList(0, shown), width));
    if (shown < rows.size()) {
      lines.add(TerminalText.shortened("and " + (rows.size() - shown) + " more", width));
    }
    return lines;
  }

  synchronized void erase() {
    if (bottom == Bottom.ROWS) {
      // Ctrl-C discards pending output, perhaps the end of the rows, which turns wrapping on.
      device.print(WRAPPING_ON + ERASE);
      device.flush();
      bottom = Bottom.EMPTY;
    }
  }

  /** Returns the stream for output that stays. It takes the place of the rows. */
  PrintStream messages() {
    OutputStream erasing =
        new OutputStream() {
          @Override
          public void write(int one) {
            write(new byte[] {(byte) one}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) {
            if (length > 0) {
              writeMessage(bytes, offset, length);
            }
          }
        };
    return new PrintStream(erasing, true, device.charset());
  }

  private synchronized void writeMessage(byte[] bytes, int offset, int length) {
    erase();
    device.write(bytes, offset, length);
    device.flush();
    bottom = bytes[offset + length - 1] == '\n' ? Bottom.EMPTY : Bottom.UNFINISHED_MESSAGE;
  }

  /** Erases the rows for good. A command keeps drawing while its shutdown hooks run. */
  synchronized void close() {
    erase();
    isClosed = true;
  }

  /** Writing blocks after Ctrl-S, which must not keep SIGTERM from ending the process. */
  private void closeAtExit() {
    CompletableFuture.runAsync(this::close, Thread.ofPlatform().daemon()::start)
        .completeOnTimeout(null, 5, TimeUnit.SECONDS)
        .join();
  }
}
