package dev.millrace.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.EdgeValues;
import dev.millrace.lab.PlainValue;
import dev.millrace.model.RawValue;
import dev.millrace.testing.RandomBson;
import org.bson.BsonDateTime;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt64;
import org.bson.BsonObjectId;
import org.bson.BsonValue;
import org.bson.types.Decimal128;
import org.bson.types.ObjectId;
import org.junit.jupiter.api.Test;

class PlainJsonTest {
  private final JsonBuffer out = new JsonBuffer();

  private String json(BsonDocument document) {
    RawValue raw = RawValue.of(document);
    out.clear();
    int end = PlainJson.document(raw.bytes(), raw.offset(), out);
    assertThat(end).isEqualTo(raw.offset() + BsonBytes.readInt32(raw.bytes(), raw.offset()));
    return out.toString();
  }

  @Test
  void keepsTheValuesOfRandomDocuments() {
    RandomBson random = new RandomBson(20261220);
    for (int i = 0; i < 3_000; i++) {
      BsonDocument document = random.document(0);
      assertThat(PlainValue.parse(json(document))).isEqualTo(PlainValue.of(document));
    }
  }

  @Test
  void keepsValuesOfEveryType() {
    for (BsonValue value : EdgeValues.values()) {
      BsonDocument document = new BsonDocument("value", value);
      assertThat(PlainValue.parse(json(document))).isEqualTo(PlainValue.of(document));
    }
  }

  @Test
  void writesWhatPeopleExpect() {
    BsonDocument document =
        new BsonDocument("_id", new BsonObjectId(new ObjectId("0123456789abcdef01234567")))
            .append("at", new BsonDateTime(1_700_000_000_120L))
            .append("late", new BsonDateTime(9_404_618_400_000_000L))
            .append("count", new BsonDouble(5))
            .append("large", new BsonInt64((1L << 53) + 1))
            .append("price", new BsonDecimal128(Decimal128.parse("19.90")))
            .append("none", new BsonDouble(Double.NaN));
    assertThat(json(document))
        .isEqualTo(
            "{\"_id\": \"0123456789abcdef01234567\", \"at\": \"2023-11-14T22:13:20.120Z\","
                + " \"late\": \"+299990-06-30T00:00:00Z\", \"count\": 5,"
                + " \"large\": 9007199254740993, \"price\": 19.90, \"none\": \"NaN\"}");
  }
}
