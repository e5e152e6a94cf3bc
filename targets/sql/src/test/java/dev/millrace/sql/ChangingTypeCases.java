package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.PlainValue;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.Changes;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random documents whose fields change their types, through sinks that end at any time. */
public abstract class ChangingTypeCases extends ColumnFixture {
  private static final int CHANGES = 400;
  private static final int DOCUMENTS = 30;
  private static final List<String> FIELDS = List.of("a", "b", "c", "d", "e");
  private static final String[] VALUES = {
    "7",
    "-1.5",
    "{$numberLong: '9007199254740993'}",
    "{$numberDecimal: '0.10'}",
    "'text'",
    "'12'",
    "''",
    "true",
    "false",
    "{$date: '2024-05-06T07:08:09Z'}",
    "{$oid: '0123456789abcdef01234567'}",
    "null",
    "{x: 1}",
    "[1, 'two']",
    "[]"
  };

  private static final TableOptions OPTIONS =
      TableOptions.USUAL.with(
          ColumnOptions.USUAL.with(
              new ColumnRules(
                  new FieldRules(
                      0,
                      false,
                      List.of(),
                      List.of(),
                      Map.of(),
                      Map.of(),
                      List.of(),
                      List.of("items"),
                      true),
                  Map.of())));

  private final Map<String, BsonDocument> expected = new TreeMap<>();
  private final List<Change.Streamed> changes = new ArrayList<>();
  private Random random = new Random();

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void columnsHaveWhatTheRulesSay(int seed) {
    random = new Random(seed);
    for (int i = 0; i < CHANGES; i++) {
      changes.add(change());
    }
    deliverWithKills();
    assertRows();
    assertItems();
    assertHistory();
  }

  private Change.Streamed change() {
    String id = "d" + random.nextInt(DOCUMENTS);
    if (expected.containsKey(id) && random.nextInt(10) == 0) {
      expected.remove(id);
      return source.delete(ORDERS, new BsonString(id));
    }
    BsonDocument document = new BsonDocument("_id", new BsonString(id));
    for (String field : FIELDS) {
      if (random.nextInt(4) > 0) {
        document.append(field, value());
      }
    }
    BsonArray items = new BsonArray();
    for (int i = random.nextInt(4); i > 0; i--) {
      items.add(new BsonDocument("n", new BsonInt32(random.nextInt(100))).append("v", value()));
    }
    document.append("items", items);
    expected.put(id, document);
    return source.update(ORDERS, document);
  }

  private BsonValue value() {
    return BsonDocument.parse("{v: " + VALUES[random.nextInt(VALUES.length)] + "}").get("v");
  }

  /** Each sink ends in the middle; the next one says where to continue. */
  private void deliverWithKills() {
    int next = 0;
    Optional<Checkpoint> stored = Optional.empty();
    for (int term = 1; next < changes.size(); term++) {
      sink = place().open(OPTIONS, "orders");
      stored = sink.fence(new Term(term), stored);
      next = stored.map(this::after).orElse(0);
      for (int parcels = random.nextInt(6); parcels >= 0 && next < changes.size(); parcels--) {
        Parcel parcel = sink.newParcel();
        Change.Streamed last = changes.get(next);
        for (int i = random.nextInt(30); i >= 0 && next < changes.size(); i--) {
          last = changes.get(next++);
          parcel.add((Change) last);
        }
        var delivery = parcel.send(Changes.checkpoint(last, new Term(term)).with(CopyState.NEW));
        if (parcels > 0 || next == changes.size()) {
          stored = Optional.of(delivery.await());
        }
      }
      close();
    }
  }

  private int after(Checkpoint checkpoint) {
    for (int i = 0; i < changes.size(); i++) {
      if (changes.get(i).event().position().equals(checkpoint.position())) {
        return i + 1;
      }
    }
    throw new AssertionError("no change has this position: " + checkpoint);
  }

  private void assertRows() {
    Map<String, String> names = columnsOf("orders");
    Map<String, ColumnType> types = typesOf("orders");
    assertThat(lines("SELECT id FROM orders ORDER BY id"))
        .containsExactlyElementsOf(expected.keySet());
    expected.forEach((id, document) -> {
      TreeSet<String> mismatches = new TreeSet<>();
      names.forEach((field, name) -> {
        BsonValue value = document.get(field.equals(FieldRules.ID_AS_TEXT) ? "_id" : field);
        boolean fits = assertCell(id, name, types.get(field), value);
        if (!fits) {
          mismatches.add(field);
        }
      });
      String noted = cell("orders", "id = '" + id + "'", "_mismatches");
      assertThat(noted == null ? new TreeSet<String>() : new TreeSet<>(words(noted)))
          .as(id)
          .isEqualTo(mismatches);
      assertSame(OPTIONS, id, document);
    });
  }

  private static List<String> words(String array) {
    return List.of(array.replaceAll("[^a-z,]", "").split(","));
  }

