package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.api.ApiJson;
import dev.millrace.checkpoint.internal.age.TableAge;
import dev.millrace.engine.CollectionActivity;
import dev.millrace.http.CollectionRows.Order;
import dev.millrace.model.Namespace;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class CollectionRowsTest {
  private static final Namespace USERS = new Namespace("shop", "users");
  private static final Namespace EVENTS = new Namespace("shop", "events");
  private static final Instant AT = Instant.parse("2026-01-02T07:50:56.309Z");

  private static JsonNode page(Order order, String search, Optional<Map<Namespace, Long>> letters) {
    Map<Namespace, CollectionActivity> changes =
        Map.of(USERS, new CollectionActivity(5, AT), EVENTS, new CollectionActivity(9, AT));
    CollectionRows rows =
        new CollectionRows(FakePipeline.someCopied(), changes, Map.of(), letters, any -> List.of());
    return ApiJson.MAPPER
        .valueToTree(rows.page(search, order, 0, 3, Disclosure.ALL))
        .get("collections");
  }

  private static List<String> names(Order order) {
    return page(order, "", Optional.of(Map.of(USERS, 2L))).findValuesAsString("name");
  }

  @Test
  void showsTheOldestTablesFirst() {
    Map<Namespace, TableAge> ages =
        Map.of(
            new Namespace("shop", "users"),
            new TableAge(Optional.of("2026-01-01T00:00:00Z"), 90),
            new Namespace("shop", "orders"),
            new TableAge(Optional.empty(), 5));
    CollectionRows rows =
        new CollectionRows(
            FakePipeline.someCopied(), Map.of(), ages, Optional.empty(), any -> List.of());

    assertThat(rows.page("", CollectionRows.Order.AGE, 0, 3, Disclosure.ALL).collections())
        .map(it -> it.snapshot())
        .map(it ->
            "%s %s %s"
                .formatted(it.name(), it.ageSeconds().orElse(null), it.completeUpTo().orElse(null)))
        .containsExactly(
            "shop.users 90 2026-01-01T00:00:00Z", "shop.orders 5 null", "shop.secrets null null");
  }

  @Test
  void sortsByWhatIsAskedFor() {
    assertThat(names(Order.TROUBLE)).containsExactly("shop.secrets", "shop.users", "shop.orders");
    assertThat(names(Order.NAME)).containsExactly("shop.events", "shop.orders", "shop.secrets");
    assertThat(names(Order.CHANGES)).containsExactly("shop.events", "shop.users", "shop.orders");
    assertThat(names(Order.DEAD_LETTERS)).startsWith("shop.users");
  }

  @Test
  void hasCollectionsWithoutASnapshotAndClaimsNoZeroThatItDoesNotKnow() {
    JsonNode events = page(Order.NAME, " EVE", Optional.empty()).get(0);
    assertThat(events.get("status").asString()).isEqualTo("none");
    assertThat(events.get("changes").asLong()).isEqualTo(9);
    assertThat(events.get("last_change").asString()).isEqualTo("2026-01-02T07:50:56Z");
    assertThat(events.get("dead_letters").isNull()).isTrue();
  }
}
