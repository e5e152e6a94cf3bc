package dev.millrace.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.bench.cluster.Schedule.Fault;
import dev.millrace.bench.cluster.Schedule.Step;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class ScheduleTest {
  private static final long MINUTES = 10 * 60_000L;

  @Test
  void sameSeedGivesTheSameSchedule() {
    assertThat(Schedule.draw(7, MINUTES)).isEqualTo(Schedule.draw(7, MINUTES));
    assertThat(Schedule.draw(7, MINUTES)).isNotEqualTo(Schedule.draw(8, MINUTES));
  }

  @Test
  void everyFailureHappensAndEnds() {
    List<Step> steps = Schedule.draw(1, MINUTES);
    assertThat(steps.stream().map(Step::fault).collect(Collectors.toSet()))
        .isEqualTo(EnumSet.allOf(Fault.class));
    assertThat(steps).extracting(Step::atMillis).isSorted();
    assertThat(steps.stream().filter(Step::begins)).hasSize(steps.size() / 2);
  }

  @Test
  void failuresOfOneServerDoNotOverlap() {
    Map<Integer, Fault> hurt = new HashMap<>();
    for (Step step : Schedule.draw(1, MINUTES)) {
      if (step.fault().compareTo(Fault.STEP_DOWN) >= 0) {
        continue;
      }
      if (step.begins()) {
        assertThat(hurt.put(step.instance(), step.fault())).isNull();
      } else {
        assertThat(hurt.remove(step.instance())).isEqualTo(step.fault());
      }
    }
    assertThat(hurt).isEmpty();
  }
}
