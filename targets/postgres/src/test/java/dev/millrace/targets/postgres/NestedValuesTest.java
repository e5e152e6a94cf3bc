package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.EdgeValues;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.table.TableView;
import dev.millrace.testing.GuardsData;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The server copies objects and arrays from {@code document} into their columns. */
@GuardsData
class NestedValuesTest extends ConstraintFixture {
  private static final List<String> NAMES = List.of("items", "a b-1", "a.b", "it's", "größe", "0");

  private static BsonDocument withValue(int id, BsonValue value) {
    BsonDocument document = new BsonDocument("_id", new BsonInt32(id));
    NAMES.forEach(name -> document.append(name, value));
    return document;
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{document: 'rest'}", "{flatten: 1}"})
  void columnsHaveTheValuesOfTheirFields(String settings) {
    open(settings(settings));
    deliver(source.update(ORDERS, withValue(0, BsonArray.parse("[1]"))));
    List<BsonDocument> documents = new ArrayList<>();
    for (BsonValue value : EdgeValues.values()) {
      documents.add(withValue(documents.size() + 1, value));
      documents.add(withValue(documents.size() + 1, new BsonArray(List.of(value))));
    }
    deliver(documents.stream().map(it -> source.update(ORDERS, it)).toArray(Change[]::new));

    try (TableView view = place().view(settings(settings), "orders")) {
      List<String> rejected = lines("SELECT id FROM millrace_dead_letters");
      assertThat(rejected).hasSizeLessThan(documents.size() / 10);
      for (BsonDocument document : documents) {
        String id = Integer.toString(document.getInt32("_id").getValue());
        if (!rejected.contains(id)) {
          assertSame(view, id, document);
        }
      }
    }
  }

  @Test
  void aNestedValueIsSentOnlyOnce() {
    AtomicLong sent = CountingSockets.sentBytes(schema.name());
    connect(CountingSockets.url(Lab.postgres().uri(), schema.name()), "{}");
    deliver(order("{_id: 1, items: [0]}"));
    sent.set(0);

    deliver(order("{_id: 1, items: ['%s']}".formatted("x".repeat(100_000))));

    assertThat(sent).hasValueBetween(100_000, 150_000);
    assertThat(lines("SELECT length(items ->> 0) FROM orders")).containsExactly("100000");
  }
}
