package dev.millrace.source.mongo;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.millrace.lab.Lab;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Term;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A resume position that does not record its collections, as at the first start of a way back. */
@NeedsServers
@SystemTest
class UnknownScopeTest {
  private final Reading r = new Reading(Lab.mongo(), Lab.freshName("unknown"));

  @Test
  void isNotReportedAsAChangeOfSettings() {
    assertThat(loggedWhenResuming("other/*")).anyMatch(it -> it.contains("have changed"));
    assertThat(loggedWhenResuming("")).noneMatch(it -> it.contains("have changed"));
  }

  private List<String> loggedWhenResuming(String scope) {
    List<String> lines = new ArrayList<>();
    Thread test = Thread.currentThread();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            // Other tests share the logger.
            if (Thread.currentThread().equals(test)) {
              lines.add(event.getFormattedMessage());
            }
          }
        };
    Logger logger = (Logger) LoggerFactory.getLogger(MongoSourceOpener.class);
    Level level = logger.getLevel();
    appender.start();
    logger.addAppender(appender);
    logger.setLevel(Level.INFO);
    try (Source before = r.now()) {
      Checkpoint stored = Checkpoint.initial(before.opened(), Term.NONE, "", scope);
      r.opener().open(Optional.of(stored), new StartFrom.Now(), CopyState.Edits.NONE).close();
    } finally {
      logger.setLevel(level);
      logger.detachAppender(appender);
    }
    return lines;
  }
}
