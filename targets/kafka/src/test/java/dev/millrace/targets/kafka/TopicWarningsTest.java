package dev.millrace.targets.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Finding;
import dev.millrace.targets.kafka.settings.Compression;
import dev.millrace.targets.kafka.settings.HeaderForm;
import dev.millrace.targets.kafka.settings.TopicNames;
import dev.millrace.targets.kafka.settings.ValueForm;
import dev.millrace.targets.kafka.topics.TopicCatalog;
import dev.millrace.targets.kafka.topics.TopicFacts;
import dev.millrace.targets.kafka.topics.TopicWarnings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TopicWarningsTest {
  @Test
  void namesSettingsThatAnExistingTopicDoesNotHave() {
    assertThat(warnings(0, 0)).isEmpty();
    assertThat(warnings(2, 1)).isEmpty();
    assertThat(warnings(6, 1)).singleElement().asString().contains("sink.partitions", "with 2");
    assertThat(warnings(2, 3)).singleElement().asString().contains("sink.replicas", "with 1");
  }

  private static List<Finding> warnings(int partitions, int replicas) {
    KafkaTarget config =
        new KafkaTarget(
            List.of("localhost:1"),
            new TopicNames("t", false),
            "state",
            ValueForm.EVENT,
            JsonMode.RELAXED,
            HeaderForm.PLAIN,
            true,
            Compression.LZ4,
            partitions,
            replicas,
            MisfitPolicy.DEAD_LETTER,
            Map.of());
    return new TopicWarnings(config)
        .of(
            "t",
            new TopicCatalog.Topic("t", "", 2, 0),
            new TopicFacts("t", "", 2, 1, Set.of(), Optional.empty(), List.of()));
  }
}
