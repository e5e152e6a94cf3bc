package dev.millrace.engine.internal.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.PipelineState;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.model.Failure;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StopRequestsTest {
  @ParameterizedTest
  @ValueSource(strings = {"MR-POSITION-SHARED", "MR-POSITION-FOREIGN"})
  void theStopOfARefusedPipelineDoesNotReachTheStateOfItsNamesake(String code) {
    StopRequests requests = new StopRequests();
    requests.enable(() -> {});
    requests.ledBy(SoloLeadership.LEAD);

    requests.stop(new PipelineState.Stopped(Failure.fatal(code, "of another").failure()));

    // Storing the stop would need a plan, and fail without one.
    assertThat(requests.store(null).toString()).contains("of another");
  }
}
