package dev.millrace.writer.columns.internal.types;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the data of a BSON vector (binary subtype 9). It begins with two bytes: the type of the
 * elements, and the number of unused bits. Cells and plain JSON lack the subtype, so only these two
 * bytes identify a vector.
 */
public final class BsonVectors {
  /** The first two bytes as a little-endian number, for each type of element. */
  public static final short FLOAT32 = 0x27;

  public static final short INT8 = 0x03;
  public static final short PACKED_BIT = 0x10;

  private BsonVectors() {}

  /** Returns the first two bytes; 0 if there are fewer. */
  public static short header(byte[] data) {
    return data.length < Short.BYTES ? 0 : buffer(data).getShort();
  }

  /**
   * Returns the elements as floats or bytes, with eight packed bits in one signed byte. Empty if
   * the data is no vector.
   */
  public static List<Number> numbers(byte[] data) {
    short header = header(data);
    List<Number> numbers = new ArrayList<>();
    if (header == INT8 || header == PACKED_BIT) {
      for (int at = Short.BYTES; at < data.length; at++) {
        numbers.add(data[at]);
      }
    } else if (header == FLOAT32 && data.length % Float.BYTES == Short.BYTES) {
      for (ByteBuffer floats = buffer(data).position(Short.BYTES); floats.hasRemaining(); ) {
        numbers.add(floats.getFloat());
      }
    }
    return numbers;
  }

  private static ByteBuffer buffer(byte[] data) {
    return ByteBuffer.wrap(data).order(ByteOrder.LITTLE_ENDIAN);
  }
}
