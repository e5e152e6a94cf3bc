package dev.millrace.targets.kafka.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

  @ParameterizedTest
  @CsvSource({
    "POLICY_VIOLATION, Rejected",
    "TOPIC_AUTHORIZATION_FAILED, Rejected",
    "THROTTLING_QUOTA_EXCEEDED, Temporary",
    "INVALID_REPLICATION_FACTOR, Unexplained",
    "UNKNOWN_SERVER_ERROR, Unexplained"
  })
  void blamesATopicOnlyIfTheErrorNamesIt(Errors answer, String diagnosis) {
    MillraceException failure =
        Failure.transientFailure("MR-KAFKA-NO-TOPIC", "", answer.exception());
    assertThat(KafkaErrors.diagnose(failure, Namespace.NONE).getClass().getSimpleName())
        .isEqualTo(diagnosis);
  }
}
