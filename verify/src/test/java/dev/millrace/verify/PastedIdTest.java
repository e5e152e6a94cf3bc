package dev.millrace.verify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.CanonicalKey;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.UUID;
import org.bson.BsonBinary;
import org.bson.BsonDateTime;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.BsonType;
import org.bson.BsonValue;
import org.bson.UuidRepresentation;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;
import org.bson.types.Decimal128;
import org.bson.types.ObjectId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PastedIdTest {
  private static final List<String> PIECES =
      List.of(
          ("{ } [ ] ( ) \" ' \\ : , . - / e E 0 1 9 m … é \0 \n \ud800 $oid $date $regex $gt $binary _id"
                  + " ObjectId UUID NumberLong ISODate BinData RegExp Timestamp new null undefined 1e9999"
                  + " 507f1f77bcf86cd799439011 {a: {\"$numberDecimal\":")
              .split(" "));

  private final Random random = new Random(127);

  /** The meanings are keys, apart from the text itself, which each spelling means too. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          507F1F77BCF86CD799439011                 | 507f1f77bcf86cd799439011
          ObjectId('507f1f77bcf86cd799439011')     | 507f1f77bcf86cd799439011
          new ObjectId("507F1F77BCF86CD799439011") | 507f1f77bcf86cd799439011
          "507f1f77bcf86cd799439011"               | "507f1f77bcf86cd799439011"
          42                                       | 42
          42.00                                    | 42
          4.2e1                                    | 42
          '42'                                     | "42"
          007                                      |
          0.1                                      | 0.1 0.1m
          9007199254740993                         | 9007199254740993
          Long('-9007199254740993')                | -9007199254740993
          Binary.createFromBase64('AQI=', 3)       | {"$binary":{"base64":"AQI=","subType":"03"}}
          {_id: 7}                                 | 7 {"_id":7}
          {"$gt": 1}                               |
          {"$regex": "a", "$options": ""}          |
          [1]                                      |
          {a: 1}, b: 2                             |
          {a: 1}} x                                |
          ObjectId("507f")                         |
          """)
  void meansExactly(String text, String keys) {
    String itself = CanonicalKey.of(new BsonString(text));

    assertThat(PastedId.of(text).meanings().keySet())
        .contains(itself)
        .filteredOn(it -> !it.equals(itself))
        .containsExactlyInAnyOrder(keys == null ? new String[0] : keys.split(" "));
  }

  @Test
  void everyIdIsFoundByItsKeyAndByEachKindOfJson() {
    for (int i = 0; i < 2_000; i++) {
      BsonValue id = randomId(2);
      assertMeans(CanonicalKey.of(id), id);
      for (JsonMode mode : List.of(JsonMode.EXTENDED, JsonMode.RELAXED, JsonMode.SHELL)) {
        String json =
            new BsonDocument("_id", id)
                .toJson(JsonWriterSettings.builder().outputMode(mode).build());
        assertMeans(json, id);
        assertMeans(json.substring("{\"_id\": ".length(), json.length() - 1), id);
      }
    }
  }

  @Test
  void aUuidIsFoundHoweverADriverHasStoredIt() {
    UUID uuid = new UUID(random.nextLong(), random.nextLong());
    String upper = uuid.toString().toUpperCase(Locale.ROOT);
    for (UuidRepresentation stored : UuidRepresentation.values()) {
      if (stored != UuidRepresentation.UNSPECIFIED) {
        List.of(
                " " + uuid + "\n",
                upper.replace("-", ""),
                "UUID(\"" + uuid + "\")",
                "UUID('" + upper + "')")
            .forEach(text -> assertMeans(text, new BsonBinary(uuid, stored)));
      }
    }
  }

  @Test
  void anyTextMeansItselfAndNeverACondition() {
    for (int i = 0; i < 20_000; i++) {
      StringBuilder text = new StringBuilder();
      random.ints(random.nextInt(9), 0, PIECES.size()).forEach(it -> text.append(PIECES.get(it)));

      assertThat(PastedId.of(text.toString()).meanings().values())
          .as("%s", text)
          .contains(new BsonString(text.toString()))
          .extracting(BsonValue::getBsonType)
          .doesNotContain(BsonType.ARRAY, BsonType.REGULAR_EXPRESSION, BsonType.UNDEFINED);
    }
    assertThat(PastedId.of("{a:".repeat(50_000)).meanings()).hasSize(1);
  }

  private static void assertMeans(String text, BsonValue id) {
    assertThat(PastedId.of(text).meanings()).as(text).containsKey(CanonicalKey.of(id));
  }

  private BsonValue randomId(int depth) {
    byte[] bytes = new byte[12];
    random.nextBytes(bytes);
    return switch (random.nextInt(depth == 0 ? 9 : 10)) {
      case 0 -> new BsonObjectId(new ObjectId(bytes));
      case 1 -> new BsonInt32(random.nextInt());
      case 2 -> new BsonInt64(random.nextLong());
      case 3 -> new BsonDouble(random.nextGaussian() * Math.pow(10, random.nextInt(-30, 30)));
      case 4 ->
          new BsonDecimal128(
              new Decimal128(BigDecimal.valueOf(random.nextLong(), random.nextInt(-30, 30))));
      case 5 -> new BsonBinary(new UUID(random.nextLong(), random.nextLong()));
      case 6 -> new BsonDateTime(random.nextLong(4_000_000_000_000L));
      case 7 -> new BsonString(CanonicalKey.of(randomId(0)));
      case 8 -> new BsonString("a \"é'\n" + random.nextInt());
      default -> new BsonDocument("b", randomId(depth - 1)).append("a", randomId(depth - 1));
    };
  }
}
