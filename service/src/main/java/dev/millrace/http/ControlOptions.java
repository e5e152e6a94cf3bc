package dev.millrace.http;

import dev.millrace.client.RunningInstance;
import dev.millrace.settings.Secret;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The settings and services for HTTP requests that change something.
 *
 * @param token the configured token
 * @param reload reloads the configuration
 * @param timeout how long a response waits for the requested change to be stored
 * @param countTimeout how long the list of collections waits for a target to count dead letters
 * @param verifications compares sources with targets
 * @param state the folder that keeps the chart data across restarts, if there is one
 * @param generated the token to use if none is configured; with neither, the API is read-only
 */
public record ControlOptions(
    Supplier<Optional<Secret>> token,
    Reload reload,
    Duration timeout,
    Duration countTimeout,
    Verifications verifications,
    Optional<Path> state,
    Optional<GeneratedToken> generated) {
  /** How long a response waits by default: about as long as users accept a silent command. */
  public static final Duration DEFAULT_TIMEOUT = RunningInstance.REQUEST_TAKES;

  /** Short, so that a target that hangs does not hold up the page. */
  public static final Duration DEFAULT_COUNT_TIMEOUT = Duration.ofSeconds(2);

  /**
   * Creates options whose token never changes. The timeout also limits the count of dead letters.
   */
  public ControlOptions(
      Optional<Secret> token,
      Reload reload,
      Duration timeout,
      Verifications verifications,
      Optional<Path> state) {
    this(() -> token, reload, timeout, timeout, verifications, state, Optional.empty());
  }

  public ControlOptions(Optional<Secret> token, Reload reload, Duration timeout) {
    this(token, reload, timeout, Verifications.NONE, Optional.empty());
  }

  ControlOptions with(GeneratedToken own) {
    return new ControlOptions(
        token, reload, timeout, countTimeout, verifications, state, Optional.of(own));
  }
}
