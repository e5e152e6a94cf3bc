package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.model.Indexes;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.model.Change;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.sink.Sink;
import dev.millrace.testing.DeadLetterContractTest;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;

/** Documents that a user's validator or unique index rejects. */
@NeedsServers
@GuardsData
class MongoDeadLettersTest extends DeadLetterContractTest {
  private static final String VALIDATOR = "MR-MONGODB-VALIDATOR";
  private static final String DUPLICATE = "MR-MONGODB-DUPLICATE";

  private final MongoPlace place = new MongoPlace();

  @Override
  protected Sink open(MisfitPolicy misfits) {
    return place.config(misfits).open("orders");
  }

  @Override
  protected void rejectBadOrders() {
    place.rejectBad(ORDERS);
  }

  @Override
  protected String code() {
    return VALIDATOR;
  }

  @Override
  protected List<String> documents(Namespace namespace) {
    return MongoPlace.values(place.collection(namespace));
  }

  @Override
  protected List<String> letters() {
    return storedLetters().stream().map(MongoDeadLettersTest::text).toList();
  }

  @Override
  protected int committedLetters() {
    return place.own("commits").find().first().getNumber("deadLetters").intValue();
  }

  private Change refreshed(BsonDocument document) {
    RawValue id = RawValue.of(document.getInt32("_id"));
    return new Change.Renewed(ORDERS, id, RawValue.of(document), source.time());
  }

  private List<BsonDocument> storedLetters() {
    List<BsonDocument> letters = place.own("dead_letters").find().into(new ArrayList<>());
    letters.sort(Comparator.comparing(MongoDeadLettersTest::text));
    return letters;
  }

  /** As {@code orders 1 MR-…}. */
  private static String text(BsonDocument letter) {
    return "%s %s %s"
        .formatted(
            letter.getString("collection").getValue(),
            letter.getString("id").getValue(),
            letter.getString("code").getValue());
  }

  @Test
  void storesTheDocumentAndTheReason() {
    deliver(source.insert(ORDERS, doc(13, "bad")));
    BsonDocument letter = storedLetters().getFirst();
    assertThat(letter.getString("document").getValue()).contains("\"value\": \"bad\"");
    assertThat(letter.getString("reason").getValue())
        .startsWith("Document failed validation: {\"operatorName\": \"$ne\"")
        .doesNotContain("considered");
  }

  @Test
  void writesUniqueValuesThatMoveBetweenDocuments() {
    place.makeUnique(ITEMS);
    List<Change> inserts = new ArrayList<>();
    List<Change> shifts = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      inserts.add(source.insert(ITEMS, doc(i, "v" + i)));
    }
    deliver(inserts.toArray(new Change[0]));
    for (int i = 0; i < 50; i++) {
      shifts.add(source.update(ITEMS, doc(i, "v" + (i + 1) % 50)));
    }
    shifts.add(source.delete(ITEMS, new BsonInt32(7)));
    shifts.add(source.insert(ITEMS, doc(70, "v8")));
    deliver(shifts.toArray(new Change[0]));
    assertLetters();
    assertThat(documents(ITEMS)).hasSize(50).contains("0 v1", "49 v0", "70 v8");
  }

  @Test
  void writesAUniqueValueOfADeletedDocumentBesideManyRejectedOnes() {
    place.makeUnique(ORDERS);
    deliver(source.insert(ORDERS, doc(1, "a")));
    List<Change> changes = new ArrayList<>();
    for (int i = 10; i < 20; i++) {
      changes.add(source.insert(ORDERS, doc(i, "bad")));
    }
    changes.add(source.delete(ORDERS, new BsonInt32(1)));
    changes.add(source.insert(ORDERS, doc(2, "a")));
    deliver(changes.toArray(new Change[0]));
    assertThat(documents(ORDERS)).containsExactly("2 a");
    assertThat(sink.parts().deadLetters()).isEqualTo(10);
  }

  @Test
  void storesDuplicatesAsDeadLettersWithoutTheirValues() {
    place.makeUnique(ITEMS);
    deliver(source.insert(ITEMS, doc(1, "secret")));
    deliver(
        source.insert(ITEMS, doc(2, "secret")),
        source.insert(ITEMS, doc(3, "twice")),
        source.insert(ITEMS, doc(4, "twice")),
        source.insert(ITEMS, doc(5, "once")));
    assertThat(documents(ITEMS)).containsExactly("1 secret", "3 twice", "5 once");
    assertLetters("items 2 " + DUPLICATE, "items 4 " + DUPLICATE);
    assertThat(storedLetters().getFirst().getString("reason").getValue())
        .contains("index: value_1")
        .doesNotContain("secret");
    deliver(source.delete(ITEMS, new BsonInt32(1)), source.update(ITEMS, doc(2, "secret")));
    assertLetters("items 4 " + DUPLICATE);
  }

  @Test
  void findsManyDuplicatesAmongThousands() {
    place.makeUnique(ITEMS);
    for (int round = 0; round < 2; round++) {
      Change[] copied = new Change[2_000];
      for (int i = 0; i < copied.length; i++) {
        int id = round * copied.length + i;
        copied[i] = source.read(ITEMS, doc(id, "v" + (i % 4 == 0 ? i : id)), Generation.NONE);
      }
      deliver(copied);
    }
    assertThat(documents(ITEMS)).hasSize(3_500);
    assertThat(sink.parts().deadLetters()).isEqualTo(500);
  }

  @Test
  void storesDocumentsThatAnIndexCannotContainAsDeadLetters() {
    place.collection(ITEMS).createIndex(Indexes.geo2dsphere("value"));
    deliver(source.insert(ITEMS, doc(1, "nowhere")), source.insert(ORDERS, doc(1, "good")));
    assertLetters("items 1 MR-MONGODB-MISFIT");
    assertThat(storedLetters().getFirst().getString("reason").getValue())
        .isNotBlank()
        .doesNotContain("nowhere");
  }

  /** What was refused is not there to be updated: only the whole document helps. */
  @Test
  void keepsTheDeadLetterOfADocumentThatIsUpdatedFurther() {
    deliver(source.insert(ORDERS, doc(1, "a")));
    deliver(
        source.insert(ORDERS, doc(2, "bad")),
        source.patch(ORDERS, new BsonInt32(1), new BsonDocument("value", new BsonString("bad"))));
    assertLetters("orders 1 " + VALIDATOR, "orders 2 " + VALIDATOR);
    BsonDocument more = new BsonDocument("more", new BsonInt32(1));
    deliver(
        source.patch(ORDERS, new BsonInt32(1), more), source.patch(ORDERS, new BsonInt32(2), more));
    assertLetters("orders 1 " + VALIDATOR, "orders 2 " + VALIDATOR);
    assertThat(storedLetters()).allMatch(letter -> letter.isNull("document"));
    assertThat(place.collection(ORDERS).find()).containsExactly(doc(1, "a"));
    deliver(refreshed(doc(1, "b")), refreshed(doc(2, "b")));
    assertLetters();
  }
}
