package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.lab.SearchServer;
import dev.millrace.targets.opensearch.LiveSearch;
import dev.millrace.testing.RepeatsInherited;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The owners of search indexes. */
@RepeatsInherited(
    except = {
      "aJobThatRanBeforeTheUpgradeKeepsNoDropFromTheTable",
      "aLateRenameLeavesTheTableOfTheNewNameToItsOwner",
      "aNamesakeWithAnotherSourceDoesNotStopTheOwner",
      "aNewCollectionIsLeftToTheRunningPipelineThatMasksIt",
      "aNewCollectionWaitsForThePipelineThatMasksItWhileThatIsDown",
      "aSuccessorThatRepeatsARenameLosesNoRow",
      "anotherSourceGetsATableOnlyWithOverwrite",
      "neitherTheDropOfAViewNorARepairTouchesItsTable",
      "theCatalogOfAnEarlierReleaseProtectsItsTables",
      "twoRegionsWithoutSnapshotsContinueAfterTheUpgrade"
    })
class SearchOwnersTest extends StorageOwnerCases {
  @AutoClose private final LiveSearch search = new LiveSearch(SearchServer.Product.OPENSEARCH);
  private String prefix = search.prefix;

  @Override
  String sink() {
    return "type: opensearch, url: '%s', prefix: %s".formatted(search.url, prefix);
  }

  @Override
  void forgetOwners() {
    search.ids("millrace_state").stream()
        .filter(it -> it.startsWith("owner"))
        .forEach(it -> search.call("DELETE ~millrace_state/_doc/" + it));
  }

  @Test
  void aCheckpointOfAnEarlierReleaseLetsARenamedPipelineFollow() throws IOException {
    insert(production, "orders", 0, 2);
    Neighbour old = pipeline("old", Lab.mongo(), "", "", ", checkpoint: sink");
    old.start().awaitConsistent().close();
    forgetOwners();
    insert(production, "orders", 2, 3);

    ofProduction("next", "").start().awaitRows("orders", 3);

    assertThat(old.command("rebuild", "orders").err())
        .contains("MR-TABLE-FOREIGN", "pipeline next");
  }

  @Test
  void anotherPrefixGetsAnIndexOnlyWhenItsMarkIsRemoved() throws IOException {
    insert(production, "orders", 0, 5);
    insert(staging, "orders", 100, 102);
    insert(staging, "trials", 0, 1);
    Neighbour owner = pipeline("production", Lab.mongo(), "", ", indexes: {orders: b_orders}", "");
    owner.start().awaitConsistent().close();
    prefix += "b_";
    Neighbour other = ofStaging();

    assertThat(other.command("check").out()).contains("MR-TABLE-FOREIGN");
    String reason = other.start().awaitSuspended("orders");
    other.awaitRows("trials", 1).close();
    assertThat(owner.keys("orders")).hasSize(5);

    search.call(
        "DELETE ~b_orders/_alias/" + reason.replaceAll(".*remove the alias ([-\\w]+).*", "$1"));
    other.startOverwriting().awaitRows("orders", 2);
  }
}
