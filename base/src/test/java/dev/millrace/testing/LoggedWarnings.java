package dev.millrace.testing;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import org.slf4j.LoggerFactory;

/** Collects the warnings that Millrace logs in this JVM until it is closed. Thread-safe. */
public final class LoggedWarnings implements AutoCloseable {
  private final Logger logger = (Logger) LoggerFactory.getLogger("dev.millrace");
  private final Level formerLevel = logger.getLevel();
  private final StringBuilder text = new StringBuilder();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          add(event.getFormattedMessage());
        }
      };

  public LoggedWarnings() {
    // An earlier command in this JVM can have turned warnings off.
    logger.setLevel(Level.WARN);
    appender.start();
    logger.addAppender(appender);
  }

  private synchronized void add(String line) {
    text.append(line).append('\n');
  }

  public synchronized String text() {
    return text.toString();
  }

  @Override
  public void close() {
    logger.detachAppender(appender);
    logger.setLevel(formerLevel);
  }
}
