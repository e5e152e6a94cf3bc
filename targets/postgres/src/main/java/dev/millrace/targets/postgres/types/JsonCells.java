package dev.millrace.targets.postgres.types;

import dev.millrace.json.JsonBuffer;
import dev.millrace.json.PlainJson;
import dev.millrace.model.RawValue;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.StoredDocuments;
import dev.millrace.writer.columns.internal.types.BsonVectors;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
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

  /** Returns the value of a cell with JSON; null for any other cell. */
  static @Nullable BsonValue parse(Cell cell) {
    return cell.type() == ColumnType.JSON && cell.value() instanceof byte[] json
        ? StoredDocuments.plain("{\"value\": " + new String(json, StandardCharsets.UTF_8) + "}")
            .get("value")
        : null;
  }

  /**
   * Returns a BSON vector as a JSON array of numbers, and any other cell as it is. A vector that is
   * read from the column {@code document} is Base64. Packed bits are no numbers.
   */
  static Cell withVectorAsArray(Cell cell) {
    byte[] data =
        cell.type() == ColumnType.BINARY && cell.value() instanceof byte[] bytes
            ? bytes
            : decoded(cell);
    List<Number> numbers =
        BsonVectors.header(data) == BsonVectors.PACKED_BIT ? List.of() : BsonVectors.numbers(data);
    return numbers.isEmpty() || !numbers.stream().allMatch(it -> Float.isFinite(it.floatValue()))
        ? cell
        : new Cell(
            cell.field(), ColumnType.JSON, numbers.toString().getBytes(StandardCharsets.US_ASCII));
  }

  private static byte[] decoded(Cell cell) {
    try {
      return cell.type() == ColumnType.TEXT
          ? Base64.getDecoder().decode(String.valueOf(cell.value()))
          : new byte[0];
    } catch (IllegalArgumentException isNotBase64) {
      return new byte[0];
    }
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
