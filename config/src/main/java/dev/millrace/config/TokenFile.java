package dev.millrace.config;

import dev.millrace.settings.Secret;
import dev.millrace.settings.Values;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads the HTTP token from its file for each request. Reading it only at a reload would not work,
 * because {@code millrace reload} already authenticates with the new token. While the file is
 * missing or invalid, the last token stays. Thread-safe.
 */
final class TokenFile implements Supplier<Optional<Secret>> {
  private final Path file;
  private Optional<Secret> last;

  TokenFile(Path file, Optional<Secret> first) {
    this.file = file;
    this.last = first;
  }

  @Override
  public synchronized Optional<Secret> get() {
    Optional<Secret> now =
        SecretFile.read(file, (found, expected) -> {}).map(Values::stripped).flatMap(Values::token);
    last = now.isPresent() ? now : last;
    return last;
  }
}
