package dev.millrace.targets.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.KafkaServer;
import dev.millrace.lab.Lab;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.topics.TopicAdmin;
import dev.millrace.targets.kafka.topics.TopicSurvey;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import dev.millrace.testing.faults.SocketFaults;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new topic never accepts less than the broker's default, here 10 MB. */
@NeedsServers
@SystemTest
class KafkaNewTopicSizeTest {
  private static final long DEFAULT = 10_000_000;

  @AutoClose private static KafkaServer broker;

  @BeforeAll
  static void startBroker() {
    broker = KafkaServer.builder().settings("message.max.bytes=" + DEFAULT).start();
  }

  @ParameterizedTest
  @CsvSource({
    "200000000, true, 104857600",
    "200000000, false, 104857600",
    "17000000, true, 16777216",
    "17000000, false, " + DEFAULT,
    DEFAULT + ", true, " + DEFAULT,
    DEFAULT + ", false, " + DEFAULT
  })
  void takesTheLargestSizeThatIsKnownToBeNoSmaller(
      int policy, boolean mayReadSettings, long expected) throws Exception {
    Predicate<AbstractRequest> isRefused =
        HostedKafkaTest.setting((name, value) ->
                name.equals("max.message.bytes") && Integer.parseInt(value) > policy)
            .or(it -> !mayReadSettings && it.apiKey() == ApiKeys.DESCRIBE_CONFIGS);
    String topic = Lab.freshName("shop");
    try (SocketFaults proxy =
        HostedKafkaTest.refusing(broker.port(), Errors.POLICY_VIOLATION, isRefused)) {
      KafkaTarget config = KafkaFrames.target(proxy, "millrace." + topic);
      try (Admin admin = new Clients(config, "test").admin()) {
        TopicAdmin topics = new TopicAdmin(config, admin);
        topics.ensureInternal(config.stateTopic());
        topics.ensure(topic);
      }
    }
    ConfigResource resource = TopicSurvey.resource(topic);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.address()))) {
      assertThat(
              admin
                  .describeConfigs(List.of(resource))
                  .all()
                  .get()
                  .get(resource)
                  .get("max.message.bytes")
                  .value())
          .isEqualTo(Long.toString(expected));
    }
  }
}
