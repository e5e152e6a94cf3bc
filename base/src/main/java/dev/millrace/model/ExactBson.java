package dev.millrace.model;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.bson.BsonBinaryReader;
import org.bson.BsonBinaryWriter;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonObjectId;
import org.bson.BsonReader;
import org.bson.BsonType;
import org.bson.BsonValue;
import org.bson.ByteBufNIO;
import org.bson.RawBsonDocument;
import org.bson.codecs.BsonDocumentCodec;
import org.bson.codecs.DecoderContext;
import org.bson.codecs.EncoderContext;
import org.bson.io.BasicOutputBuffer;
import org.bson.io.ByteBufferBsonInput;
import org.bson.types.ObjectId;

/**
 * Decodes BSON so that encoding it gives the same bytes, as an {@code _id} that returns to MongoDB
 * requires. MongoDB stores text that is not UTF-8, and the driver reads such bytes as U+FFFD, which
 * names another document.
 *
 * <p>Here each such byte becomes an unpaired surrogate from U+DC80 to U+DCFF, which valid UTF-8
 * never yields. Extended JSON keeps these. The driver does not restore the bytes, so a command or
 * filter with an {@code _id} must be converted with {@link #encode}.
 */
public final class ExactBson {
  private static final int ESCAPE = 0xdc00;
  private static final char REPLACEMENT = 0xfffd;
  private static final BsonDocumentCodec CODEC = new BsonDocumentCodec();

  private ExactBson() {}

  /** Decodes a value exactly. The result does not refer to the original array. */
  public static BsonValue value(RawValue value) {
    if (value.type() == BsonType.OBJECT_ID.getValue()) {
      // The usual _id needs no decoder.
      return new BsonObjectId(
          new ObjectId(ByteBuffer.wrap(value.bytes(), value.offset(), value.length())));
    }
    return Objects.requireNonNull(document(value.inDocument()).get(""));
  }

  /** The {@code _id} of a document; BSON null if it has none. */
  public static BsonValue id(RawBsonDocument document) {
    return document(RawValue.of(document)).getOrDefault("_id", BsonNull.VALUE);
  }

  /** The fields of a document, each with its exact value. */
  public static BsonDocument document(RawValue document) {
    Input input = new Input(document);
    try (BsonBinaryReader reader = new BsonBinaryReader(input)) {
      return new FieldDecoder(input).decode(reader, DecoderContext.builder().build());
    }
  }

  /** The document as bytes, which the driver sends unchanged. */
  public static RawBsonDocument encode(BsonDocument document) {
    if (document instanceof RawBsonDocument already) {
      return already;
    }
    Output output = new Output();
    try (BsonBinaryWriter writer = new BsonBinaryWriter(output)) {
      CODEC.encode(writer, document, EncoderContext.builder().build());
    }
    return new RawBsonDocument(output.getInternalBuffer(), 0, output.getSize());
  }

  /** Decodes text that may not be UTF-8. */
  public static String text(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    while (decoder.decode(in, out, true).isError()) {
      out.put((char) (ESCAPE + Byte.toUnsignedInt(in.get())));
    }
    return out.flip().toString();
  }

  /** Whether the text stands for bytes that are not UTF-8. */
  public static boolean hasEscapes(String text) {
    for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
      if (isEscape(text.codePointAt(at))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isEscape(int codePoint) {
    return codePoint >= ESCAPE + 0x80 && codePoint <= ESCAPE + 0xff;
  }

  /**
   * Leaves a nested document as raw bytes if decoding would lose data, as with a repeated field
   * name.
   */
  private static final class FieldDecoder extends BsonDocumentCodec {
    private final Input input;

    FieldDecoder(Input input) {
      this.input = input;
    }

    @Override
    protected BsonValue readValue(BsonReader reader, DecoderContext context) {
      if (reader.getCurrentBsonType() != BsonType.DOCUMENT) {
        return super.readValue(reader, context);
      }
      int from = input.getPosition();
      BsonDocument decoded = CODEC.decode(reader, context);
      byte[] bytes = input.copy(from, input.getPosition());
      return Arrays.equals(bytes, RawValue.of(decoded).bytes())
          ? decoded
          : new RawBsonDocument(bytes);
    }
  }

  private static final class Input extends ByteBufferBsonInput {
    private final RawValue document;

    Input(RawValue document) {
      super(
          new ByteBufNIO(
              ByteBuffer.wrap(document.bytes(), document.offset(), document.length()).slice()));
      this.document = document;
    }

    @Override
    public String readString() {
      int from = getPosition() + Integer.BYTES;
      return exact(super.readString(), from);
    }

    @Override
    public String readCString() {
      int from = getPosition();
      return exact(super.readCString(), from);
    }

    private String exact(String read, int from) {
      return read.indexOf(REPLACEMENT) < 0 ? read : text(copy(from, getPosition() - 1));
    }

    byte[] copy(int from, int to) {
      return Arrays.copyOfRange(document.bytes(), document.offset() + from, document.offset() + to);
    }
  }

  private static final class Output extends BasicOutputBuffer {
    private static final int BYTES_OF_A_USUAL_ID = 64;

    Output() {
      super(BYTES_OF_A_USUAL_ID);
    }

    @Override
    protected int writeCharacters(String text, boolean forbidsNul) {
      // Leave text with a NUL to the driver, which rejects it.
      if (!hasEscapes(text) || (forbidsNul && text.indexOf(0) >= 0)) {
        return super.writeCharacters(text, forbidsNul);
      }
      int from = getPosition();
      text.codePoints().forEach(this::writeCodePoint);
      writeByte(0);
      return getPosition() - from;
    }

    private void writeCodePoint(int codePoint) {
      if (isEscape(codePoint)) {
        writeByte(codePoint - ESCAPE);
      } else {
        writeBytes(Character.toString(codePoint).getBytes(StandardCharsets.UTF_8));
      }
    }
  }
}
