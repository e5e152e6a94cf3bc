package dev.millrace.tls;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A certificate or key cannot be used. The message is for users, and names the file. */
public final class TlsFileException extends IOException {
  private final boolean mismatch;

  private TlsFileException(String message, boolean mismatch, @Nullable Throwable cause) {
    super(message, cause);
    this.mismatch = mismatch;
  }

  TlsFileException(String message, @Nullable Throwable cause) {
    this(message, false, cause);
  }

  TlsFileException(String message) {
    this(message, false, null);
  }

  static TlsFileException mismatch(Identity identity) {
    return new TlsFileException(
        "the key in %s does not belong to the certificate in %s. During a renewal this passes when both are replaced"
            .formatted(identity.key(), identity.certificate()),
        true,
        null);
  }

  /** Returns the error for a failure to create Java's default TLS context. */
  public static TlsFileException ofJavasStores(Exception cause) {
    return new TlsFileException(
        "Java cannot open a store that the properties javax.net.ssl.* name: check its path and password",
        cause);
  }

  /** Whether key and certificate are both valid but do not match, as in the middle of a renewal. */
  public boolean isMismatch() {
    return mismatch;
  }

  /**
   * @param server what the files are for, such as "MongoDB"
   */
  public MillraceException failure(String server) {
    String text = "cannot use the TLS files for %s: %s".formatted(server, getMessage());
    return mismatch
        ? Failure.transientFailure("MR-TLS-KEY-MISMATCH", text, this)
        : Failure.fatal("MR-TLS-FILE", text, this);
  }
}
