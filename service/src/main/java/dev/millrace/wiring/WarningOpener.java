package dev.millrace.wiring;

import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.source.CopySource;
import dev.millrace.source.Origin;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the findings of a check once, when a pipeline has opened its source for the first time. */
final class WarningOpener implements SourceOpener {
  private static final Logger LOG = LoggerFactory.getLogger(WarningOpener.class);

  private final SourceOpener opener;
  private final Function<CopyState.Edits, List<Finding>> check;
  private final AtomicBoolean hasBegunCheck = new AtomicBoolean();

  WarningOpener(SourceOpener opener, Function<CopyState.Edits, List<Finding>> check) {
    this.opener = opener;
    this.check = check;
  }

  @Override
  public Connecting connect() {
    Connecting connecting = opener.connect();
    return new Connecting() {
      @Override
      public Source open(Optional<Checkpoint> checkpoint, StartFrom first, CopyState.Edits edits) {
        Source source = connecting.open(checkpoint, first, edits);
        if (!hasBegunCheck.getAndSet(true)) {
          // The check can take seconds. A failover, or a restart with the same rules, must not
          // wait.
          if (checkpoint.filter(it -> it.scope().equals(source.scope())).isPresent()) {
            Thread.ofVirtual()
                .name("millrace-fields")
                .start(LogContext.inherited(() -> logFindings(edits)));
          } else {
            logFindings(edits);
          }
        }
        return source;
      }

      @Override
      public void close() {
        connecting.close();
      }
    };
  }

  private void logFindings(CopyState.Edits edits) {
    try {
      for (Finding it : check.apply(edits)) {
        if (it.level() == Finding.Level.OK) {
          LOG.info("{}", it.message());
        } else {
          Warning.from(it).log(WarningOpener.class);
        }
      }
    } catch (RuntimeException e) {
      // The pipeline works without the check, and its next start tries again.
      hasBegunCheck.set(false);
      LOG.debug("cannot compare the settings with the documents: {}", e.getMessage());
    }
  }

  @Override
  public Source open(Optional<Checkpoint> checkpoint, StartFrom first, CopyState.Edits edits) {
    return opener.open(checkpoint, first, edits);
  }

  @Override
  public CopySource copying(CopyState.Edits edits) {
    return opener.copying(edits);
  }

  @Override
  public Origin origin(CopyState.Edits edits) {
    return opener.origin(edits);
  }
}
