package dev.millrace.targets.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.Failure;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.settings.Compression;
import dev.millrace.targets.kafka.topics.TopicSettings;
import dev.millrace.testing.SystemTest;
import dev.millrace.testing.faults.Fault;
import dev.millrace.testing.faults.SocketFaults;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A real broker behind a proxy that enforces the rules of a hosted one. */
@SystemTest
class HostedKafkaTest extends PipelineFixture {
  @AutoClose private SocketFaults proxy;

  private void refuse(Errors answer, Predicate<AbstractRequest> which) throws IOException {
    proxy = refusing(Lab.kafka().port(), answer, which);
    config = KafkaFrames.target(proxy, "millrace." + database);
  }

  static SocketFaults refusing(int broker, Errors answer, Predicate<AbstractRequest> which)
      throws IOException {
    return new SocketFaults(
        broker,
        error -> Optional.of(new Fault.Refused(error)),
        port ->
            new KafkaFrames(port, it -> Optional.of(it).filter(which).map(any -> answer.name())));
  }

  static Predicate<AbstractRequest> setting(BiPredicate<String, String> which) {
    return request ->
        request instanceof CreateTopicsRequest create
            && create.data().topics().stream()
                .flatMap(it -> it.configs().stream())
                .anyMatch(it -> which.test(it.name(), it.value()));
  }

  private static Predicate<AbstractRequest> compressionOtherThan(String accepted) {
    return request ->
        request instanceof ProduceRequest produce
            && produce.data().topicData().stream()
                .flatMap(it -> it.partitionData().stream())
                .map(it -> ((MemoryRecords) it.records()).firstBatch().compressionType().name)
                .anyMatch(it -> !it.equals(accepted));
  }

  private void assertDelivers() {
    assertThat(checked(users)).isEmpty();
    assertThat(start()).isEmpty();
    deliver(inserts(2));
    assertThat(keys(topic)).containsExactlyInAnyOrder("0", "1");
    assertThat(start()).isPresent();
  }

  @ParameterizedTest
  @CsvSource({
    "POLICY_VIOLATION, 8388608, true, 8388608",
    "INVALID_CONFIG, 8388608, false, 8388608",
    "INVALID_REQUEST, 0, false, 1048588"
  })
  void doesWithoutTopicSettings(Errors answer, int limit, boolean hasSegments, long expected)
      throws Exception {
    refuse(
        answer,
        setting((name, value) ->
            name.equals("max.message.bytes")
                ? Integer.parseInt(value) > limit
                : name.equals("segment.bytes") && !hasSegments));
    assertDelivers();
    assertThat(administrator.facts(config.stateTopic()).settings())
        .hasValueSatisfying(it -> {
          assertThat(it.maxMessageBytes()).isEqualTo(expected);
          assertThat(it.isCompacted()).isTrue();
        });
    assertThat(administrator.facts(topic).settings().map(TopicSettings::maxMessageBytes))
        .hasValue(expected);
  }

  @Test
  void asksForARefusedSizeOnlyForTheFirstCollection() throws Exception {
    AtomicInteger refusals = new AtomicInteger();
    refuse(
        Errors.POLICY_VIOLATION,
        setting((name, value) ->
            name.equals("max.message.bytes")
                && Integer.parseInt(value) > 20 << 20
                && refusals.incrementAndGet() > 0));
    start();
    deliver(source.insert(users, document(1, 1)));
    refusals.set(0);
    deliver(source.insert(items, document(1, 1)));
    assertThat(refusals).hasValue(0);
    assertThat(administrator.facts(items.toString()).settings().map(TopicSettings::maxMessageBytes))
        .hasValue(20L << 20);
  }

  @Test
  void stopsIfTheStateTopicMayNotBeCompacted() throws IOException {
    refuse(Errors.POLICY_VIOLATION, setting((name, value) -> name.equals("cleanup.policy")));
    Failure failure = failure(this::start);
    assertThat(failure).isInstanceOf(Failure.Fatal.class);
    assertThat(failure.code()).isEqualTo("MR-KAFKA-STATE-REFUSED");
    assertThat(failure.message())
        .contains("refuses the state topic " + config.stateTopic() + " with cleanup.policy=compact")
        .endsWith("--partitions 1 --config cleanup.policy=compact`");
  }

  @ParameterizedTest
  @CsvSource({"UNSUPPORTED_COMPRESSION_TYPE, GZIP", "UNSUPPORTED_FOR_MESSAGE_FORMAT, NONE"})
  void findsACompressionThatIsAccepted(Errors answer, Compression accepted) throws IOException {
    refuse(answer, compressionOtherThan(accepted.type()));
    assertDelivers();
    assertThat(Clients.compression(config)).isEqualTo(accepted);
  }

  @Test
  void stopsIfNoRecordsAreAccepted() throws IOException {
    refuse(Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT, ProduceRequest.class::isInstance);
    Failure failure = failure(this::start);
    assertThat(failure).isInstanceOf(Failure.Fatal.class);
    assertThat(failure.message()).contains("refuses transactional records");
  }

  @Test
  void stopsIfTheStateDoesNotFit() throws IOException {
    refuse(Errors.MESSAGE_TOO_LARGE, ProduceRequest.class::isInstance);
    assertThat(failure(this::start).code()).isEqualTo("MR-KAFKA-STATE-TOO-LARGE");
  }

  @ParameterizedTest
  @CsvSource({"DESCRIBE_TRANSACTIONS, POLICY_VIOLATION", "DESCRIBE_CONFIGS, INVALID_REQUEST"})
  void doesWithoutOptionalRequests(ApiKeys request, Errors answer) throws IOException {
    refuse(answer, it -> it.apiKey() == request);
    assertDelivers();
  }
}
