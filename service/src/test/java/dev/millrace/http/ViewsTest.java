package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.internal.log.Warning;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ViewsTest {
  @Test
  void alikeChangesShareANoticeIfTheirMessagesNeedNoToken() {
    ShownPipeline shop = new ShownPipeline("shop");
    shop.postponedChanges =
        Stream.of("a", "b", "c")
            .map(it -> Warning.of("MR-TABLE-TEST", "table {table} waits", it).finding())
            .toList();

    assertThat(Views.notices(shop, Disclosure.PUBLIC))
        .hasSize(1)
        .isEqualTo(Views.notices(shop, Disclosure.ALL));
  }
}
