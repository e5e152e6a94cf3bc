package dev.millrace.targets;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.owner.OwnedTables;
import dev.millrace.table.TableView;
import dev.millrace.testing.Forwarding;
import org.junit.jupiter.api.Test;

class TargetPartsTest {
  private final OwnedTables owned = Forwarding.stub(OwnedTables.class);
  private final TargetParts withOwners = TargetParts.NONE.withOwners(_ -> owned);

  @Test
  void theViewWithTheOwnersIsAlsoThatOfTheTables() {
    assertThat(withOwners.tables().orElseThrow().open("shop")).isSameAs(owned);
  }

  /** A comparison prefers the view with the owners, and would not use the new one. */
  @Test
  void anotherViewReplacesBoth() {
    TableView plain = Forwarding.stub(TableView.class);

    TargetParts parts = withOwners.withTables(_ -> plain);

    assertThat(parts.tables().orElseThrow().open("shop")).isSameAs(plain);
    assertThat(parts.owners()).isEmpty();
    assertThat(withOwners.owners()).isPresent();
  }

  @Test
  void withoutItsTablesATargetHasNoViewAtAll() {
    assertThat(withOwners.without(TargetParts.Tables.class).types()).isEmpty();
  }
}
