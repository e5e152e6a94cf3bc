package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

@NeedsServers
@GuardsData
class EmptyFilterTest {
  @Test
  void checkWarnsOfAFilledCollectionThatTheFilterLeavesEmpty() {
    Reading r = new Reading(Lab.mongo(), Lab.freshName("filter")).subset("{paid: true}", "{}");
    r.in("orders").insertMany(List.of(doc("{paid: true}"), doc("{paid: false}")));
    r.in("users").insertOne(doc("{name: 'Ada'}"));
    r.db().createCollection("empty");

    assertThat(new Preflight(r.options(), Optional.empty()).run())
        .filteredOn(it -> it.code().equals("MR-FILTER-EMPTY"))
        .singleElement()
        .asString()
        .contains(".users,", "source.per_collection");
  }
}
