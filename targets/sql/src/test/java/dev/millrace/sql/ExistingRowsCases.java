package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.Changes;
import dev.millrace.testing.SnapshotMarkers;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Rows that were there before a pipeline came. */
public abstract class ExistingRowsCases {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Term TERM = new Term(1);

  private final Changes source = new Changes();
  private Optional<Sink> sink = Optional.empty();

  protected abstract FreshDatabase place();

  @AfterEach
  void close() {
    sink.ifPresent(Sink::close);
  }

  private void start(String pipeline) {
    close();
    Sink opened = place().open(TableOptions.USUAL, pipeline);
    sink = Optional.of(opened);
    opened.fence(TERM, Optional.empty());
  }

  private void deliver(Change... changes) {
    Parcel parcel = sink.orElseThrow().newParcel();
    for (Change change : changes) {
      parcel.add(change);
    }
    parcel.send(source.checkpoint(TERM).with(CopyState.NEW)).await();
  }

  private void make() {
    execute(
        "CREATE TABLE orders (id TEXT PRIMARY KEY, document %s, version TEXT)"
            .formatted(place().documentType()));
    execute("INSERT INTO orders (id, document) VALUES ('1', '{}'), ('7', '{}')");
  }

  private void execute(String sql) {
    new Reading(place()).execute(sql);
  }

  private List<String> ids(String table) {
    return new Reading(place()).lines("SELECT id FROM %s ORDER BY id".formatted(table));
  }

  private void snapshot() {
    Generation next = source.generation();
    deliver(
        SnapshotMarkers.reset(ORDERS, next),
        source.read(ORDERS, new BsonDocument("_id", new BsonInt32(1)), next),
        SnapshotMarkers.swept(ORDERS, next));
    assertThat(ids("orders")).containsExactly("1");
  }

  @Test
  void savesTheRowsOfAPersonBeforeASnapshotDeletesThem() {
    make();
    start("orders");
    snapshot();
    assertThat(ids("orders_before_millrace")).containsExactly("7");
    snapshot();
    assertThat(place().tables()).doesNotContain("orders_before_millrace_2");
  }
}
