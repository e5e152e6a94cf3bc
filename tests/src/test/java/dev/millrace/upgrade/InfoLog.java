package dev.millrace.upgrade;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Keeps Millrace's INFO lines in the log until it is closed. A command lowers the level of the
 * whole JVM, so pipelines that run beside it would stop logging their starts and snapshots.
 */
final class InfoLog extends TurboFilter implements AutoCloseable {
  private final LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();

  InfoLog() {
    start();
    loggers.addTurboFilter(this);
  }

  @Override
  public FilterReply decide(
      Marker marker, Logger logger, Level level, String format, Object[] values, Throwable cause) {
    return level.equals(Level.INFO) && logger.getName().startsWith("dev.millrace")
        ? FilterReply.ACCEPT
        : FilterReply.NEUTRAL;
  }

  @Override
  public void close() {
    loggers.getTurboFilterList().remove(this);
  }
}
