package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.connect.mongokafka.MongoKafkaConfig;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.model.Namespace;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharedTopicsTest {
  private static final String ROUTER =
      "transforms=r transforms.r.type=~RegexRouter transforms.r.regex=";

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "topic.prefix=a ; ''",
        "topic.namespace.map={'*':'all'} ; logs orders users",
        "topic.namespace.map={'shop':'store'} ; ''",
        "topic.namespace.map={'shop.orders':'shop.users'} ; orders users",
        "topic.namespace.map={'/shop.logs.*':'logs'} ; logs",
        "topic.namespace.map={'shop.orders':'sales','shop.later':'sales'} ; orders",
        ROUTER + "shop.(.*) transforms.r.replacement=$1 ; ''",
        ROUTER + "[^.]*.(.*) transforms.r.replacement=$1 database= ; logs orders users",
        ROUTER + "shop.(orders|users) transforms.r.replacement=sales ; orders users",
        "transforms=t transforms.t.type=~ExtractField$Key ; ''",
        "transforms=t transforms.t.type=~TimestampRouter ; logs orders users",
        "transforms=t transforms.t.type=io.debezium.connector.mongodb.transforms.outbox.MongoEventRouter ; logs orders users",
      })
  void findsTheCollectionsThatCanShareATopic(String settings, String shared) {
    CapturePlan plan = MongoKafkaConfig.of(WorkerSteps.settings("database=shop " + settings));
    Set<Namespace> existing =
        Stream.of("logs", "orders", "users")
            .map(it -> new Namespace("shop", it))
            .collect(Collectors.toSet());
    Set<Namespace> found =
        new SharedTopics(plan.format()::topic, plan.heartbeat().worker())
            .among(existing, plan.source().scope());
    assertThat(found.stream().map(Namespace::collection).sorted().collect(Collectors.joining(" ")))
        .isEqualTo(shared);
  }
}
