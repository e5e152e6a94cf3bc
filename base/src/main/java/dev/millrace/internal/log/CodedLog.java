package dev.millrace.internal.log;

import dev.millrace.model.Failure;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sets the log's field {@code code} for lines that are no {@link Warning}: errors, the retries of a
 * {@link Failure}, and information. The other parameters are those of SLF4J.
 */
public final class CodedLog {
  private CodedLog() {}

  public static void info(Logger log, String code, String format, @Nullable Object... arguments) {
    LogContext.run(
        Map.of(LogContext.CODE, code), () -> LogWording.log(log::info, code, format, arguments));
  }

  public static void warn(Logger log, Failure cause, String format, @Nullable Object... arguments) {
    LogContext.run(
        Map.of(LogContext.CODE, cause.code()),
        () -> LogWording.log(log::warn, cause.code(), format, arguments));
  }

  public static void error(Logger log, String code, String format, @Nullable Object... arguments) {
    LogContext.run(
        Map.of(LogContext.CODE, code), () -> LogWording.log(log::error, code, format, arguments));
  }
}
