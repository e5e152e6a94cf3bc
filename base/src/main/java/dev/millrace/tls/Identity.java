package dev.millrace.tls;

import dev.millrace.settings.Secret;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The files with which one side of a connection proves who it is. Both may be the same file.
 *
 * @param certificate the certificate, and those of intermediate authorities
 * @param password of the key, if it is encrypted
 */
public record Identity(Path certificate, Path key, Optional<Secret> password) {
  public Identity(Path certificate, Path key) {
    this(certificate, key, Optional.empty());
  }
}
