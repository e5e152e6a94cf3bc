package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Parcel;
import dev.millrace.sink.Sink;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.Changes;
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

  /** What {@code check} says. */
  protected abstract Optional<Finding> found(String pipeline);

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

  private void make(String more) {
    execute(
        "CREATE TABLE orders (id TEXT PRIMARY KEY, document %s%s)"
            .formatted(place().documentType(), more));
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
        new Change.Reset(ORDERS, next),
        source.read(ORDERS, new BsonDocument("_id", new BsonInt32(1)), next),
        new Change.Swept(ORDERS, next));
    assertThat(ids("orders")).containsExactly("1");
  }

  @Test
  void savesTheRowsOfAPersonBeforeASnapshotDeletesThem() {
    make(", version TEXT");
    start("orders");
    snapshot();
    assertThat(ids("orders_before_millrace")).containsExactly("7");
    snapshot();
    assertThat(place().tables()).doesNotContain("orders_before_millrace_2");
  }

  @Test
  void savesTheRowsOfAPersonsTableWithoutVersions() {
    make("");
    start("orders");
    snapshot();
    assertThat(ids("orders_before_millrace")).containsExactly("1", "7");
    snapshot();
    assertThat(place().tables()).doesNotContain("orders_before_millrace_2");
  }

  @Test
  void warnsOfRowsThatThePipelineDidNotWrite() {
    assertThat(found("orders")).isEmpty();
    make(", version TEXT");
    execute("CREATE TABLE theirs (id INTEGER PRIMARY KEY)");
    Finding warning = found("orders").orElseThrow();
    assertThat(warning.message()).contains("write: orders. ");
    assertThat(warning.level()).isEqualTo(Finding.Level.WARNING);
    assertThat(warning.code()).isEqualTo(place().dialect().code("OVER"));
    start("orders");
    deliver(source.insert(ORDERS, new BsonDocument("_id", new BsonInt32(1))));
    assertThat(found("orders")).isEmpty();
    assertThat(found("other")).as("no other pipeline can delete the owner's rows").isEmpty();
  }
}
