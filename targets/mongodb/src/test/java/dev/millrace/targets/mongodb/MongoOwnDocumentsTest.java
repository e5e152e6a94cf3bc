package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.Guards;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import org.bson.BsonDocument;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The pipeline does not take its own documents for another program's. */
@NeedsServers
@GuardsData
class MongoOwnDocumentsTest extends MongoFixture {
  private static final CopyState COPIED = CopyStates.copied(ORDERS);

  private Sink sink;

  @BeforeEach
  void writeOrders() {
    sink = Guards.guarded(started());
    deliver(sink, COPIED, source.insert(ORDERS, doc(1, "a")));
  }

  @Test
  void knowsItsOwnDocumentsAfterARenameToAnotherDatabase() {
    Namespace archived = new Namespace("archive", "orders");
    deliver(sink, COPIED, source.rename(ORDERS, archived));
    deliver(Guards.guarded(started()), COPIED, source.insert(archived, doc(2, "b")));

    assertThat(documents(archived)).hasSize(2);
  }

  @Test
  void knowsItsOwnDocumentsIfAnEarlierVersionLeftNoRecord() {
    place.own("collections").deleteMany(new BsonDocument());
    deliver(Guards.guarded(started()), COPIED, source.insert(ORDERS, doc(2, "b")));

    assertThat(documents(ORDERS)).hasSize(2);
  }
}
