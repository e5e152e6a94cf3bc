package dev.millrace.targets.kafka;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.lab.Lab;
import dev.millrace.sink.Sink;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.records.RecordMaker;
import dev.millrace.targets.kafka.topics.TopicAdmin;
import dev.millrace.targets.kafka.write.KafkaSink;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.TargetStoreContractTest;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/**
 * What every checkpoint store keeps to, by the topic that the sink's transactions write as well.
 */
@NeedsServers
@GuardsData
class KafkaCheckpointStoreTest extends TargetStoreContractTest {
  private final String name = Lab.freshName("store");

  private KafkaTarget config(String pipeline) {
    return Topics.config(Lab.kafka(), name + "." + pipeline, MisfitPolicy.STOP);
  }

  @Override
  protected CheckpointStore openStore(String pipeline) {
    return config(pipeline).parts().positions().orElseThrow().open(pipeline);
  }

  @Override
  protected void writeNewerFormat(String pipeline) throws Exception {
    KafkaTarget config = config(pipeline);
    new Clients(config, "test")
        .write(
            List.of(
                new ProducerRecord<>(
                    config.stateTopic(),
                    RecordMaker.utf8("state"),
                    RecordMaker.utf8("{\"format\": 2, \"term\": 1}"))));
  }

  @Override
  protected Sink openSink(String pipeline) {
    return new KafkaSink(config(pipeline), SinkContext.of(pipeline));
  }

  @Override
  protected ThrowingCallable backUp() throws Exception {
    KafkaTarget config = config(PIPELINE);
    String topic = config.stateTopic();
    List<ProducerRecord<byte[], byte[]>> records =
        new Topics(config)
            .records(topic).stream()
                .map(it -> new ProducerRecord<>(topic, it.key(), it.value()))
                .toList();
    return () -> {
      try (Administrator administrator = new Administrator(config);
          Admin admin = new Clients(config, "test").admin()) {
        administrator.delete(topic);
        new TopicAdmin(config, admin).ensure(topic);
      }
      new Clients(config, "test").write(records);
    };
  }

  @Override
  protected long bytesWrittenBy(String pipeline, Runnable work) throws Exception {
    long before = stateBytes(config(pipeline));
    work.run();
    return stateBytes(config(pipeline)) - before;
  }

  private static long stateBytes(KafkaTarget config) {
    return new Topics(config)
        .records(config.stateTopic()).stream().mapToLong(it -> it.value().length).sum();
  }

  @Override
  protected boolean isAnythingThere() {
    KafkaTarget config = config(PIPELINE);
    try (Admin admin = new Clients(config, "test").admin()) {
      return new TopicAdmin(config, admin).exists(config.stateTopic());
    } catch (ExecutionException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
