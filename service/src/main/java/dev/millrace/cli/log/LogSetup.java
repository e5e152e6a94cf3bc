package dev.millrace.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import dev.millrace.config.LogConfig;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Sends the log to stderr, one line per event, because the stdout target uses stdout. Logback loads
 * this class as a service, so it parses no configuration file at the start.
 */
public final class LogSetup extends ContextAwareBase implements Configurator {
  private static final String OWN = "dev.millrace";
  private static final String APPENDER = "millrace-stderr";

  /**
   * The logger prefix of Apache libraries such as Ratis and Kafka. They log each of their own
   * retries as an error with a stack trace.
   */
  private static final String NOISY_LIBRARIES = "org.apache";

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    context.addTurboFilter(new OutOfMemoryFilter());
    context.addTurboFilter(new SqliteCleanupFilter());
    if (System.getProperty("logback.configurationFile") != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    apply(context, LogConfig.DEFAULT);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /** Applies the settings, unless the user has given logback a configuration file. */
  public static void use(LogConfig log) {
    if (System.getProperty("logback.configurationFile") == null
        && LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      apply(context, log);
    }
  }

  /** Lasts until the next {@link #use}. A user's own configuration of logback is not filtered. */
  static void filter(HeldWarnings filter) {
    if (LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME) instanceof Logger root) {
      Optional.ofNullable(root.getAppender(APPENDER)).ifPresent(it -> it.addFilter(filter));
    }
  }

  private static void apply(LoggerContext context, LogConfig log) {
    LineEncoder encoder = new LineEncoder(log.format());
    encoder.setContext(context);
    encoder.start();
    ConsoleAppender<ILoggingEvent> stderr = new ConsoleAppender<>();
    stderr.setContext(context);
    stderr.setName(APPENDER);
    stderr.setTarget("System.err");
    stderr.setEncoder(encoder);
    stderr.start();
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.detachAndStopAllAppenders();
    root.addAppender(stderr);
    // Hide the INFO lines of libraries, which log every connection. Millrace logs the relevant
    // events itself.
    root.setLevel(log.level() == LogConfig.Level.ERROR ? Level.ERROR : Level.WARN);
    Level own = Level.toLevel(log.level().name());
    context.getLogger(OWN).setLevel(own);
    context
        .getLogger(NOISY_LIBRARIES)
        .setLevel(own.isGreaterOrEqual(Level.INFO) ? Level.OFF : Level.WARN);
  }
}
