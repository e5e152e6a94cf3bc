package dev.millrace.tls;

import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Warning;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the TLS context for the current content of the files. Renewed files get a new context,
 * because the old one would resume its sessions, and so keep using the old certificates.
 * Thread-safe.
 */
final class Renewal {
  private static final Logger LOG = LoggerFactory.getLogger(Renewal.class);

  private final Trust trust;
  private final Optional<Identity> identity;

  /** A library's own thread can open a connection, and knows no pipeline. */
  private final Runnable warn = LogContext.inherited(this::logProblem);

  private TlsFiles files;
  private SSLContext context;
  private @Nullable String lastLoggedProblem;

  Renewal(Trust trust, Optional<Identity> identity) throws TlsFileException {
    this.trust = trust;
    this.identity = identity;
    this.files = TlsFiles.read(trust, identity);
    this.context = files.context();
  }

  /**
   * Keeps the last context while the files are unusable, as between the two writes of a renewal.
   */
  synchronized SSLContext current() {
    try {
      TlsFiles present = TlsFiles.read(trust, identity);
      if (!present.equals(files)) {
        context = present.context();
        files = present;
        LOG.debug("Read renewed TLS files");
      }
      lastLoggedProblem = null;
    } catch (TlsFileException e) {
      if (!Objects.equals(e.getMessage(), lastLoggedProblem)) {
        lastLoggedProblem = e.getMessage();
        warn.run();
      }
    }
    return context;
  }

  private void logProblem() {
    Warning.of(
            "MR-TLS-FILE",
            "Millrace uses the TLS files that it read earlier, because {}",
            lastLoggedProblem)
        .log(Renewal.class);
  }
}
