package dev.millrace.cli.common;

import dev.millrace.progress.TerminalText;
import java.io.PrintStream;
import java.util.Locale;
import java.util.function.UnaryOperator;

/**
 * Completes the {@link Advice} in each text that it prints, and replaces the control characters
 * that names can bring. Bytes pass unchanged.
 */
@SuppressWarnings("AnnotateFormatMethod") // It overrides the methods of PrintStream.
final class AdvisingStream extends PrintStream {

  private final PrintStream stream;
  private final Advice advice;

  AdvisingStream(PrintStream stream, Advice advice) {
    super(stream, true, stream.charset());
    this.stream = stream;
    this.advice = advice;
  }

  @Override
  public void print(String text) {
    stream.print(shown(String.valueOf(text)));
  }

  @Override
  public void println(String line) {
    stream.println(shown(String.valueOf(line)));
  }

  @Override
  public void println(Object line) {
    println(String.valueOf(line));
  }

  @Override
  public PrintStream format(String format, Object... arguments) {
    print(String.format(format, arguments));
    return this;
  }

  @Override
  public PrintStream format(Locale locale, String format, Object... arguments) {
    print(String.format(locale, format, arguments));
    return this;
  }

  /** Prints a line whose layout depends on the length of the completed commands. */
  void printLaidOut(String line, UnaryOperator<String> layout) {
    stream.println(layout.apply(shown(line)));
  }

  private String shown(String text) {
    return TerminalText.printableLines(advice.complete(text));
  }
}
