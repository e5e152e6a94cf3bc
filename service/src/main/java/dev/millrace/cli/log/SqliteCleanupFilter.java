package dev.millrace.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Hides a harmless error of SQLite's driver. At its start, the driver deletes the copies of its
 * native library that other processes have left in the temporary folder. That fails if another
 * process deletes the same file, or if the file belongs to another user.
 */
final class SqliteCleanupFilter extends TurboFilter {
  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] parameters,
      @Nullable Throwable cause) {
    return "Failed to delete old native lib".equals(format)
        ? FilterReply.DENY
        : FilterReply.NEUTRAL;
  }
}
