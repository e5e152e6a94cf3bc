package dev.millrace.sink.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class TimeLimitTest {
  private Duration time = Duration.ZERO;
  private final TimeLimit limit = new TimeLimit(Duration.ofMinutes(5), () -> time.toNanos());

  @Test
  void doublesOnceForEachConnectionUpToAMaximum() {
    Duration first = limit.next();
    limit.exceeded(first);
    limit.exceeded(first);
    assertThat(limit.next()).hasMinutes(10);
    limit.exceeded(limit.next());
    assertThat(limit.next()).hasMinutes(15);
  }

  @Test
  void returnsToTheUsualLengthAfterAQuietTime() {
    limit.exceeded(limit.next());
    time = Duration.ofMinutes(29);
    assertThat(limit.next()).hasMinutes(10);
    time = Duration.ofMinutes(30);
    assertThat(limit.next()).hasMinutes(5);
  }
}
