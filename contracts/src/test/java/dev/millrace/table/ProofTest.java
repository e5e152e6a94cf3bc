package dev.millrace.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.ExactBson;
import java.util.Collections;
import java.util.List;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.json.JsonWriterSettings;
import org.junit.jupiter.api.Test;

class ProofTest {
  private final Proof begun = new Proof(new Proof.Mark(7, BsonDocument.parse("{a: 1}")), "scope");

  @Test
  void keepsAwkwardIdsThroughJson() {
    Proof proof =
        begun.except(
            List.of(
                new BsonString(ExactBson.text(new byte[] {'a', (byte) 0xff})),
                new BsonDocument("a", new BsonDocument("$oid", new BsonString("x"))),
                new BsonInt64(1)));
    String json =
        proof
            .toDocument()
            .toJson(
                JsonWriterSettings.builder().outputMode(org.bson.json.JsonMode.EXTENDED).build());
    assertThat(Proof.of(BsonDocument.parse(json))).contains(proof);
  }

  @Test
  void provesNothingOnceItsOpenIdsAreTooMany() {
    List<BsonValue> many = Collections.nCopies(15_000, new BsonObjectId());
    assertThat(begun.except(many).complete()).isTrue();
    assertThat(begun.except(many).except(many).except(many).complete()).isFalse();
  }

  @Test
  void ignoresADamagedDocumentAndANewerFormat() {
    assertThat(Proof.of(begun.toDocument().append("format", new BsonInt32(2)))).isEmpty();
    assertThat(Proof.of(begun.toDocument().append("open", new BsonBinary(new byte[] {9}))))
        .isEmpty();
  }
}
