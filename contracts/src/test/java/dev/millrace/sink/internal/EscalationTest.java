package dev.millrace.sink.internal;

import static dev.millrace.sink.internal.Escalation.Cure.BLAME;
import static dev.millrace.sink.internal.Escalation.Cure.RECONNECT;
import static dev.millrace.sink.internal.Escalation.Cure.REPEAT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Escalation.Cure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EscalationTest {
  private static final Diagnosis ORDERS =
      new Diagnosis.Unexplained(new Namespace("shop", "orders"));
  private static final Diagnosis ITEMS = new Diagnosis.Unexplained(new Namespace("shop", "items"));

  private long nanos;
  private final Escalation escalation = new Escalation(() -> nanos, this::pass);

  private void pass(Duration time) {
    nanos += time.toNanos();
  }

  private void reconnectAfter(Duration time) {
    pass(time);
    escalation.connected();
  }

  /** The cures for a request that always fails. */
  private List<Cure> cures(Diagnosis error) {
    return cures(error, Duration.ZERO);
  }

  private List<Cure> cures(Diagnosis error, Duration failsAfter) {
    Escalation.Attempts attempts = escalation.attempts();
    List<Cure> cures = new ArrayList<>();
    do {
      pass(failsAfter);
      cures.add(attempts.after(error));
    } while (cures.getLast() == REPEAT);
    return cures;
  }

  @Test
  void neverBlamesForAPassingError() {
    for (int i = 0; i < 100; i++) {
      assertThat(cures(Diagnosis.PASSING)).startsWith(REPEAT).endsWith(RECONNECT);
      reconnectAfter(Duration.ofSeconds(5));
    }
  }

  @Test
  void repeatsNeitherARejectedRequestNorOneOfUnknownOutcome() {
    assertThat(cures(Diagnosis.REJECTED)).containsExactly(BLAME);
    assertThat(cures(Diagnosis.DISCONNECTED)).containsExactly(RECONNECT);
  }

  @Test
  void blamesForAnUnexplainedErrorOnlyIfItPersists() {
    assertThat(cures(ORDERS)).startsWith(REPEAT).endsWith(RECONNECT);
    reconnectAfter(Duration.ofSeconds(6));
    assertThat(cures(ORDERS)).endsWith(RECONNECT);
    reconnectAfter(Escalation.PATIENCE);
    assertThat(cures(ORDERS)).startsWith(REPEAT).endsWith(BLAME);
  }

  @Test
  void triesANewConnectionHoweverLongTheErrorLasts() {
    cures(ORDERS);
    pass(Escalation.PATIENCE);
    assertThat(cures(ORDERS)).endsWith(RECONNECT);
  }

  @Test
  void blamesATableWhoseRequestsFailSlowly() {
    Duration statementTimeout = Duration.ofSeconds(30);
    assertThat(cures(ORDERS, statementTimeout)).endsWith(RECONNECT);
    reconnectAfter(Duration.ofSeconds(1));
    assertThat(cures(ORDERS, statementTimeout)).endsWith(BLAME);
  }

  @Test
  void forgetsAnErrorThatHasPassed() {
    cures(ORDERS);
    reconnectAfter(Duration.ofMinutes(2));
    assertThat(cures(ORDERS)).endsWith(RECONNECT);
  }

  @Test
  void holdsUpThePipelineOnlyOnceForTablesThatStayBroken() {
    cures(ORDERS);
    reconnectAfter(Escalation.PATIENCE);
    assertThat(cures(ORDERS)).endsWith(BLAME);
    assertThat(cures(ITEMS)).endsWith(RECONNECT);
    reconnectAfter(Duration.ZERO);
    assertThat(cures(ITEMS)).endsWith(BLAME);
    pass(Duration.ofMinutes(5));
    assertThat(cures(ORDERS)).endsWith(BLAME);
  }
}
