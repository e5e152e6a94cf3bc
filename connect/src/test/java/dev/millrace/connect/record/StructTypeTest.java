package dev.millrace.connect.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.EdgeValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;

class StructTypeTest {
  private final StructType type = new StructType("shop.orders");

  private Struct struct(String json) {
    BsonDocument document = BsonDocument.parse(json);
    type.learn(document);
    Struct struct = type.struct(document);
    struct.validate();
    return struct;
  }

  @Test
  void givesEachFieldItsType() {
    Struct struct =
        struct(
            "{_id: ObjectId('64b7f0c2a1b2c3d4e5f60718'), n: 1, x: 1.5, on: true, at:"
                + " ISODate('2026-01-01T00:00:00Z'), to: {city: 'Bern'}, tags: ['a', 'b'], none:"
                + " null}");
    assertThat(struct.getString("_id")).isEqualTo("64b7f0c2a1b2c3d4e5f60718");
    assertThat(struct.getInt64("n")).isEqualTo(1);
    assertThat(struct.getFloat64("x")).isEqualTo(1.5);
    assertThat(struct.getBoolean("on")).isTrue();
    assertThat(struct.get("at")).isInstanceOf(java.util.Date.class);
    assertThat(struct.getStruct("to").getString("city")).isEqualTo("Bern");
    assertThat(struct.getArray("tags")).isEqualTo(List.of("a", "b"));
    assertThat(struct.schema().field("none")).isNull();
  }

  @Test
  void givesAValueOfAnotherTypeAFieldOfItsOwn() {
    assertThat(struct("{price: 5}").getInt64("price")).isEqualTo(5);
    assertThat(struct("{price: 6.0}").getInt64("price")).isEqualTo(6);
    Struct text = struct("{price: 'free'}");
    assertThat(text.get("price")).isNull();
    assertThat(text.getString("price_string")).isEqualTo("free");
    assertThat(struct("{price: 7.5, price_string: 'x'}").getFloat64("price_double")).isEqualTo(7.5);
    assertThat(struct("{list: [1, 'a']}").getString("list")).isEqualTo("[1, \"a\"]");
  }

  /** Whatever comes: each schema has all fields of the one before, with their types. */
  @Test
  void onlyAddsFields() {
    Random random = new Random(3);
    List<String> values =
        List.of(
            "1",
            "2.5",
            "'a'",
            "true",
            "null",
            "[]",
            "[1]",
            "['a']",
            "{b: 1}",
            "{b: 'x', c: 2}",
            "[{b: 1}]",
            "[{b: 'x'}, {d: 1}]",
            "[[1]]",
            "{b: {c: [1]}}",
            "{$numberDecimal: '1.5'}");
    for (int round = 0; round < 200; round++) {
      StructType grown = new StructType("a.b");
      List<Schema> schemas = new ArrayList<>();
      for (int i = 0; i < 12; i++) {
        BsonDocument document =
            BsonDocument.parse(
                "{_id: 1, f%d: %s, f%d: %s}"
                    .formatted(
                        random.nextInt(2),
                        values.get(random.nextInt(values.size())),
                        2 + random.nextInt(2),
                        values.get(random.nextInt(values.size()))));
        boolean isNew = grown.learn(document);
        grown.struct(document).validate();
        assertThat(grown.learn(document)).isFalse();
        if (!schemas.isEmpty()) {
          assertThat(grown.schema().equals(schemas.getLast())).isEqualTo(!isNew);
          assertAdded(schemas.getLast(), grown.schema());
        }
        schemas.add(grown.schema());
      }
      assertThat(StructType.of("a.b", BsonDocument.parse(grown.toDocument().toJson())).schema())
          .isEqualTo(grown.schema());
    }
  }

  private static void assertAdded(Schema before, Schema after) {
    assertThat(after.type()).isEqualTo(before.type());
    assertThat(after.isOptional()).isTrue();
    if (before.type() == Schema.Type.ARRAY) {
      assertAdded(before.valueSchema(), after.valueSchema());
    }
    if (before.type() == Schema.Type.STRUCT) {
      for (Field field : before.fields()) {
        assertThat(after.field(field.name())).isNotNull();
        assertAdded(field.schema(), after.field(field.name()).schema());
      }
    }
  }

  @Test
  void hasFieldsOfAMapInOneText() {
    BsonDocument map = new BsonDocument();
    for (int i = 0; i < 600; i++) {
      map.append("k" + i, new BsonInt32(i));
    }
    type.learn(map);
    assertThat(type.struct(map).getString("other_fields")).contains("\"k599\": 599");
    assertThat(type.schema().fields()).hasSizeLessThan(502);
  }

  @Test
  void hasRoomForEveryTypeOfBson() {
    for (BsonValue value : EdgeValues.values()) {
      BsonDocument document = new BsonDocument("value", value);
      type.learn(document);
      Struct struct = type.struct(document);
      struct.validate();
      if (showsItsType(value)) {
        assertThat(struct.schema().fields())
            .as("the fields that hold %s", value)
            .filteredOn(field -> struct.get(field) != null)
            .hasSize(1);
      }
    }
  }

  private static boolean showsItsType(BsonValue value) {
    return value.isArray()
        ? value.asArray().stream().anyMatch(StructTypeTest::showsItsType)
        : !value.isNull();
  }
}
