package dev.millrace.targets.nats.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sink.internal.Escalation;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LinkTrafficTest {
  private Duration time = Duration.ZERO;
  private final Escalation escalation = new Escalation();
  private final LinkTraffic traffic = new LinkTraffic(() -> time.toNanos(), escalation);

  @Test
  void waitsForTheBatchThatWasSentAheadButNotForConfirmedOnes() {
    traffic.sent(4_000_000);
    traffic.requestBegins(1);
    traffic.sent(1_000_000);
    assertThat(traffic.beginWait().limit()).hasSeconds(15);

    traffic.answered(1);
    traffic.requestBegins(2);
    assertThat(traffic.beginWait().limit()).hasSeconds(7);

    traffic.answered(2);
    assertThat(traffic.beginWait().limit()).hasSeconds(5);
  }

  @Test
  void waitsWhileALargeReplyArrives() {
    traffic.registerRead(9_000_000);
    LinkTraffic.Wait wait = traffic.beginWait();

    traffic.registerRead(3_000_000);
    time = Duration.ofSeconds(10);
    assertThat(wait.isOver()).isFalse();

    time = Duration.ofSeconds(11);
    assertThat(wait.isOver()).isTrue();
  }

  @Test
  void waitsLongerOnTheConnectionAfterATimeout() {
    traffic.timedOut();
    LinkTraffic next = new LinkTraffic(() -> time.toNanos(), escalation);

    assertThat(next.beginWait().limit()).hasSeconds(10);
  }
}
