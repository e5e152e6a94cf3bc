package dev.millrace.owner;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.checkpoint.internal.scope.RowRules;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The owner has the hosts "mongo", and a collection with the UUID 1. */
class NamesakesTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");

  @ParameterizedTest
  @CsvSource({
    "admin:1, admin:2, mongo, 1",
    "admin:1, admin:2, other, ",
    "rs0, admin:1, other, 2",
    "rs0, rs0, other, 2",
    "rs0/user:x:1, rs0/user:x:2, mongo, 2"
  })
  void anotherServerIsRefused(String ownersId, String id, String hosts, @Nullable Long uuid) {
    assertThatThrownBy(() -> start(ownersId, id, hosts, uuid))
        .hasMessageContaining("has the same name");
  }

  @ParameterizedTest
  @CsvSource({
    "admin:1, admin:1, other, 2",
    "admin:1, rs0, other, 1",
    "rs0, rs0, mongo, 2",
    "rs0, rs0, other, ",
    "rs0/user:x:1, rs0/user:x:2, other, 1"
  })
  void aServerThatMayHaveMovedPasses(
      String ownersId, String id, String hosts, @Nullable Long uuid) {
    assertThatCode(() -> start(ownersId, id, hosts, uuid)).doesNotThrowAnyException();
  }

  /**
   * @param uuid of the collection in the starting pipeline's source; null if it may not be listed
   */
  private static void start(String ownersId, String id, String hosts, @Nullable Long uuid) {
    Writer owner = new Writer("shop", ownersId, "mongo", RowRules.NONE, false, "");
    Claim claim = new Claim(List.of("shop"), ORDERS, new UUID(1, 1), Claim.State.FOLLOWED);
    Namesakes.refuseUnlessMoved(
        new MemoryOwners("shop", Map.of("shop", owner), Map.of("orders", claim)),
        id,
        hosts,
        () -> Optional.ofNullable(uuid).map(it -> Map.of(ORDERS, new UUID(1, it))));
  }
}
