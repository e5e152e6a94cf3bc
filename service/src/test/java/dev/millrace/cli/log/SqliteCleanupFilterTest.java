package dev.millrace.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;

class SqliteCleanupFilterTest {
  @Test
  void theLogShowsAFailedLoadButNoFailedCleanup() {
    LoggerContext context = new LoggerContext();
    new LogSetup().configure(context);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    Logger driver = context.getLogger("org.sqlite.SQLiteJDBCLoader");
    driver.setAdditive(false);
    driver.addAppender(log);

    driver.error("Failed to delete old native lib", new NoSuchFileException("libsqlitejdbc.so"));
    driver.error("Failed to load native library", new UnsatisfiedLinkError());

    assertThat(log.list)
        .extracting(ILoggingEvent::getMessage)
        .containsExactly("Failed to load native library");
  }
}
