package dev.millrace.internal.tls;

import java.nio.file.Path;
import java.util.Optional;

/** Which certificates of servers a client accepts. */
public sealed interface Trust {
  /** Those of the authorities in Java's trust store. */
  record OfJava() implements Trust {}

  /**
   * Those of the authorities in a file.
   *
   * @param revocations a file with a certificate revocation list of each authority
   */
  record Authorities(Path file, Optional<Path> revocations) implements Trust {
    public Authorities(Path file) {
      this(file, Optional.empty());
    }
  }

  /** All, whatever their name. The connection is encrypted, but the server is unknown. */
  record Anyone() implements Trust {}

  /** The authorities in the file, or else those of Java. */
  static Trust of(Optional<Path> file) {
    return file.<Trust>map(Authorities::new).orElseGet(OfJava::new);
  }
}
