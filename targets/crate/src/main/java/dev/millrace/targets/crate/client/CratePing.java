package dev.millrace.targets.crate.client;

import dev.millrace.model.Probe;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Asks a CrateDB cluster whether it answers, over connections of its own. Thread-safe. */
public final class CratePing implements Probe {
  private final CrateHttp http;
  private final Duration timeout;

  public CratePing(CrateSettings config, Duration timeout) {
    this.http = new CrateHttp(config);
    this.timeout = timeout;
  }

  /** Pings the cluster. Never throws, and returns false after the probe is closed. */
  @Override
  public boolean answers() {
    return http.post(CrateHttp.PING, Optional.of(timeout))
        .thenApply(
            outcome -> outcome instanceof CrateHttp.Answered it && it.reply().error().isEmpty())
        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  @Override
  public void close() {
    http.close();
  }
}
