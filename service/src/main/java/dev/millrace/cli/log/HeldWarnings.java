package dev.millrace.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import dev.millrace.internal.advice.Notice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Keeps warnings out of the log, so that a command can print them in groups before its result. The
 * first warning of each wording passes at once, unless it is about a column's values, which is
 * never urgent. So does each warning that rows may be deleted, or private values delivered.
 * Thread-safe.
 */
public final class HeldWarnings extends Filter<ILoggingEvent> {
  private static final Pattern ABOUT_VALUES = Pattern.compile("MR-[A-Z]+-MISMATCH: ");
  private static final Pattern ABOUT_PRIVACY = Pattern.compile("MR-(PRIVATE-|FIELD-UNKNOWN)");
  private static final int MAX_HELD = 10_000;

  private final Map<List<String>, Notice> logged = new HashMap<>();
  private final List<String> held = new ArrayList<>();
  private final Set<String> omitted = new HashSet<>();
  private boolean isReleased;

  HeldWarnings() {}

  /** Drops these warnings until the release, because the command has printed them itself. */
  public synchronized void omit(List<String> printed) {
    omitted.addAll(printed);
  }

  @Override
  public synchronized FilterReply decide(ILoggingEvent event) {
    boolean isHeld =
        !isReleased
            && held.size() + logged.size() < MAX_HELD
            && event.getLevel().equals(Level.WARN)
            && hold(event.getFormattedMessage());
    return isHeld ? FilterReply.DENY : FilterReply.NEUTRAL;
  }

  private boolean hold(String warning) {
    if (omitted.contains(warning)) {
      return true;
    }
    Notice notice = new Notice(warning);
    if (!warning.startsWith("MR-")
        || notice.mentionsDeletion()
        || ABOUT_PRIVACY.matcher(warning).lookingAt()) {
      return false;
    }
    if (ABOUT_VALUES.matcher(warning).lookingAt()) {
      return held.add(warning);
    }

    Notice first = logged.putIfAbsent(notice.wording(), notice);
    return first != null && !first.text().equals(warning) && held.add(notice.after(first));
  }

  /** Returns each held warning once, and lets all later ones pass. */
  public synchronized List<String> release() {
    isReleased = true;
    List<String> all = List.copyOf(held);
    held.clear();
    return all;
  }
}