  private Map<String, String> columnsOf(String table) {
    Map<String, String> names = new TreeMap<>();
    for (List<String> row :
        new Reading(place())
            .query(
                "SELECT field_path, column_name FROM millrace_columns WHERE table_name = ?",
                table)) {
      names.put(row.getFirst(), row.getLast());
    }
    return names;
  }

  private Map<String, ColumnType> typesOf(String table) {
    Map<String, ColumnType> types = new HashMap<>();
    for (List<String> row :
        new Reading(place())
            .query("SELECT field_path, type FROM millrace_columns WHERE table_name = ?", table)) {
      types.put(row.getFirst(), ColumnType.of(row.getLast()));
    }
    return types;
  }

  private @Nullable String cell(String table, String where, String column) {
    return new Reading(place())
        .query("SELECT %s FROM %s WHERE %s".formatted(column, table, where))
        .getFirst()
        .getFirst();
  }

  /** Returns false for a value that its column cannot have. */
  private boolean assertCell(String id, String column, ColumnType type, @Nullable BsonValue value) {
    String held = cell("orders", "id = '" + id + "'", column);
    if (value == null || value.isNull()) {
      assertThat(held).isNull();
      return true;
    }
    String wanted = wanted(type, value);
    if (wanted == null) {
      assertThat(held).as("%s %s", id, column).isNull();
      return false;
    }
    assertThat(shown(type, held)).as("%s %s", id, column).isEqualTo(wanted);
    return true;
  }

  /**
   * What the rules for typed columns say, in words of their own; null if the value does not fit.
   */
  private static @Nullable String wanted(ColumnType type, BsonValue value) {
    BsonValue plain = PlainValue.of(new BsonDocument("v", value)).get("v");
    return switch (type) {
      case NUMBER ->
          value.isNumber() || value.isDecimal128() || value.equals(new BsonString("12"))
              ? number(text(value))
              : null;
      case BOOLEAN -> value.isBoolean() ? text(value) : null;
      case TIMESTAMP -> value.isDateTime() ? "2024-05-06 07:08:09" : null;
      case TEXT, OBJECT_ID -> value.isDocument() || value.isArray() ? null : text(value);
      case JSON -> new BsonDocument("v", plain).toJson();
      case UUID, BINARY -> throw new AssertionError("no value has this type");
    };
  }

  private static String text(BsonValue value) {
    return switch (value.getBsonType()) {
      case INT32 -> Integer.toString(value.asInt32().getValue());
      case INT64 -> Long.toString(value.asInt64().getValue());
      case DOUBLE -> Double.toString(value.asDouble().getValue());
      case DECIMAL128 -> value.asDecimal128().getValue().toString();
      case BOOLEAN -> Boolean.toString(value.asBoolean().getValue());
      case OBJECT_ID -> value.asObjectId().getValue().toHexString();
      case DATE_TIME -> "2024-05-06T07:08:09.000Z";
      default -> value.asString().getValue();
    };
  }

  private static String number(String text) {
    return new BigDecimal(text).stripTrailingZeros().toPlainString();
  }

  private String shown(ColumnType type, @Nullable String held) {
    if (held == null) {
      return "nothing";
    }
    return switch (type) {
      case NUMBER -> number(held);
      case BOOLEAN -> Boolean.toString(held.equals(place().truth(true)));
      case TIMESTAMP -> held.substring(0, 19);
      case JSON -> PlainValue.parse("{\"v\": " + held + "}").toJson();
      default -> held;
    };
  }

  private void assertItems() {
    List<String> wanted = new ArrayList<>();
    expected.forEach((id, document) -> {
      int position = 0;
      for (BsonValue item : document.getArray("items")) {
        wanted.add(id + "|" + position++ + "|" + item.asDocument().getInt32("n").getValue());
      }
    });
    assertThat(lines("SELECT parent_id, position, n FROM orders__items ORDER BY 1, 2"))
        .isEqualTo(wanted);
  }

  private void assertHistory() {
    assertThat(lines("SELECT id FROM orders_history WHERE valid_to IS NULL ORDER BY id"))
        .containsExactlyElementsOf(expected.keySet());
    Map<String, Integer> states = new TreeMap<>();
    Map<String, RawValue> last = new HashMap<>();
    for (Change.Streamed change : changes) {
      if (change instanceof Change.Upsert upsert) {
        String id = text(upsert.id().toValue());
        RawValue before = last.put(id, upsert.document());
        if (before == null || !before.toValue().equals(upsert.document().toValue())) {
          states.merge(id, 1, Integer::sum);
        }
      } else if (change instanceof Change.Delete delete) {
        last.remove(text(delete.id().toValue()));
      }
    }
    assertThat(lines("SELECT id, count(*) FROM orders_history GROUP BY id ORDER BY id"))
        .isEqualTo(
            states.entrySet().stream().map(it -> it.getKey() + "|" + it.getValue()).toList());
  }
}
