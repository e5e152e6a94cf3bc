package dev.millrace.http;

import dev.millrace.client.RunningInstance;
import dev.millrace.settings.Secret;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What may be changed over HTTP.
 *
 * @param token whoever shows it may change things; without one nobody may
 * @param reload what takes the configuration in anew
 * @param patience how long an answer waits for what was asked to be stored
 * @param verifications compares sources with targets
 * @param state the folder in which figures survive a restart; empty without one
 */
public record ControlOptions(
    Supplier<Optional<Secret>> token,
    Reload reload,
    Duration patience,
    Verifications verifications,
    Optional<Path> state) {
  /** As long as a person waits before a command that says nothing. */
  public static final Duration PATIENCE = RunningInstance.REQUEST_TAKES;

  /** With a token that never changes. */
  public ControlOptions(
      Optional<Secret> token,
      Reload reload,
      Duration patience,
      Verifications verifications,
      Optional<Path> state) {
    this(() -> token, reload, patience, verifications, state);
  }

  public ControlOptions(Optional<Secret> token, Reload reload, Duration patience) {
    this(token, reload, patience, Verifications.NONE, Optional.empty());
  }
}
