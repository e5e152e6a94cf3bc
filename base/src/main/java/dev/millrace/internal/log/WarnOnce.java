package dev.millrace.internal.log;

import dev.millrace.model.Finding;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Logs each warning once for each pipeline, in the life of this object. Thread-safe. */
public final class WarnOnce {
  /** Warnings can name files and fields, so their number has no limit. */
  private static final int MAX_REMEMBERED = 10_000;

  private final Class<?> logger;
  private final Set<Object> logged = new HashSet<>();

  public WarnOnce(Class<?> logger) {
    this.logger = logger;
  }

  public void warn(Warning warning) {
    warn(warning.toString(), () -> warning);
  }

  public void warn(Finding finding) {
    warn(Warning.from(finding));
  }

  /** Logs one warning for each key, although details such as an example differ. */
  public synchronized void warn(Object key, Supplier<Warning> warning) {
    if (logged.size() == MAX_REMEMBERED) {
      logged.clear();
    }
    if (logged.add(List.of(LogContext.pipeline(), key))) {
      warning.get().log(logger);
    }
  }
}
