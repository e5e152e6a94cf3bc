package dev.millrace.source.internal.exact;

import dev.millrace.source.Source;
import java.util.Optional;

/** A change stream that can report the cluster times at which its changes' documents were read. */
public interface TimedSource extends Source {
  /** Empty if the server or the settings prevent that. */
  Optional<DocumentTimes> documentTimes();

  static Optional<DocumentTimes> timesOf(Source source) {
    return source instanceof TimedSource timed ? timed.documentTimes() : Optional.empty();
  }
}
