package dev.millrace.targets.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.targets.Target;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.faults.Fault;
import dev.millrace.testing.faults.FaultContractTest;
import dev.millrace.testing.faults.FaultTrigger;
import dev.millrace.testing.faults.FaultyTarget;
import dev.millrace.testing.faults.SocketFaults;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.bson.BsonDocument;

@GuardsData
class KafkaFaultsTest extends FaultContractTest {
  @Override
  protected List<String> passingErrors() {
    return List.of(
        "COORDINATOR_LOAD_IN_PROGRESS",
        "INVALID_REPLICATION_FACTOR", // Also while brokers are fenced.
        "KAFKA_STORAGE_ERROR",
        "NOT_CONTROLLER",
        "NOT_ENOUGH_REPLICAS",
        "NOT_LEADER_OR_FOLLOWER",
        "THROTTLING_QUOTA_EXCEEDED",
        "UNKNOWN_TOPIC_OR_PARTITION", // Also from a broker whose metadata is behind.
        "UNKNOWN_SERVER_ERROR");
  }

  @Override
  protected List<Fault> otherFaults() {
    return List.of(
        new Fault.AnswerLost(), new Fault.Hangs(), new Fault.AnswerReplaced("REQUEST_TIMED_OUT"));
  }

  @Override
  protected FaultyTarget newTarget(String name, FaultTrigger trigger) throws IOException {
    SocketFaults proxy = new SocketFaults(Lab.kafka().port(), trigger::next, KafkaFrames::new);
    KafkaTarget config = KafkaFrames.target(proxy, name + ".state");
    return new FaultyTarget() {
      @Override
      public Target target() {
        return config;
      }

      @Override
      public Collection<BsonDocument> documents(Namespace collection) {
        List<ConsumerRecord<byte[], byte[]>> records =
            new Topics(config).records(collection.toString());
        assertThat(records)
            .filteredOn(it -> it.value() != null)
            .extracting(it ->
                Topics.text(it.key())
                    + " "
                    + Topics.text(it.headers().lastHeader("version").value()))
            .doesNotHaveDuplicates();
        Map<String, BsonDocument> compacted = new HashMap<>();
        for (ConsumerRecord<byte[], byte[]> it : records) {
          compacted.compute(
              Topics.text(it.key()),
              (key, old) ->
                  it.value() == null ? null : BsonDocument.parse(Topics.text(it.value())));
        }
        return compacted.values();
      }

      @Override
      public void close() {
        try (proxy;
            Admin admin = new Clients(config, "test").admin()) {
          admin
              .deleteTopics(
                  admin.listTopics().names().get().stream()
                      .filter(it -> it.startsWith(name + "."))
                      .toList())
              .all()
              .get();
        } catch (ExecutionException | InterruptedException e) {
          throw new IllegalStateException("cannot delete the topics of " + name, e);
        }
      }
    };
  }
}
