package dev.millrace.targets.opensearch.mapping;

import dev.millrace.writer.columns.internal.types.BsonVectors;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * The numbers of a BSON vector (binary subtype 9). Plain JSON has it as Base64 without the subtype,
 * so only its first two bytes identify it.
 *
 * @param header these two bytes: the type of the elements, and the number of unused bits
 * @param numbers eight packed bits are one signed byte, as the servers expect them
 */
record BsonVector(short header, List<Value> numbers) {
  /** A shorter text, such as "EACH", is more probably a word. */
  private static final int MIN_CHARACTERS = 8;

  /** Empty for any value that {@link #toText} would not give back. */
  static Optional<BsonVector> of(Value value) {
    if (!(value instanceof Value.Text(String text))
        || text.length() < MIN_CHARACTERS
        || !(text.startsWith("Jw") || text.startsWith("Aw") || text.startsWith("EA"))) {
      return Optional.empty();
    }
    try {
      return read(Base64.getDecoder().decode(text)).filter(it -> it.toText().equals(value));
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
  }

  private static Optional<BsonVector> read(byte[] data) {
    List<Value> numbers = new ArrayList<>();
    for (Number number : BsonVectors.numbers(data)) {
      if (!Double.isFinite(number.doubleValue())) {
        return Optional.empty();
      }
      numbers.add(
          new Value.Numeral(
              number instanceof Float ? Double.toString(number.doubleValue()) : number.toString()));
    }
    return numbers.isEmpty()
        ? Optional.empty()
        : Optional.of(new BsonVector(BsonVectors.header(data), numbers));
  }

  boolean hasBits() {
    return header == BsonVectors.PACKED_BIT;
  }

  boolean hasFloats() {
    return header == BsonVectors.FLOAT32;
  }

  Value toText() {
    ByteBuffer bytes =
        ByteBuffer.allocate(Short.BYTES + numbers.size() * (hasFloats() ? Float.BYTES : 1))
            .order(ByteOrder.LITTLE_ENDIAN)
            .putShort(header);
    for (Value each : numbers) {
      float number = Float.parseFloat(((Value.Numeral) each).digits());
      if (hasFloats()) {
        bytes.putFloat(number);
      } else {
        bytes.put((byte) number);
      }
    }
    return new Value.Text(Base64.getEncoder().encodeToString(bytes.array()));
  }
}
