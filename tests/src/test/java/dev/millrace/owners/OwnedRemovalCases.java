package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.model.Filters;
import org.junit.jupiter.api.Test;

/** Adds what holds if the target records the owners of its tables. */
abstract class OwnedRemovalCases extends RemovalCases {
  @Test
  void theFileOfANeighbourLeadsToTheRecordsAndTheNeighbourKeepsItsOwn() throws Exception {
    OwnerCases.insert(source, "orders", 0, 2);
    OwnerCases.insert(source, "visits", 0, 2);
    pipeline(name, "").start().awaitConsistent().close();
    Neighbour heir = pipeline(name + "_heir", ", collections: [orders]").start().awaitConsistent();

    assertThat(heir.command("remove", "--yes", name + "_typo").err())
        .contains("a file that still has the pipeline");
    String report = remove(heir, name);
    assertThat(report).contains("the resume position", "visits").doesNotContain("orders");
    dropAsAdvised(report);
    assertThat(remove(heir, name)).contains("1 dropped table", "source and rules");

    OwnerCases.insert(source, "orders", 2, 3);
    heir.awaitRows("orders", 3).close();
    assertThat(heir.command("verify").code()).isZero();
  }

  @Test
  void keptRowsAndPrivateFieldsStayProtectedAgainstAnyName() throws Exception {
    String masked = ", private: {mask: [n]}";
    OwnerCases.insert(source, "orders", 0, 3);
    Neighbour archive = pipeline(name, OwnerCases.ARCHIVE + masked);
    archive.start().awaitConsistent().close();
    source.getCollection("orders").deleteOne(Filters.eq(0));
    remove(archive);

    Neighbour mirror = pipeline(name + "_mirror", masked).start();
    assertThat(mirror.awaitSuspended("orders")).contains("keeps rows");
    mirror.close();
    Neighbour plain = pipeline(name + "_plain", OwnerCases.ARCHIVE).start();
    assertThat(plain.awaitSuspended("orders")).contains("private fields");
    plain.close();
    assertThat(pipeline(name, masked).start().awaitStopped().message()).contains("kept rows");
    assertThat(pipeline(name, OwnerCases.ARCHIVE).start().awaitStopped().message())
        .contains("private fields");

    OwnerCases.insert(source, "orders", 3, 4);
    archive.start().awaitConsistent().awaitRows("orders", 4);
  }
}
