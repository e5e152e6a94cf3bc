package dev.millrace.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.CanonicalKey;
import dev.millrace.table.DocumentKey;
import java.util.Random;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;

class ExactBsonTest {
  @Test
  void anyTextKeepsItsBytesAsValueAsKeyAndAsJson() {
    Random random = new Random(7);
    for (int i = 0; i < 2_000; i++) {
      byte[] text = new byte[8];
      random.nextBytes(text);
      byte[] bytes = new byte[4 + text.length + 1];
      bytes[0] = (byte) (text.length + 1);
      System.arraycopy(text, 0, bytes, 4, text.length);
      RawValue raw = new RawValue(BsonBytes.STRING, bytes, 0, bytes.length);

      BsonValue value = ExactBson.value(raw);

      assertThat(RawValue.of(value).copy()).isEqualTo(bytes);
      assertThat(DocumentKey.of(CanonicalKey.of(raw), null)).contains(value);
      String json = new BsonDocument("_id", value).toJson();
      assertThat(ExactBson.hasEscapes(json)).isFalse();
      assertThat(BsonDocument.parse(json).get("_id")).isEqualTo(value);
    }
  }

  @Test
  void keepsNamesThatAreRepeatedOrNotUtf8() {
    byte[] repeated = {11, 0, 0, 0, 10, 'a', 0, 10, 'a', 0, 0};
    byte[] latin1 = {8, 0, 0, 0, 10, (byte) 0xe9, 0, 0};
    for (byte[] bytes : new byte[][] {repeated, latin1}) {
      BsonValue value = ExactBson.value(RawValue.document(bytes, 0, bytes.length));
      assertThat(RawValue.of(value).copy()).isEqualTo(bytes);
    }
  }
}
