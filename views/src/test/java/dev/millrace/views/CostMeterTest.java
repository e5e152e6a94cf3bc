package dev.millrace.views;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CostMeterTest {
  @Test
  void theShareCoversTheLastMinuteOrTheTimeSinceTheStart() {
    AtomicLong second = new AtomicLong();
    CostMeter meter = new CostMeter(() -> SECONDS.toNanos(second.get()));
    second.set(9);
    meter.count(SECONDS.toNanos(1));
    meter.countStep(SECONDS.toNanos(2));
    meter.countStep(0);
    assertThat(meter.cost().share()).isEqualTo(0.3);
    second.set(68);
    assertThat(meter.cost().share()).isEqualTo(0.05);
    second.set(69);
    assertThat(meter.cost().share()).isZero();
    assertThat(meter.cost().lastUpdate()).contains(Duration.ofSeconds(2));
  }
}
