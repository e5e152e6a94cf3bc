package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.Map;
import java.util.UUID;
import org.bson.BsonDocument;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** After the first start, the source gets a collection whose name the target already uses. */
@NeedsServers
@GuardsData
class MongoForeignDocumentsTest extends MongoFixture {
  private static final CopyState COPIED = CopyStates.copied(ORDERS);

  private Sink sink;

  @BeforeEach
  void startBesideForeignDocuments() {
    place.collection(ITEMS).insertOne(doc(1, "own"));
    sink = started();
    deliver(sink, COPIED, source.insert(ORDERS, doc(1, "a")));
  }

  @Test
  void suspendsOnlyThatCollectionUntilTheSourceDropsIt() {
    deliver(sink, COPIED, source.insert(ITEMS, doc(1, "b")), source.insert(ORDERS, doc(2, "b")));
    assertThat(sink.suspended()).containsOnlyKeys(ITEMS);
    assertThat(sink.suspended().get(ITEMS)).contains("sink.namespaces", "--overwrite");
    assertThat(documents(ORDERS)).hasSize(2);

    sink = started();
    deliver(sink, COPIED, source.drop(ITEMS));
    assertThat(sink.suspended()).isEmpty();
    assertThat(documents(ITEMS)).containsExactly(doc(1, "own"));
  }

  @Test
  void doesNotRenameOverThem() {
    deliver(sink, COPIED, source.rename(ORDERS, ITEMS));

    assertThat(sink.suspended()).containsKey(ITEMS);
    assertThat(documents(ITEMS)).containsExactly(doc(1, "own"));
  }

  @Test
  void keepsThemWhenScansFindAndLoseTheCollection() {
    CollectionCopy found = CollectionCopy.pending(new UUID(0, 9), source.generation(), true);
    snapshot(found);
    assertThat(sink.suspended()).containsOnlyKeys(ITEMS);

    snapshot(found.again());
    assertThat(sink.suspended()).isEmpty();
    assertThat(documents(ITEMS)).containsExactly(doc(1, "own"));
  }

  @Test
  void knowsItsOwnDocumentsAfterARenameToAnotherDatabase() {
    Namespace archived = new Namespace("archive", "orders");
    deliver(sink, COPIED, source.rename(ORDERS, archived));
    deliver(sink, COPIED, source.insert(archived, doc(2, "b")));

    assertThat(documents(archived)).hasSize(2);
  }

  @Test
  void knowsItsOwnDocumentsIfAnEarlierVersionLeftNoRecord() {
    place.own("collections").deleteMany(new BsonDocument());
    deliver(started(), COPIED, source.insert(ORDERS, doc(2, "b")));

    assertThat(documents(ORDERS)).hasSize(2);
  }

  private void snapshot(CollectionCopy items) {
    CopyState state = COPIED.updating(Map.of(ITEMS, items));
    Generation generation = source.generation();
    deliver(sink, state, new Change.Reset(ITEMS, generation));
    deliver(sink, state, new Change.Swept(ITEMS, generation));
  }
}
