package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Change;
import dev.millrace.model.Failure;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.sink.Sink;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.DeadLetterContractTest;
import dev.millrace.testing.SnapshotMarkers;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;

/** Documents that a user's table rejects. */
public abstract class DeadLetterCases extends DeadLetterContractTest {
  protected abstract FreshDatabase place();

  @Override
  protected Sink open(MisfitPolicy misfits) {
    return place()
        .open(
            new TableOptions(JsonMode.RELAXED, TableName.OF_COLLECTION, false, false, misfits),
            "orders");
  }

  @Override
  protected void rejectBadOrders() {
    reading()
        .execute(
            "CREATE TABLE orders (id TEXT PRIMARY KEY, document %s, version TEXT, CHECK (document ->> 'value' <> 'bad'))"
                .formatted(place().documentType()));
  }

  @Override
  protected String code() {
    return place().dialect().code("MISFIT");
  }

  @Override
  protected List<String> documents(Namespace namespace) {
    return reading().values(namespace);
  }

  @Override
  protected List<String> letters() {
    return reading()
        .lines(
            "SELECT collection_name || ' ' || id || ' ' || code FROM millrace_dead_letters ORDER BY 1");
  }

  @Override
  protected int committedLetters() {
    return Integer.parseInt(
        reading().lines("SELECT dead_letters FROM millrace_commits").getFirst());
  }

  private Reading reading() {
    return new Reading(place());
  }

  private Map.Entry<String, BsonDocument> held(int id, String value) {
    return Map.entry(Integer.toString(id), place().asHeld(doc(id, value)));
  }

  /** As a pipeline does it: what may pass by itself is tried again. */
  private void deliverPatiently(Change... changes) {
    try {
      deliver(changes);
    } catch (MillraceException e) {
      assertThat(e.failure()).isInstanceOf(Failure.Transient.class);
      deliver(changes);
    }
  }

  @Test
  void storesTheDocumentAndTheReason() {
    deliver(source.insert(ORDERS, doc(13, "bad")));
    assertThat(reading().lines("SELECT document FROM millrace_dead_letters"))
        .containsExactly("{\"_id\": 13, \"value\": \"bad\"}");
    assertThat(reading().lines("SELECT reason FROM millrace_dead_letters"))
        .first()
        .asString()
        .containsIgnoringCase("check");
  }

  @Test
  void replacesADeadLetterWhenANewerVersionIsRejected() {
    deliver(source.insert(ORDERS, doc(1, "bad")));
    BsonDocument worse = doc(1, "bad").append("more", new BsonString("of it"));
    deliver(source.update(ORDERS, worse), source.insert(ORDERS, doc(2, "good")));
    assertThat(reading().lines("SELECT document FROM millrace_dead_letters"))
        .containsExactly("{\"_id\": 1, \"value\": \"bad\", \"more\": \"of it\"}");
  }

  @Test
  void keepsDeadLettersUntilTheChangedTableAcceptsTheDocuments() {
    String text = "longer than forty characters, whatever else it is";
    deliver(source.insert(ITEMS, doc(1, "a")), source.insert(ITEMS, doc(2, "a")));
    place().narrow("items", 40);
    deliverPatiently(
        source.update(ITEMS, doc(1, text)),
        source.update(ITEMS, doc(2, "b")),
        source.insert(ITEMS, doc(3, text)));
    assertLetters("items 1 " + code(), "items 3 " + code());
    assertThat(reading().documents(ITEMS)).containsOnly(held(1, "a"), held(2, "b"));
    place().widen("items");
    deliverPatiently(
        source.read(ITEMS, doc(1, text), Generation.NONE), source.update(ITEMS, doc(3, text)));
    assertLetters();
    assertThat(reading().documents(ITEMS)).containsOnly(held(1, text), held(2, "b"), held(3, text));
  }

  @Test
  void writesDocumentsThatExchangedAUniqueValue() {
    reading().execute("CREATE UNIQUE INDEX one_each ON orders ((document ->> 'value'))");
    deliver(
        source.insert(ORDERS, doc(1, "a")),
        source.insert(ORDERS, doc(2, "b")),
        source.insert(ORDERS, doc(3, "c")),
        source.insert(ORDERS, doc(4, "d")));
    deliver(
        source.update(ORDERS, doc(1, "b")),
        source.update(ORDERS, doc(2, "a")),
        source.update(ORDERS, doc(3, "free")),
        source.insert(ORDERS, doc(5, "c")),
        source.insert(ORDERS, doc(6, "d")));
    assertThat(documents(ORDERS)).containsExactly("1 b", "2 a", "3 free", "4 d", "5 c");
    assertLetters("orders 6 " + code());
  }

  @Test
  void keepsTheRowOfADeadLetterThatIsDiscardedDuringASnapshot() {
    deliver(source.insert(ORDERS, doc(1, "good")));
    Generation next = next();
    deliver(SnapshotMarkers.reset(ORDERS, next), source.read(ORDERS, doc(1, "bad"), next));
    reading().execute("DELETE FROM millrace_dead_letters");
    deliver(SnapshotMarkers.swept(ORDERS, next));
    assertThat(documents(ORDERS)).containsExactly("1 good");
  }

  @Test
  void storesADeadLetterWithoutTheTableOfSweeps() {
    reading().execute("DROP TABLE IF EXISTS millrace_sweeps");
    deliver(source.insert(ORDERS, doc(1, "bad")));
    assertLetters("orders 1 " + code());
  }

  @Test
  void keepsTheRowOfADocumentThatIsRejectedWhenItIsSentAgain() {
    deliver(source.insert(ORDERS, doc(1, "good")));
    deliver(source.update(ORDERS, doc(1, "bad")));
    BsonDocument now = doc(1, "bad");
    RawValue raw = RawValue.of(now);
    deliver(new Change.Renewed(ORDERS, RawValue.of(new BsonInt32(1)), raw, source.time()));
    assertThat(documents(ORDERS)).containsExactly("1 good");
    assertThat(sink.parts().deadLetters()).isEqualTo(1);
  }
}
