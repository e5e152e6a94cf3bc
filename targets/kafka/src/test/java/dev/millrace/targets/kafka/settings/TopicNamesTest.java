package dev.millrace.targets.kafka.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TopicNamesTest {
  private static Set<Namespace> collectionsOf(String template, String topic) {
    return new TopicNames(template, false).collectionsOf(Set.of(topic));
  }

  @Test
  void readsTheCollectionFromTheNameOfItsTopic() {
    Namespace files = new Namespace("shop", "fs.files");
    assertThat(collectionsOf("{database}.{collection}", "shop.fs.files")).containsExactly(files);
    assertThat(collectionsOf("cdc.{collection}.{database}", "cdc.fs.files.shop"))
        .containsExactly(files);
    assertThat(collectionsOf("{database}.{database}-{collection}", "shop.shop-fs.files"))
        .containsExactly(files);
  }

  @Test
  void returnsEveryReadingOfAnAmbiguousName() {
    assertThat(collectionsOf("{database}_{collection}", "a_b_c"))
        .containsExactlyInAnyOrder(new Namespace("a", "b_c"), new Namespace("a_b", "c"));
  }

  @Test
  void findsNothingInOtherTopicsOrWithoutTheDatabase() {
    assertThat(collectionsOf("cdc.{database}.{collection}", "cdcXshop.users")).isEmpty();
    assertThat(collectionsOf("{collection}", "users")).isEmpty();
  }
}
