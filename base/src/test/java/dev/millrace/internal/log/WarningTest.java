package dev.millrace.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class WarningTest {
  private static final Namespace USERS = new Namespace("shop", "users");
  private static final Warning KEPT =
      Warning.of("MR-ROWS-KEPT", "{collection} is old", USERS).advice("Drop it");

  private final Logger logger = (Logger) LoggerFactory.getLogger(WarningTest.class);
  private final ListAppender<ILoggingEvent> log =
      new ListAppender<>() {
        @Override
        protected void append(ILoggingEvent event) {
          event.prepareForDeferredProcessing();
          super.append(event);
        }
      };

  @BeforeEach
  void listen() {
    log.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
  }

  @Test
  void aThreadThatAPipelineStartsLogsWithItsFields() {
    try (ExecutorService threads =
        Executors.newThreadPerTaskExecutor(LogContext.inheriting(Thread.ofVirtual()))) {
      for (String name : List.of("a", "b")) {
        LogContext.ofPipeline(name, () -> threads.execute(() -> KEPT.log(WarningTest.class))).run();
      }
    }

    assertThat(log.list)
        .extracting(ILoggingEvent::getMDCPropertyMap)
        .containsExactlyInAnyOrder(
            Map.of("pipeline", "a", "code", "MR-ROWS-KEPT", "collection", "shop.users"),
            Map.of("pipeline", "b", "code", "MR-ROWS-KEPT", "collection", "shop.users"));
  }

  @Test
  void theNextLineHasOnlyTheFieldsOfItsThread() {
    LogContext.ofPipeline(
            "a",
            () -> {
              KEPT.ofPipeline("b").log(WarningTest.class);
              logger.warn("next");
            })
        .run();

    assertThat(log.list.getFirst().getMDCPropertyMap()).containsEntry("pipeline", "b");
    assertThat(log.list.getLast().getMDCPropertyMap()).isEqualTo(Map.of("pipeline", "a"));
    assertThat(LogContext.pipeline()).isEmpty();
  }

  @Test
  void logsItsCause() {
    KEPT.log(WarningTest.class, new IllegalStateException("why"));

    assertThat(log.list.getFirst().getFormattedMessage())
        .isEqualTo("MR-ROWS-KEPT: shop.users is old. Drop it");
    assertThat(log.list.getFirst().getThrowableProxy().getMessage()).isEqualTo("why");
  }

  @Test
  void warnsOnceForEachTextOrKey() {
    WarnOnce once = new WarnOnce(WarningTest.class);
    once.warn(KEPT);
    once.warn(KEPT.finding());
    once.warn(USERS, () -> KEPT.in("first"));
    once.warn(USERS, () -> KEPT.in("second"));

    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly(KEPT.toString(), KEPT.in("first").toString());
  }

  @Test
  void onlyTheRiskKeepsTheAdviceFromBeingLeftOut() {
    Warning first = KEPT.advice("DELETE it");
    Warning next = first.in("next");

    assertThat(next.line().after(first.line()).toString()).endsWith("(advice as above)");
    assertThat(next.risk(Warning.Risk.DELETES).line().after(first.line()))
        .hasToString(next.toString());
    assertThat(next.risk(Warning.Risk.EXPOSES).line().after(first.line()))
        .hasToString(next.toString());
  }

  @Test
  void eachOfTwoEqualFindingsKeepsItsOwnWarning() {
    Warning urgent = KEPT.in("a finding").risk(Warning.Risk.DELETES);
    Finding first = urgent.finding();
    Finding second = urgent.ofPipeline("other").finding();

    assertThat(Warning.from(first)).isEqualTo(urgent);
    assertThat(Warning.from(second)).isEqualTo(urgent.ofPipeline("other"));
  }

  @Test
  void thePartsDoNotDistinguishAFindingFromOneWithTheSameText() {
    Finding plain = Finding.warning(KEPT.code(), "shop.users is old. Drop it");

    assertThat(KEPT.finding())
        .isEqualTo(plain)
        .hasSameHashCodeAs(plain)
        .hasToString(plain.toString());
  }

  @Test
  void aPluginsFindingStaysAsItIs() {
    assertThat(Warning.from(Finding.warning("X", "{table} {}. Drop it")).line().fact())
        .hasToString("X: {table} {}. Drop it");
  }
}
