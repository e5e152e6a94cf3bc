package dev.millrace.targets.kafka;

import static org.awaitility.Awaitility.await;

import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.topics.TopicAdmin;
import dev.millrace.targets.kafka.topics.TopicFacts;
import dev.millrace.targets.kafka.topics.TopicSurvey;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Changes topics as an administrator does. Each method returns when the broker shows the change.
 */
final class Administrator implements AutoCloseable {
  private final Admin admin;
  private final TopicAdmin topics;

  Administrator(KafkaTarget config) {
    this.admin = new Clients(config, "administrator").admin();
    this.topics = new TopicAdmin(config, admin);
  }

  void create(String topic, int partitions, Map<String, String> settings) throws Exception {
    admin
        .createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(settings)))
        .all()
        .get();
    await().until(() -> topics.exists(topic));
  }

  /** Creates a topic with the broker's default size limit. */
  void createForOneMegabyte(String topic) throws Exception {
    create(topic, 1, Map.of());
  }

  void delete(String topic) throws Exception {
    Uuid id = admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).topicId();
    admin.deleteTopics(List.of(topic)).all().get();
    await()
        .until(() ->
            admin.listTopics().listings().get().stream().noneMatch(it -> it.topicId().equals(id)));
  }

  void grow(String topic, int partitions) throws Exception {
    admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions))).all().get();
    await().until(() -> facts(topic).partitions() == partitions);
  }

  void set(String topic, String setting, String value) throws Exception {
    ConfigResource resource = TopicSurvey.resource(topic);
    AlterConfigOp change =
        new AlterConfigOp(new ConfigEntry(setting, value), AlterConfigOp.OpType.SET);
    admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    await()
        .until(() ->
            admin
                .describeConfigs(List.of(resource))
                .all()
                .get()
                .get(resource)
                .get(setting)
                .value()
                .equals(value));
  }

  /**
   * Removes records as retention does.
   *
   * @param before an offset; -1 for all
   */
  void expire(String topic, long before) throws Exception {
    admin
        .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(before)))
        .all()
        .get();
  }

  TopicFacts facts(String topic) throws Exception {
    return topics.find(topic).orElseThrow();
  }

  @Override
  public void close() {
    admin.close();
  }
}
