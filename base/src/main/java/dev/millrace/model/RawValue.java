package dev.millrace.model;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import org.bson.BsonBinaryReader;
import org.bson.BsonDocument;
import org.bson.BsonObjectId;
import org.bson.BsonType;
import org.bson.BsonValue;
import org.bson.codecs.BsonDocumentCodec;
import org.bson.codecs.DecoderContext;

/**
 * A view of one BSON value in the bytes of a server's reply, without decoding or copying. Copy a
 * value to keep it longer than its batch.
 *
 * @param type the BSON type byte
 * @param bytes the array that holds the value. Other values share it, so never modify it.
 * @param offset the index of the value's first byte
 * @param length the value's size in bytes
 */
@SuppressWarnings("ArrayRecordComponent") // a view: arrays are compared by identity on purpose
public record RawValue(byte type, byte[] bytes, int offset, int length) {
  /**
   * The offset of the value in a document whose only field has an empty name. It follows the
   * length, the type byte and the name's NUL.
   */
  private static final int WRAPPED_VALUE_OFFSET = 4 + 1 + 1;

  public static RawValue document(byte[] bytes, int offset, int length) {
    return new RawValue((byte) BsonType.DOCUMENT.getValue(), bytes, offset, length);
  }

  /** Encodes a value into a new array. {@link #toValue} reverses this. */
  public static RawValue of(BsonValue value) {
    if (value instanceof BsonObjectId id) {
      // The usual _id needs no encoder.
      byte[] bytes = id.getValue().toByteArray();
      return new RawValue((byte) BsonType.OBJECT_ID.getValue(), bytes, 0, bytes.length);
    }
    byte[] alone = of(new BsonDocument("", value)).bytes;
    return new RawValue(
        alone[4], alone, WRAPPED_VALUE_OFFSET, alone.length - WRAPPED_VALUE_OFFSET - 1);
  }

  public static RawValue of(BsonDocument document) {
    ByteBuffer buffer = ExactBson.encode(document).getByteBuffer().asNIO();
    byte[] copy = new byte[buffer.remaining()];
    buffer.get(copy);
    return document(copy, 0, copy.length);
  }

  public boolean isNull() {
    return type == BsonType.NULL.getValue();
  }

  /** A copy of the bytes. */
  public byte[] copy() {
    return Arrays.copyOfRange(bytes, offset, offset + length);
  }

  /**
   * A copy of the value as the driver reads it. For an {@code _id} that is sent back to MongoDB,
   * use {@link ExactBson#value}.
   */
  public BsonValue toValue() {
    return Objects.requireNonNull(inDocument().toDocument().get(""));
  }

  /** A document with this value in its only field, whose name is empty. */
  RawValue inDocument() {
    byte[] alone = new byte[WRAPPED_VALUE_OFFSET + length + 1];
    ByteBuffer.wrap(alone).order(ByteOrder.LITTLE_ENDIAN).putInt(alone.length).put(type);
    System.arraycopy(bytes, offset, alone, WRAPPED_VALUE_OFFSET, length);
    return document(alone, 0, alone.length);
  }

  /** Decodes the whole document. This is too slow to call for every event. */
  public BsonDocument toDocument() {
    try (BsonBinaryReader reader =
        new BsonBinaryReader(ByteBuffer.wrap(bytes, offset, length).slice())) {
      return new BsonDocumentCodec().decode(reader, DecoderContext.builder().build());
    }
  }

  @Override
  public String toString() {
    return "RawValue[type=" + type + ", length=" + length + "]";
  }
}
