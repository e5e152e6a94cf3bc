package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.targets.Cutover;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a cut-over reports as left in the source. */
@NeedsServers
@SystemTest
class NotMovedTest extends MongoFixture {
  @Test
  void doesNotListItsOwnDatabaseAsNotMoved() {
    deliver(started(), source.insert(ORDERS, doc(1, "a")));
    Cutover.Followed nothing =
        new Cutover.Followed(
            Set::of,
            name -> false,
            (name, document) -> document,
            () -> new Cutover.Patterns(List.of(), List.of()));

    try (Cutover cutover =
        place.config().parts().cutovers().orElseThrow().open("orders", nothing)) {
      assertThat(String.join(" ", cutover.review().notes()).split(",? "))
          .contains(place.database("shop").getName())
          .doesNotContain(place.config().database());
    }
  }
}
