package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import org.junit.jupiter.api.Test;

/** Adds what matters if each pipeline has its checkpoint in its own source. */
abstract class StorageOwnerCases extends OwnerCases {

  @Test
  void aNamesakeWithAnotherSourceDoesNotStopTheOwner() throws Exception {
    insert(production, "orders", 0, 2);
    insert(staging, "orders", 100, 101);
    Neighbour owner = ofProduction(database, "").start().awaitConsistent();
    Neighbour namesake = pipeline(database, Lab.standalone(), ", scan: auto", "", "");

    // Only its second term would be above the owner's.
    namesake.start().awaitStopped();
    assertThat(namesake.start().awaitStopped().message()).contains("has the same name");

    insert(production, "orders", 2, 3);
    owner.awaitRows("orders", 3);
  }

  @Test
  void theCatalogOfAnEarlierReleaseProtectsItsTables() throws Exception {
    insert(production, "orders", 0, 2);
    insert(staging, "orders", 100, 101);
    Neighbour owner = ofProduction("production", "").start().awaitConsistent();
    owner.close();
    forgetOwners();

    assertThat(ofStaging().start().awaitSuspended("orders")).contains("pipeline production");

    insert(production, "orders", 2, 3);
    owner.start().awaitRows("orders", 3).awaitConsistent();
  }

  @Test
  void twoRegionsWithoutSnapshotsContinueAfterTheUpgrade() throws Exception {
    collectTwoRegions();
  }
}
