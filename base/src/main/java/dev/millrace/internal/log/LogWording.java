package dev.millrace.internal.log;

import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/**
 * Lets a host reword the warnings and errors of the log, because their advice names commands and
 * settings that the host may lack. It applies to the whole class loader, so only a host with its
 * own copy of these classes may use it, such as a plugin.
 */
public final class LogWording {
  private static volatile @Nullable BinaryOperator<String> wording;

  private LogWording() {}

  /**
   * @param reword takes the code and the text of a line, and returns the text to log
   */
  public static void use(BinaryOperator<String> reword) {
    wording = reword;
  }

  /** Passes SLF4J's format and arguments to {@code log}, unchanged unless a host rewords them. */
  static void log(
      BiConsumer<String, @Nullable Object[]> log,
      String code,
      String format,
      @Nullable Object[] arguments) {
    BinaryOperator<String> reword = wording;
    if (reword == null) {
      log.accept(format, arguments);
      return;
    }
    FormattingTuple line = MessageFormatter.arrayFormat(format, arguments);
    String text = reword.apply(code, line.getMessage());
    log.accept(
        "{}",
        line.getThrowable() == null
            ? new Object[] {text}
            : new Object[] {text, line.getThrowable()});
  }
}
