package dev.millrace.targets.postgres.types;

import dev.millrace.json.JsonBuffer;
import dev.millrace.json.PlainJson;
import dev.millrace.model.RawValue;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.StoredDocuments;
import dev.millrace.writer.columns.internal.types.BsonVectors;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDecimal128;
import org.bson.BsonDouble;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** Divides a cell's object or array into its parts. */
final class JsonCells {
  private JsonCells() {}

  /** Returns the cell's JSON value, or the numbers of a BSON vector as an array; otherwise null. */
  static @Nullable BsonValue parse(Cell cell) {
    if (!(cell.value() instanceof byte[] bytes)) {
      return null;
    }
    if (cell.type() == ColumnType.JSON) {
      return StoredDocuments.plain("{\"value\": " + new String(bytes, StandardCharsets.UTF_8) + "}")
          .get("value");
    }
    BsonArray numbers = new BsonArray();
    vector(bytes).forEach(it -> numbers.add(new BsonDouble(Double.parseDouble(it.toString()))));
    return numbers.isEmpty() ? null : numbers;
  }

  /** Returns the numbers of a BSON vector. Packed bits are no numbers. */
  static List<Number> vector(byte[] binary) {
    return BsonVectors.header(binary) == BsonVectors.PACKED_BIT
        ? List.of()
        : BsonVectors.numbers(binary);
  }

  /** Returns the cell for a part of what {@link #parse} returns. */
  static Cell of(BsonValue value) {
    return switch (value) {
      case BsonString text ->
          // No column can hold text with a NUL.
          new Cell("", ColumnType.TEXT, text.getValue().indexOf(0) < 0 ? text.getValue() : null);
      case BsonInt64 whole -> new Cell("", ColumnType.NUMBER, whole.getValue());
      case BsonDouble number -> new Cell("", ColumnType.NUMBER, Double.toString(number.getValue()));
      case BsonDecimal128 number -> new Cell("", ColumnType.NUMBER, number.getValue().toString());
      case BsonBoolean truth ->
          new Cell("", ColumnType.BOOLEAN, Boolean.toString(truth.getValue()));
      default -> {
        RawValue raw = RawValue.of(value);
        JsonBuffer json = new JsonBuffer();
        PlainJson.value(raw.type(), raw.bytes(), raw.offset(), json);
        yield new Cell("", ColumnType.JSON, json.toByteArray());
      }
    };
  }
}
