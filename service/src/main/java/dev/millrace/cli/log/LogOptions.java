package dev.millrace.cli.log;

import dev.millrace.config.LogConfig;
import picocli.CommandLine.Option;

/** How much a command logs, and in which form. */
public class LogOptions {
  @Option(
      names = {"-v", "--verbose", "--debug"},
      description = {"Log at level debug, and show the stack trace of an error."})
  boolean verbose;

  @Option(
      names = "--log-json",
      description = {
        "Log in JSON, one object per line. Default: text, or `log.format` in the configuration file."
      })
  boolean logJson;

  /**
   * Applies the log settings, overridden by these options.
   *
   * @param maxLevel the most verbose level that the configuration may choose
   */
  public final void useLog(LogConfig log, LogConfig.Level maxLevel) {
    LogConfig.Level level =
        verbose
            ? LogConfig.Level.DEBUG
            : log.level().compareTo(maxLevel) < 0 ? log.level() : maxLevel;
    LogSetup.use(new LogConfig(logJson ? LogConfig.Format.JSON : log.format(), level));
  }

  /** Call it after {@link #useLog}. A verbose log and one in JSON get each warning at once. */
  public final HeldWarnings holdWarnings(LogConfig log) {
    HeldWarnings held = new HeldWarnings();
    if (!verbose && !logJson && log.format() == LogConfig.Format.TEXT) {
      LogSetup.filter(held);
    }
    return held;
  }
}
