package dev.millrace.source.mongo.connection;

import dev.millrace.internal.log.Warning;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The URI's {@code readPreference}, and the messages for reads that do not follow it. */
public final class UriPreference {
  private static final Logger LOG = LoggerFactory.getLogger(UriPreference.class);
  private static final Pattern MODE = Pattern.compile("(?i)[?&;]readPreference=([^&;]+)");
  private static final AtomicBoolean REPORTED = new AtomicBoolean();

  private UriPreference() {}

  /** The URI's {@code readPreference}, unless that is the primary. */
  public static Optional<String> of(String uri) {
    return MODE.matcher(uri)
        .results()
        .map(found -> found.group(1))
        .filter(mode -> !mode.equalsIgnoreCase("primary"))
        .findFirst();
  }

  /**
   * Returns the warning that Millrace reads from the primary; empty if the URI asks for that.
   *
   * @param explanation the reason or the remedy
   */
  public static Optional<Warning> unused(String uri, String explanation) {
    return of(uri)
        .map(mode ->
            Warning.of(
                "MR-SOURCE-READ-PREFERENCE",
                "Millrace reads from the primary, also for snapshots, although the URI has readPreference={}: {}",
                mode,
                explanation));
  }

  /** Logs once for the process that the settings overrule the URI's preference, if it has one. */
  public static void logOverruled(String uri) {
    of(uri)
        .filter(mode -> REPORTED.compareAndSet(false, true))
        .ifPresent(mode ->
            LOG.info(
                "readPreference={} in the MongoDB URI has no effect: the setting `secondary_reads` decides whether Millrace reads from secondaries, and scans and views read from the primary",
                mode));
  }
}
