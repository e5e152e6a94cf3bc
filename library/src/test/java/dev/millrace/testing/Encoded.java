package dev.millrace.testing;

import dev.millrace.model.RawValue;
import java.nio.charset.StandardCharsets;
import org.bson.BsonBinaryWriter;
import org.bson.BsonDocument;
import org.bson.RawBsonDocument;
import org.bson.codecs.BsonDocumentCodec;
import org.bson.codecs.EncoderContext;
import org.bson.io.BasicOutputBuffer;

/**
 * Documents as bytes. The driver encodes texts letter by letter, which takes seconds for megabytes.
 */
public final class Encoded {
  private static final int LONG_TEXT = 500;

  private Encoded() {}

  public static RawValue of(BsonDocument document) {
    if (document instanceof RawBsonDocument) {
      return RawValue.of(document);
    }
    BasicOutputBuffer out =
        new BasicOutputBuffer() {
          @Override
          public void writeString(String text) {
            if (text.length() < LONG_TEXT) {
              super.writeString(text);
              return;
            }
            byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
            writeInt32(utf8.length + 1);
            writeBytes(utf8);
            writeByte(0);
          }
        };
    new BsonDocumentCodec()
        .encode(new BsonBinaryWriter(out), document, EncoderContext.builder().build());
    return RawValue.document(out.toByteArray(), 0, out.getSize());
  }
}
