package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.SinkContext;
import dev.millrace.testing.Changes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Errors that name neither a document nor a table, and that come more than once. */
public abstract class RecoveryCases {
  protected static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Namespace ITEMS = new Namespace("shop", "items");
  private static final Namespace USERS = new Namespace("shop", "users");
  private static final Term TERM = new Term(1);

  private final Changes source = new Changes();
  private final AtomicLong nanos = new AtomicLong();
  private final Escalation escalation = new Escalation(nanos::get, pause -> this.duringPause.run());
  protected Runnable duringPause = () -> {};
  protected Sink sink;

  protected abstract FreshDatabase place();

  /** Lets the trigger {@code fail_TABLE} raise an unknown error for rows whose value is "bad". */
  protected abstract void breakTable(String table);

  protected abstract void repairTable(String table);

  @BeforeEach
  void start() {
    connect();
    deliver(put(ORDERS, 1, "old"), put(ITEMS, 1, "old"), put(USERS, 1, "old"));
  }

  @AfterEach
  void close() {
    sink.close();
  }

  @Test
  void repeatsABatchAfterAnUnknownError() {
    breakTable("orders");
    duringPause = () -> repairTable("orders");

    deliver(put(ORDERS, 1, "bad"), put(ORDERS, 2, "good"));

    assertThat(reading().values(ORDERS)).containsExactly("1 bad", "2 good");
    assertNothingIsBlamed();
  }

  @Test
  void suspendsAllTablesWhoseErrorsOutlastOneReconnection() {
    breakTable("orders");
    breakTable("items");

    deliverAfterReconnecting(put(ORDERS, 1, "bad"), put(ITEMS, 1, "bad"), put(USERS, 1, "new"));

    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS, ITEMS);
    assertThat(sink.parts().deadLetters()).isZero();
    assertThat(reading().values(ORDERS)).containsExactly("1 old");
    assertThat(reading().values(USERS)).containsExactly("1 new");
  }

  @Test
  void blamesOnlyTheDocumentIfTheTableAcceptsOthers() {
    breakTable("orders");

    deliverAfterReconnecting(put(ORDERS, 1, "bad"), put(ORDERS, 2, "good"));

    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(sink.parts().deadLetters()).isOne();
    assertThat(reading().values(ORDERS)).containsExactly("1 old", "2 good");
  }

  protected void deliverAfterReconnecting(Change... changes) {
    assertAsksToReconnect(() -> deliver(changes));
    sink.close();
    nanos.addAndGet(Escalation.PATIENCE.toNanos());
    connect();
    assertThat(reading().values(USERS)).containsExactly("1 old");
    assertNothingIsBlamed();
    deliver(changes);
  }

  protected static void assertAsksToReconnect(ThrowingCallable delivery) {
    assertThatThrownBy(delivery)
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.Transient.class));
  }

  protected void assertNothingIsBlamed() {
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(sink.parts().deadLetters()).isZero();
  }

  private void connect() {
    sink = place().open(TableOptions.USUAL, SinkContext.of("orders").withWatchdog(escalation));
    escalation.connected();
    sink.fence(TERM, Optional.empty());
  }

  protected Change put(Namespace collection, int id, String value) {
    return source.update(
        collection, BsonDocument.parse("{_id: %d, value: '%s'}".formatted(id, value)));
  }

  protected void deliver(Change... changes) {
    Parcel parcel = sink.newParcel();
    List.of(changes).forEach(parcel::add);
    parcel.send(source.checkpoint(TERM).with(CopyState.NEW)).await();
  }

  protected Reading reading() {
    return new Reading(place());
  }
}
