package dev.millrace.cli.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import dev.millrace.internal.log.Remark;
import dev.millrace.internal.log.Warning;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps warnings out of the log, so that a command can print them in groups before its result. The
 * first warning of each wording passes at once, unless it is about a column's values, which is
 * never urgent. So does each warning that rows may be deleted, or private values delivered.
 * Thread-safe.
 */
public final class HeldWarnings extends Filter<ILoggingEvent> {

  private static final int MAX_HELD = 10_000;

  private final Map<List<String>, Remark> logged = new HashMap<>();
  private final List<Remark> held = new ArrayList<>();
  private final Set<Remark> omitted = new HashSet<>();
  private boolean isReleased;

  HeldWarnings() {}

  /** Drops these warnings until the release, because the command has printed them itself. */
  public synchronized void omit(List<Remark> printed) {
    omitted.addAll(printed);
  }

  @Override
  public synchronized FilterReply decide(ILoggingEvent event) {
    boolean isHeld =
        !isReleased
            && held.size() + logged.size() < MAX_HELD
            && LineEncoder.warningOf(event).filter(this::hold).isPresent();
    return isHeld ? FilterReply.DENY : FilterReply.NEUTRAL;
  }

  private boolean hold(Warning warning) {
    Remark line = warning.line();
    if (omitted.contains(line)) {
      return true;
    }
    return switch (warning.risk()) {
      case DELETES, EXPOSES -> false;
      case MISSES_VALUES -> held.add(line);
      case NONE -> {
        Remark first = logged.putIfAbsent(line.whole().wording(), line);
        yield first != null && !first.equals(line) && held.add(line.after(first));
      }
    };
  }

  /** Returns each held warning once, and lets all later ones pass. */
  public synchronized List<Remark> release() {
    isReleased = true;
    List<Remark> all = List.copyOf(held);
    held.clear();
    return all;
  }
}
