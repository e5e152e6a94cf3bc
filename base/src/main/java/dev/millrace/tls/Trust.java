package dev.millrace.tls;

import java.nio.file.Path;
import java.util.Optional;

/** Which certificates of servers a client accepts. */
public sealed interface Trust {
  /** Accepts certificates from the authorities in Java's trust store. */
  record OfJava() implements Trust {}

  /**
   * Accepts certificates from the authorities in a file.
   *
   * @param revocations a file with a certificate revocation list of each authority
   */
  record Authorities(Path file, Optional<Path> revocations) implements Trust {
    public Authorities(Path file) {
      this(file, Optional.empty());
    }
  }

  /** Accepts any certificate. The connection is encrypted, but the server is not verified. */
  record Anyone() implements Trust {}

  /** The authorities in the file, or else those of Java. */
  static Trust of(Optional<Path> file) {
    return file.<Trust>map(Authorities::new).orElseGet(OfJava::new);
  }
}
