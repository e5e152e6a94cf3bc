package dev.millrace.writer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.targets.SinkContext;
import dev.millrace.testing.Changes;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.Guards;
import dev.millrace.writer.internal.PipelineFormat;
import dev.millrace.writer.records.RowRecords;
import dev.millrace.writer.storage.StorageCalls;
import dev.millrace.writer.storage.internal.OwnerRecords;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PipelineFormatTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Namespace ITEMS = new Namespace("shop", "items");
  private static final Term TERM = new Term(1);

  private final MemoryTarget target = new MemoryTarget();
  private final Changes source = new Changes();

  private void run(String pipeline, Set<Namespace> collections, Change change) {
    DeclaredTypes types =
        new DeclaredTypes() {
          @Override
          public Map<String, ColumnType> of(Namespace collection) {
            return Map.of();
          }

          @Override
          public boolean replicates(Namespace collection, CopyState.Edits edits) {
            return collections.contains(collection);
          }
        };
    try (Sink sink = target.open(SinkContext.of(pipeline).withTypes(types))) {
      sink.fence(TERM, Optional.empty());
      Parcel batch = Guards.guarded(sink).newParcel();
      batch.add(change);
      CopyState copied = CopyStates.copied(collections.toArray(Namespace[]::new));
      batch.send(source.checkpoint(TERM).with(copied)).await();
    }
  }

  private Change insertInto(Namespace collection) {
    return source.insert(collection, BsonDocument.parse("{_id: 1}"));
  }

  private void createOrders(boolean isNative) {
    target.nativeSetting = Optional.of(isNative);
    run("first", Set.of(ORDERS), insertInto(ORDERS));
    target.nativeSetting = Optional.empty();
  }

  /** Leaves what a release without the record has stored. */
  private void deleteRecord() {
    StorageCalls calls = new StorageCalls(target.openStorage("first"), new Escalation());
    OwnerRecords owners = RowRecords.of(calls, "first").owners();
    assertThat(owners.read(Set.of("format first"))).hasSize(1);
    owners.delete("format first");
  }

  private boolean isNative(String pipeline, Namespace collection) {
    return PipelineFormat.isNative(target.openStorage(pipeline), pipeline, collection::equals);
  }

  @Test
  void aNewPipelineIsNativeAndReadingStoresNothing() {
    assertThat(isNative("first", ORDERS)).isTrue();
    assertThat(target.stored).isEmpty();

    run("first", Set.of(ORDERS), insertInto(ORDERS));

    assertThat(target.formats).containsEntry("orders", true);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theFormatOfAnEarlierReleaseOutlastsADrop(boolean wasNative) {
    createOrders(wasNative);
    deleteRecord();
    assertThat(isNative("first", ORDERS)).isEqualTo(wasNative);

    run("first", Set.of(ORDERS), source.drop(ORDERS));
    assertThat(target.formats).doesNotContainKey("orders");
    run("first", Set.of(ORDERS), insertInto(ORDERS));

    assertThat(target.formats).containsEntry("orders", wasNative);
  }

  @Test
  void anEarlierPipelineWithoutTablesKeepsTheOlderFormat() {
    createOrders(false);
    run("first", Set.of(ORDERS), source.drop(ORDERS));
    deleteRecord();

    assertThat(isNative("first", ORDERS)).isFalse();
  }

  @Test
  void theLastSettingStays() {
    createOrders(false);
    createOrders(true);

    assertThat(isNative("first", ORDERS)).isTrue();
  }

  @Test
  void anEarlierPipelineWithBothFormatsKeepsTheOlderOne() {
    createOrders(false);
    target.nativeSetting = Optional.of(true);
    run("first", Set.of(ORDERS, ITEMS), insertInto(ITEMS));
    target.nativeSetting = Optional.empty();
    deleteRecord();

    assertThat(isNative("first", ITEMS)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyASuccessorInheritsTheFormat(boolean hasRecord) {
    createOrders(false);
    if (!hasRecord) {
      deleteRecord();
    }
    Namespace users = new Namespace("shop", "users");

    run("neighbour", Set.of(users), insertInto(users));
    run("successor", Set.of(ORDERS, ITEMS), insertInto(ITEMS));

    assertThat(target.formats).containsEntry("users", true).containsEntry("items", false);
    assertThat(isNative("successor", ITEMS)).isFalse();
  }
}
