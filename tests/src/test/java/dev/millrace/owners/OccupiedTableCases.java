package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.model.Filters;
import dev.millrace.cli.Ran;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How a collection waits for a table that another program has filled, and gets it. */
abstract class OccupiedTableCases extends OtherProgramCases {

  @Test
  void overwriteTakesThePresentTablesButNoLaterOne() throws Exception {
    plant("orders");
    plant("drafts");
    List<String> drafts = planted("drafts");
    insert("orders", 0, 3);
    Neighbour shop = pipeline("", "", "");
    assertThat(shop.command("check").out()).contains("MR-TABLE-FOREIGN", "orders", "not ready");
    assertThat(shop.start().awaitSuspended("orders")).contains("orders", "--overwrite");

    shop.startOverwriting().awaitConsistent();

    assertThat(shop.keys("orders")).containsExactlyInAnyOrder("0", "1", "2");
    insert("drafts", 0, 3);
    assertThat(shop.awaitSuspended("drafts")).contains("drafts", "--overwrite");
    assertThat(planted("drafts")).isEqualTo(drafts);
    source.getCollection("drafts").drop();
    awaitDelivery(shop);
    shop.close();
    Ran verified = shop.command("verify");
    assertThat(verified.code()).as(verified.toString()).isZero();
  }

  @Test
  void aClaimOfADroppedCollectionDoesNotCoverALaterTableOfItsName() throws Exception {
    insert("orders", 0, 3);
    Neighbour shop = pipeline("", "", "").start().awaitConsistent();
    source.getCollection("orders").drop();
    awaitDelivery(shop);
    plant("orders");
    List<String> before = planted("orders");

    insert("orders", 0, 3);

    assertThat(shop.awaitSuspended("orders")).contains("--overwrite");
    assertThat(planted("orders")).isEqualTo(before);
  }

  @Test
  void anArchiveWaitsAsAWholeAndThenMissesNoDocument() throws Exception {
    plant("events");
    List<String> before = planted("events");
    Neighbour archive = pipeline(OwnerCases.ARCHIVE, "", "").start().awaitConsistent();

    insert("events", 2, 5);
    source.getCollection("events").deleteOne(Filters.eq(2));

    assertThat(archive.awaitStopped().message()).contains("events", "--overwrite");
    assertThat(planted("events")).isEqualTo(before);
    archive.startOverwriting().awaitRows("events", 5);
    assertThat(archive.keys("events")).containsExactlyInAnyOrder("1", "2", "3", "4", "100");
  }

  @Test
  void aPipelineWithoutSnapshotsWritesBesideTheRows() throws Exception {
    plant("orders");
    Neighbour changes = pipeline("", "", ", snapshot: never").start();

    insert("orders", 2, 3);

    changes.awaitRows("orders", 3);
  }
}
