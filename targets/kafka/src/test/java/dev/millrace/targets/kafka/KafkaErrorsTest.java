package dev.millrace.targets.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KafkaErrorsTest {
  @ParameterizedTest
  @EnumSource(names = {"PRODUCER_FENCED", "INVALID_PRODUCER_EPOCH", "INVALID_TXN_STATE"})
  void knowsEachAnswerToATransactionThatTheBrokerHasEnded(Errors answer) {
    assertThat(KafkaErrors.isFenced(new KafkaException(answer.exception()))).isTrue();
  }

  @Test
  void takesNoOtherErrorForOne() {
    assertThat(KafkaErrors.isFenced(Errors.REQUEST_TIMED_OUT.exception())).isFalse();
  }
}
