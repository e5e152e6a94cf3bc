package dev.millrace.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.JsonBuffer;
import dev.millrace.json.PlainJson;
import dev.millrace.lab.EdgeValues;
import dev.millrace.lab.PlainValue;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.testing.RandomBson;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonBinaryWriter;
import org.bson.BsonBoolean;
import org.bson.BsonDateTime;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonNull;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.io.BasicOutputBuffer;
import org.bson.types.Decimal128;
import org.bson.types.ObjectId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CellReaderTest {
  private final CellReader reader = new CellReader(ColumnRules.USUAL);

  private List<Cell> cells(BsonDocument document) {
    RawValue raw = RawValue.of(document);
    return reader.read(new Namespace("shop", "orders"), raw.bytes(), raw.offset()).cells();
  }

  private Cell cell(BsonValue value) {
    return cells(new BsonDocument("field", value)).getFirst();
  }

  private void assertRead(BsonValue value, ColumnType type, @Nullable String text) {
    Cell cell = cell(value);
    assertThat(cell.field()).isEqualTo("field");
    assertThat(cell.type()).isEqualTo(type);
    assertThat(Objects.toString(cell.value(), null)).isEqualTo(text);
  }

  @Test
  void givesEachTypeItsColumn() {
    assertRead(new BsonInt32(5), ColumnType.NUMBER, "5");
    assertRead(new BsonDouble(5), ColumnType.NUMBER, "5");
    assertRead(new BsonDouble(Double.NaN), ColumnType.NUMBER, "NaN");
    assertRead(new BsonDecimal128(Decimal128.parse("1.10")), ColumnType.NUMBER, "1.10");
    assertRead(new BsonString("é"), ColumnType.TEXT, "é");
    assertRead(BsonBoolean.TRUE, ColumnType.BOOLEAN, "true");
    assertRead(new BsonDateTime(0), ColumnType.TIMESTAMP, "1970-01-01T00:00:00.000Z");
    String id = "0123456789abcdef01234567";
    assertRead(new BsonObjectId(new ObjectId(id)), ColumnType.OBJECT_ID, id);
    assertThat(cell(new BsonArray()).type()).isEqualTo(ColumnType.JSON);
    assertThat(cell(new BsonDocument()).type()).isEqualTo(ColumnType.JSON);
    assertThat(cell(new BsonBinary(new byte[1])).type()).isEqualTo(ColumnType.BINARY);
  }

  @Test
  void aPlainRowHasTheJsonAndTheCellsOfSeparateConversions() {
    Namespace orders = new Namespace("shop", "orders");
    RandomBson random = new RandomBson(20270103);
    BsonDocument wide = new BsonDocument();
    IntStream.range(0, 600).forEach(n -> wide.append("f" + n, BsonArray.parse("[" + n + "]")));
    JsonBuffer scratch = new JsonBuffer();
    for (int i = 0; i < 2_000; i++) {
      RawValue raw = RawValue.of(i == 1 ? wide : random.document(0));
      JsonBuffer json = new JsonBuffer();
      PlainJson.document(raw.bytes(), raw.offset(), json);

      Row.Put row = reader.plainRow(orders, "version", raw, scratch);

      assertThat(row.json()).isEqualTo(json.toByteArray());
      assertThat(shown(row.fields()))
          .isEqualTo(shown(reader.read(orders, raw.bytes(), raw.offset())));
    }
  }

  private static List<String> shown(RowFields fields) {
    return fields.cells().stream()
        .map(it -> Arrays.deepToString(new Object[] {it.field(), it.type(), it.value()}))
        .toList();
  }

  @Test
  void leavesOutWhatNoColumnCanHold() {
    assertRead(new BsonString("a\0b"), ColumnType.TEXT, null);
    assertRead(new BsonDateTime(Long.MAX_VALUE), ColumnType.TIMESTAMP, null);
    assertRead(new BsonDateTime(9_404_618_400_000_000L), ColumnType.TIMESTAMP, null);
    assertRead(
        new BsonDateTime(-62_135_596_800_001L),
        ColumnType.TIMESTAMP,
        "0001-12-31T23:59:59.999Z BC");
    assertRead(
        new BsonDateTime(253_402_300_800_000L), ColumnType.TIMESTAMP, "10000-01-01T00:00:00.000Z");
  }

  @Test
  void hasNoCellForNullAndForAKeyThatIsText() {
    assertThat(cells(new BsonDocument("a", BsonNull.VALUE))).isEmpty();
    assertThat(cells(new BsonDocument("_id", new BsonObjectId()))).isEmpty();
    assertThat(cells(new BsonDocument("_id", new BsonString("a")))).isEmpty();
    assertThat(cells(new BsonDocument("_id", new BsonInt32(7)))).hasSize(1);
  }

  @Test
  void takesTheLastOfTwoArraysWithOneName() {
    FieldRules rules =
        new FieldRules(
            0, false, List.of(), List.of(), Map.of(), Map.of(), List.of(), List.of("items"), false);
    BasicOutputBuffer bson = new BasicOutputBuffer();
    try (BsonBinaryWriter writer = new BsonBinaryWriter(bson)) {
      writer.writeStartDocument();
      for (int value : new int[] {1, 2}) {
        writer.writeStartArray("items");
        writer.writeInt32(value);
        writer.writeEndArray();
      }
      writer.writeEndDocument();
    }
    assertThat(
            new CellReader(new ColumnRules(rules, Map.of()))
                .read(new Namespace("shop", "orders"), bson.toByteArray(), 0)
                .items())
        .containsExactly(
            new Item("items", 0, List.of(new Cell(Item.VALUE, ColumnType.NUMBER, 2L))));
  }

  /** A column keeps its type, whatever comes. */
  @Test
  void fitsValuesOfChangingTypesByTheRules() {
    Random random = new Random(7);
    List<BsonValue> values = EdgeValues.values();
    for (int i = 0; i < 2_000; i++) {
      BsonDocument document = new BsonDocument();
      IntStream.range(0, 5)
          .forEach(n -> document.append("f" + n, values.get(random.nextInt(values.size()))));
      for (Cell cell : cells(document)) {
        ColumnType column = ColumnType.values()[random.nextInt(ColumnType.values().length)];
        assertFits(column, cell, document.get(cell.field()));
      }
    }
  }

  private static void assertFits(ColumnType column, Cell cell, BsonValue source) {
    Object fitted = column.fitted(cell);
    boolean isText = column == ColumnType.TEXT || column == ColumnType.OBJECT_ID;
    if (cell.value() == null) {
      assertThat(fitted).isNull();
    } else if (cell.type() == column) {
      assertThat(fitted).isSameAs(cell.value());
    } else if (isText) {
      assertThat(fitted).isEqualTo(cell.type().isBytes() ? null : cell.value());
    } else if (column == ColumnType.JSON) {
      String json = new String((byte[]) fitted, StandardCharsets.UTF_8);
      if (cell.type() == ColumnType.BINARY) {
        assertThat(json)
            .isEqualTo('"' + Base64.getEncoder().encodeToString((byte[]) cell.value()) + '"');
      } else if (cell.type() != ColumnType.TIMESTAMP) {
        assertThat(PlainValue.parse("{\"v\": " + json + "}"))
            .isEqualTo(PlainValue.of(new BsonDocument("v", source)));
      }
    } else {
      assertThat(fitted).isNull();
    }
  }
}
