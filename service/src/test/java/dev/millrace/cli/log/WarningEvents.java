package dev.millrace.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import dev.millrace.internal.log.Warning;
import java.util.Map;

/** Builds warnings and their events of the log. */
final class WarningEvents {
  private WarningEvents() {}

  static Warning isOld(String table) {
    return Warning.of("MR-ROWS-KEPT", "table {table} is old", table).advice("Drop it");
  }

  static LoggingEvent event(Object warning, String pipeline) {
    LoggingEvent event = new LoggingEvent();
    event.setLevel(Level.WARN);
    event.setMessage("{}");
    event.setArgumentArray(new Object[] {warning});
    event.setMDCPropertyMap(Map.of("pipeline", pipeline));
    return event;
  }
}
