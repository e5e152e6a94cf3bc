package dev.millrace.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import dev.millrace.internal.memory.OutOfMemory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Reports an {@link OutOfMemoryError} that a library only logs. Logback calls it for levels that
 * are switched off too. It filters nothing.
 */
final class OutOfMemoryFilter extends TurboFilter {
  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] arguments,
      @Nullable Throwable error) {
    OutOfMemory.reportIfCauseOf(error);
    if (arguments != null
        && arguments.length > 0
        && arguments[arguments.length - 1] instanceof Throwable last) {
      OutOfMemory.reportIfCauseOf(last);
    }
    return FilterReply.NEUTRAL;
  }
}
