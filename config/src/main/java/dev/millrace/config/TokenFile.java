package dev.millrace.config;

import dev.millrace.settings.Secret;
import dev.millrace.settings.Values;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The HTTP token that a file contains at the moment. It cannot wait for a reload, because {@code
 * millrace reload} already sends the new token. While the file is missing or invalid, the last
 * token stays. Thread-safe.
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
