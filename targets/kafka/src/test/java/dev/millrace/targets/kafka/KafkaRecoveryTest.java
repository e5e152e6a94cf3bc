package dev.millrace.targets.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.lab.Lab;
import dev.millrace.model.Failure;
import dev.millrace.model.Term;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.client.KafkaErrors;
import dev.millrace.targets.kafka.client.WriteTimeouts;
import dev.millrace.targets.kafka.write.KafkaSink;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.faults.Fault;
import dev.millrace.testing.faults.SocketFaults;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Failed reads, time limits, and waits that only the engine ends. */
@GuardsData
class KafkaRecoveryTest extends PipelineFixture {
  private final Map<String, Fault> faults = new ConcurrentHashMap<>();
  private final Set<String> requests = ConcurrentHashMap.newKeySet();
  private SocketFaults proxy;

  @BeforeEach
  void startProxy() throws IOException {
    proxy = new SocketFaults(Lab.kafka().port(), this::faultOf, KafkaFrames::new);
    config = KafkaFrames.target(proxy, config.stateTopic());
  }

  private Optional<Fault> faultOf(String request) {
    requests.add(request);
    return Optional.ofNullable(faults.get(request));
  }

  @AfterEach
  void stopProxy() {
    stop();
    proxy.close();
  }

  @Test
  void noticesLostRecordsAfterAStartThatCouldNotReadTheSettings() throws Exception {
    administrator.create(topic, 1, Map.of("cleanup.policy", "delete", "retention.ms", "-1"));
    start();
    deliver(inserts(3));
    stop();
    administrator.expire(topic, 2);
    faults.put("DescribeConfigs", new Fault.Refused("UNKNOWN_SERVER_ERROR"));
    assertThat(pendingAfterStart()).isEmpty();
    faults.clear();
    assertThat(pendingAfterStart()).containsExactly(users);
  }

  @Test
  void takesAFailedReadForNoEvidenceOfAFirstStart() {
    faults.put("DescribeTransactions", new Fault.Refused("UNKNOWN_SERVER_ERROR"));
    assertThat(failure(this::start)).isInstanceOf(Failure.Transient.class);
  }

  @Test
  void endsAHangingCommitOfTheStoreWhenClosed() {
    faults.put("EndTxn", new Fault.Hangs());
    CheckpointStore positions = config.parts().positions().orElseThrow().open("test");
    Future<?> begun =
        CompletableFuture.runAsync(() -> positions.begin(new CheckpointStore.Owner("test", "")));
    await().until(() -> requests.contains("EndTxn"));
    positions.close();
    await().until(begun::isDone);
    assertThat(begun.exceptionNow()).hasMessageContaining("closed");
  }

  @Test
  void allowsALongerTransactionAfterOneHasTimedOut() throws Exception {
    Escalation escalation = new Escalation();
    new WriteTimeouts(escalation)
        .failed(Errors.INVALID_PRODUCER_EPOCH.exception(), Duration.ofSeconds(70));
    String id = config.stateTopic();
    try (KafkaSink next = new KafkaSink(config, SinkContext.of("test").withWatchdog(escalation));
        Admin admin = new Clients(config, "test").admin()) {
      escalation.connected();
      next.fence(new Term(1), Optional.empty());
      assertThat(
              admin.describeTransactions(List.of(id)).description(id).get().transactionTimeoutMs())
          .isEqualTo(120_000);
    }
  }

  @Test
  void namesTheSettingIfTheBrokerRejectsTheTransactionTimeout() {
    faults.put("InitProducerId", new Fault.Refused("INVALID_TRANSACTION_TIMEOUT"));
    assertThat(failure(this::start).code()).isEqualTo("MR-KAFKA-PROPERTIES");
  }

  @Test
  void triesAgainIfANewClientCannotResolveTheBrokers() {
    KafkaException e =
        new KafkaException(
            new ConfigException("No resolvable bootstrap urls given in bootstrap.servers"));
    assertThat(KafkaErrors.properties(config, e).failure()).isInstanceOf(Failure.Transient.class);
  }
}
