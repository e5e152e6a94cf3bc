package dev.millrace.targets.iceberg.table;

import dev.millrace.model.Finding;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each warning once after a start. Thread-safe. */
public final class Warnings {
  private static final Logger LOG = LoggerFactory.getLogger(Warnings.class);

  /** Messages can name files, so their number has no limit. */
  private static final int MAX_REMEMBERED = 10_000;

  private final Set<String> logged = new HashSet<>();

  public void warn(Finding finding) {
    warn(finding.code(), finding.message());
  }

  public synchronized void warn(String code, String message) {
    if (logged.size() == MAX_REMEMBERED) {
      logged.clear();
    }
    if (logged.add(message)) {
      LOG.warn("{}: {}", code, message);
    }
  }
}
