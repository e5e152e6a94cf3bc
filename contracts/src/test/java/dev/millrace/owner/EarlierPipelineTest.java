package dev.millrace.owner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EarlierPipelineTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");

  @Test
  void theOldNameOfARenamedPipelineOwnsNothing() {
    assertThat(owners(ran("old", 10, 20, false), ran("next", 20, 90, false)))
        .containsExactly("next");
  }

  @Test
  void pipelinesThatRanSideBySideShareTheTable() {
    assertThat(owners(ran("east", 10, 90, false), ran("west", 30, 40, false)))
        .containsExactly("east", "west");
  }

  @Test
  void aPipelineThatLeftTheCollectionYieldsToOneThatFollowsIt() {
    assertThat(owners(ran("shop", 10, 90, false), ran("imports", 30, 90, true)))
        .containsExactly("shop");
  }

  private static List<String> owners(EarlierPipeline... users) {
    return EarlierPipeline.claimOf("orders", List.of(users)).pipelines();
  }

  private static EarlierPipeline ran(
      String name, long snapshotSecond, long lastSecond, boolean isLeft) {
    EarlierPipeline.Use use =
        new EarlierPipeline.Use(ORDERS, null, isLeft, snapshotSecond << Integer.SIZE);
    return new EarlierPipeline(
        Writer.named(name), Map.of("orders", use), lastSecond << Integer.SIZE);
  }
}
