package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.EdgeValues;
import dev.millrace.model.Change;
import dev.millrace.model.Generation;
import dev.millrace.table.TableView;
import dev.millrace.testing.GuardsData;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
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
  void aSnapshotOfNestedDocumentsIsInsertedWithoutCopy() {
    open(settings("{}"));
    deliver(order("{_id: 0, items: [0]}"));
    execute("ALTER TABLE orders ADD COLUMN statement TEXT DEFAULT current_query()");

    deliver(
        IntStream.range(0, 600)
            .mapToObj(id -> "{_id: %1$d, items: [%1$d, {name: 'a long name'}]}".formatted(id))
            .map(it -> source.read(ORDERS, BsonDocument.parse(it), Generation.NONE))
            .toArray(Change[]::new));

    assertThat(
            lines(
                """
                SELECT count(*) FROM orders WHERE items = document -> 'items' AND items ->> 0 = id
                  AND statement LIKE 'INSERT%' AND statement NOT LIKE '%ON CONFLICT%'
                """))
        .containsExactly("599");
    assertThat(lines("SELECT jsonb_array_length(items) FROM orders WHERE id = '0'"))
        .containsExactly("2");
  }
}
