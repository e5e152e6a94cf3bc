package dev.millrace.targets.postgres.types;

import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.internal.types.CellValues;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Converts an array of numbers, or a BSON vector, to pgvector's {@code vector} or {@code halfvec}.
 *
 * @param dimensions negative if the column accepts any number of them
 * @param isHalf whether an element has 16 bits instead of 32
 */
record VectorOf(String castType, int dimensions, boolean isHalf) implements PostgresConversion {
  /** VECTOR_MAX_DIM and HALFVEC_MAX_DIM in pgvector. */
  private static final int MAX_DIMENSIONS = 16_000;

  @Override
  public ColumnType valueType() {
    return ColumnType.JSON;
  }

  @Override
  public @Nullable String stored(Cell cell) {
    Cell json = JsonCells.withVectorAsArray(cell);
    String text = json.type() == ColumnType.JSON ? CellValues.text(json) : null;
    float[] elements = text == null ? new float[0] : elements(text);
    boolean fits =
        dimensions < 0
            ? elements.length > 0 && elements.length <= MAX_DIMENSIONS
            : elements.length == dimensions;
    // A JSON array of numbers is also the text of a vector.
    return fits ? text : null;
  }

  /** Returns the elements as the column stores them; none unless all are numbers in its range. */
  private float[] elements(String text) {
    if (!text.startsWith("[") || !text.endsWith("]")) {
      return new float[0];
    }
    String[] numbers = text.substring(1, text.length() - 1).split(",", -1);
    float[] elements = new float[numbers.length];
    try {
      for (int i = 0; i < elements.length; i++) {
        float number = Float.parseFloat(numbers[i]);
        elements[i] = isHalf ? Float.float16ToFloat(Float.floatToFloat16(number)) : number;
        if (!Float.isFinite(elements[i])) {
          return new float[0];
        }
      }
    } catch (NumberFormatException isNoNumber) {
      return new float[0];
    }
    return elements;
  }

  @Override
  public Object comparable(Object value) {
    return Arrays.toString(elements(value.toString())).getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public String asValueType(String value) {
    return "CAST(CAST(%s AS TEXT) AS JSONB)".formatted(value);
  }
}
