package dev.millrace.testing;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;

/**
 * Restores the log levels after each test class. Commands and the simulator set them for the whole
 * JVM, so a later class could otherwise miss the warning that it expects. JUnit detects this
 * extension.
 */
public final class LogLevels implements BeforeAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) {
    ILoggerFactory factory = LoggerFactory.getILoggerFactory();
    // The build of a plugin may have another logging library.
    if (!factory.getClass().getName().startsWith("ch.qos.logback.")) {
      return;
    }
    Map<String, Level> levels = new HashMap<>();
    loggersOf(factory).forEach(it -> levels.put(it.getName(), it.getLevel()));
    AutoCloseable restore =
        () -> loggersOf(factory).forEach(it -> it.setLevel(levels.get(it.getName())));
    // JUnit closes the values of this store when the class ends.
    context.getStore(ExtensionContext.Namespace.GLOBAL).put(LogLevels.class, restore);
  }

  private static List<Logger> loggersOf(ILoggerFactory factory) {
    return ((LoggerContext) factory).getLoggerList();
  }
}
