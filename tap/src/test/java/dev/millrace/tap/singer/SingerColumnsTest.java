package dev.millrace.tap.singer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.JsonBuffer;
import dev.millrace.model.RawValue;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonMinKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SingerColumnsTest {
  private final SingerColumns columns = new SingerColumns(false);

  private void note(String... documents) {
    for (String document : documents) {
      columns.note(RawValue.of(BsonDocument.parse(document)).bytes(), 0);
    }
  }

  private String record(String document) {
    return record(BsonDocument.parse(document));
  }

  private String record(BsonDocument document) {
    JsonBuffer out = new JsonBuffer();
    SingerJson.document(RawValue.of(document).bytes(), 0, new SingerSchema(columns), out);
    return out.toString();
  }

  private String schema() {
    JsonBuffer out = new JsonBuffer();
    columns.write(out);
    return out.toString();
  }

  private SingerColumns.Type type(String field) {
    return columns.all().stream()
        .filter(column -> column.field().equals(field))
        .findFirst()
        .orElseThrow()
        .type();
  }

  @Test
  void eachFieldHasOneTypeAndNull() {
    note(
        """
        {_id: {$oid: '0000000000000000000000ff'}, none: null, text: 'x', whole: 1, long: {$numberLong: '5'},
         part: 1.5, dec: {$numberDecimal: '1'}, flag: false, date: {$date: {$numberLong: '0'}},
         obj: {a: 1}, arr: ['x'], ref: {$ref: 'a', $id: 1}}
        """);
    assertThat(schema())
        .isEqualTo(
            "{\"type\": \"object\", \"properties\": {"
                + "\"_id\": {\"type\": [\"null\", \"string\"]}, "
                + "\"text\": {\"type\": [\"null\", \"string\"]}, "
                + "\"whole\": {\"type\": [\"null\", \"number\"]}, "
                + "\"long\": {\"type\": [\"null\", \"number\"]}, "
                + "\"part\": {\"type\": [\"null\", \"number\"]}, "
                + "\"dec\": {\"type\": [\"null\", \"number\"]}, "
                + "\"flag\": {\"type\": [\"null\", \"boolean\"]}, "
                + "\"date\": {\"type\": [\"null\", \"string\"], \"format\": \"date-time\"}, "
                + "\"obj\": {\"type\": [\"null\", \"object\"]}, "
                + "\"arr\": {\"type\": [\"null\", \"array\"]}, "
                + "\"ref\": {\"type\": [\"null\", \"object\"]}}}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1 | 1.5 | NUMBER | 1 | 1.5",
        "1 | \"x\" | TEXT | \"1\" | \"x\"",
        "true | 1 | TEXT | \"true\" | \"1\"",
        "{a: 1} | [1] | TEXT | \"{\\\"a\\\": 1}\" | \"[1]\"",
        "\"x\" | {$date: '2024-01-01T00:00:00Z'} | TEXT | \"x\" | \"2024-01-01T00:00:00.000000Z\"",
        "1.5 | {$numberDouble: 'NaN'} | DECIMAL | \"1.5\" | \"NaN\"",
        "1.5 | {$numberDecimal: 'Infinity'} | DECIMAL | \"1.5\" | \"Infinity\"",
        "null | 7 | WHOLE | null | 7",
        "1 | 9007199254740993 | INTEGER | 1 | 9007199254740993",
        "-9007199254740993 | 1 | INTEGER | -9007199254740993 | 1",
        "9007199254740993 | 1.5 | TEXT | \"9007199254740993\" | \"1.5\"",
        "1.5 | 9007199254740993 | DECIMAL | \"1.5\" | \"9007199254740993\"",
        "{$numberDecimal: '19.99'} | 1.5 | NUMBER | 19.99 | 1.5",
        "{$numberDecimal: '1.00000000000000000'} | 1 | NUMBER | 1.00000000000000000 | 1",
        "1 | {$numberDecimal: '12345678901234567.89'} | DECIMAL | \"1\" | \"12345678901234567.89\"",
        "{$numberDecimal: '1E+400'} | \"x\" | TEXT | \"1E+400\" | \"x\"",
      })
  void aFieldOfSeveralTypesHoldsAllValues(
      String first,
      String second,
      SingerColumns.Type type,
      String firstWritten,
      String secondWritten) {
    note("{v: " + first + "}", "{v: " + second + "}");
    assertThat(type("v")).isEqualTo(type);
    assertThat(record("{v: " + first + "}")).isEqualTo("{\"v\": " + firstWritten + "}");
    assertThat(record("{v: " + second + "}")).isEqualTo("{\"v\": " + secondWritten + "}");
  }

  @Test
  void minKeyAndMaxKeyDoNotChooseAType() {
    note("{a: {$minKey: 1}, b: true}", "{a: 1.5, b: {$maxKey: 1}}");
    assertThat(type("a")).isEqualTo(SingerColumns.Type.NUMBER);
    assertThat(type("b")).isEqualTo(SingerColumns.Type.BOOLEAN);
  }

  @Test
  void aKnownColumnOfWholeNumbersTakesFractionsButNoLargeIntegers() {
    note("{n: 1, m: 1}");
    schema();
    assertThat(record("{n: 19.99, m: 9007199254740993}"))
        .isEqualTo("{\"n\": 19.99, \"m\": \"9007199254740993\"}");
    assertThat(columns.retyped()).containsExactly("m");
  }

  @Test
  void aLargeIntegerStaysExactAmongFractionsUnlessTheUserDeclaresANumber() {
    columns.restore("found", "found", SingerColumns.Type.NUMBER);
    columns.restore("declared", "declared", SingerColumns.Type.NUMBER);
    columns.declare("declared", SingerColumns.Type.NUMBER);

    assertThat(record("{found: 9007199254740993, declared: 9007199254740993}"))
        .isEqualTo("{\"found\": \"9007199254740993\", \"declared\": 9007199254740993}");
  }

  /** Targets made with Meltano's SDK round what does not fit an integer column. */
  @Test
  void aKnownColumnKeepsItsType() {
    columns.restore("n", "n", SingerColumns.Type.INTEGER);
    note("{n: 1, m: 1.5}");
    schema();
    assertThat(record("{n: 2, m: 3, new: 1}")).isEqualTo("{\"n\": 2, \"m\": 3, \"new\": 1}");
    assertThat(columns.grew()).isTrue();

    assertThat(record("{n: 2.5}")).isEqualTo("{\"n_string\": \"2.5\"}");
    assertThat(columns.grew()).isTrue();
    assertThat(columns.takeNewFurtherNames()).isEqualTo(Map.of("n", "n_string"));

    assertThat(record("{n: [true]}")).isEqualTo("{\"n_string\": \"[true]\"}");
    assertThat(record("{n: 2}")).isEqualTo("{\"n\": 2}");
    assertThat(columns.grew()).isFalse();
    assertThat(columns.takeNewFurtherNames()).isEmpty();
    assertThat(columns.retyped()).isEmpty();
    assertThat(schema())
        .contains(
            "\"n\": {\"type\": [\"null\", \"integer\"]}",
            "\"n_string\": {\"type\": [\"null\", \"string\"]}");
  }

  @Test
  void aFurtherColumnHasANameOfItsOwnThatPostgresAccepts() {
    String longName = "ä".repeat(31);
    note("{a: 1, a_string: 1, '%s': 1}".formatted(longName));
    schema();

    record("{a: 'x', '%s': 'x'}".formatted(longName));

    assertThat(columns.furtherNames())
        .isEqualTo(Map.of("a", "a_string_2", longName, "ä".repeat(26) + "_string"));
  }

  @Test
  void aFullTableHasRoomForSomeFurtherColumns() {
    IntStream.range(0, SingerColumns.MAX_COLUMNS).forEach(i -> note("{f" + i + ": 1}"));
    schema();

    IntStream.range(0, 100).forEach(i -> record("{f" + i + ": 'x'}"));

    assertThat(columns.furtherNames()).hasSize(80);
    assertThat(columns.retyped()).hasSize(20);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "\"x\"; [1]; [2] | ARRAY | true",
        "1; \"x\"; \"y\" | TEXT | false",
        "true; \"x\" | BOOLEAN | true",
        "\"x\"; true | TEXT | false",
        "\"x\"; null; null; 1; 1.5 | NUMBER | true",
        "1; 2 | NUMBER | false",
        "1; 9007199254740993 | INTEGER | false",
        "{$numberDouble: 'NaN'}; 1; 9007199254740993 | INTEGER | true",
        "1.5; 2.5; 9007199254740993 | DECIMAL | false",
        "\"x\"; 1.5; {$numberDouble: 'NaN'} | DECIMAL | true",
      })
  void aFieldCanTakeTheTypeOfMostValues(
      String values, SingerColumns.Type type, boolean hasFurtherColumn) {
    Stream.of(values.split(";")).forEach(value -> note("{v: " + value + "}"));

    columns.useMostFrequentTypes();

    assertThat(type("v")).isEqualTo(type);
    assertThat(columns.furtherNames().containsKey("v")).isEqualTo(hasFurtherColumn);
  }

  @Test
  void aKnownNumberKeepsAllDigitsOfALongerOne() {
    note("{n: 1.5}");
    schema();
    assertThat(record("{n: {$numberDecimal: '0.1234567890123456789'}}"))
        .isEqualTo("{\"n\": \"0.1234567890123456789\"}");
    assertThat(columns.retyped()).containsExactly("n");
    assertThat(schema())
        .contains("\"n\": {\"type\": [\"null\", \"string\"], \"format\": \"x-singer.decimal\"}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1 | 2 | INTEGER | 2",
        "1 | 1.5 | TEXT | \"1.5\"",
        "1 | \"x\" | TEXT | \"x\"",
        "1 | null | TEXT | \"null\"",
        "{$date: {$numberLong: '0'}} | 1 | TEXT | \"1\"",
      })
  void aKeyIsWholeNumbersOrText(
      String first, String second, SingerColumns.Type type, String written) {
    note("{_id: " + first + "}", "{_id: " + second + "}");
    assertThat(type("_id")).isEqualTo(type);
    assertThat(record("{_id: " + second + "}")).isEqualTo("{\"_id\": " + written + "}");
    JsonBuffer out = new JsonBuffer();
    RawValue id =
        RawValue.of(Objects.requireNonNull(BsonDocument.parse("{v: " + second + "}").get("v")));
    SingerJson.key(id.type(), id.bytes(), id.offset(), new SingerSchema(columns), out);
    assertThat(out.toString()).isEqualTo(written);
  }

  @Test
  void aKeyThatWasNeverSeenIsText() {
    assertThat(schema())
        .isEqualTo(
            "{\"type\": \"object\", \"properties\": {\"_id\": {\"type\": [\"null\", \"string\"]}}}");
    assertThat(record(new BsonDocument("_id", new BsonMinKey()).append("a", new BsonMinKey())))
        .isEqualTo("{\"_id\": \"MinKey\"}");
  }

  @Test
  void namesThatTargetsConfuseStayApart() {
    note("{'a-b': 1, 'a.b': 2, a_b: 3, A_B: 4, aB: 5, ab: 6, '': 7}");
    assertThat(columns.all().stream().map(SingerColumns.Column::name))
        .containsExactly("a-b", "a.b_2", "a_b_3", "A_B_4", "aB_5", "ab", "_2");
    assertThat(record("{a_b: 3, 'a-b': 1}")).isEqualTo("{\"a_b_3\": 3, \"a-b\": 1}");
    DistinctNames names = new DistinctNames();
    assertThat(List.of(names.of("名"), names.of("字"), names.of("é"))).containsExactly("名", "字", "é");
  }

  /** Its columns cannot be changed any more. */
  @Test
  void columnsOfTheOlderReleaseStayAsTheyAre() {
    SingerColumns older = new SingerColumns(true);
    byte[] document =
        RawValue.of(BsonDocument.parse("{_id: 1, n: 1, a: [1], 'x-y': 1, x_y: 1}")).bytes();
    older.note(document, 0);
    JsonBuffer out = new JsonBuffer();
    older.write(out);
    assertThat(out.toString())
        .isEqualTo(
            "{\"type\": \"object\", \"properties\": {"
                + "\"_id\": {\"type\": [\"null\", \"string\"]}, "
                + "\"n\": {\"type\": [\"null\", \"number\"]}, "
                + "\"a\": {\"type\": [\"null\", \"array\"], \"items\": {}}, "
                + "\"x-y\": {\"type\": [\"null\", \"number\"]}, "
                + "\"x_y\": {\"type\": [\"null\", \"number\"]}}}");
  }

  @Test
  void restoresWhatAnEarlierRunDescribed() {
    columns.restore("a-b", "a_b_2", SingerColumns.Type.INTEGER);
    columns.restore("gone", "gone", SingerColumns.Type.of("boolean").orElseThrow());
    assertThat(record("{'a-b': 1, a_b_2: 1}")).isEqualTo("{\"a_b_2\": 1, \"a_b_2_2\": 1}");
    assertThat(schema()).contains("\"gone\": {\"type\": [\"null\", \"boolean\"]}");
  }

  @Test
  void fieldNamesThatAreDataDoNotFillTheMemory() {
    BsonDocument document = new BsonDocument();
    for (int i = 0; i < SingerColumns.MAX_COLUMNS; i++) {
      document.append("f" + i, new BsonInt32(i));
    }
    record(document);
    assertThat(record("{more: 1.5, f7: 7}")).isEqualTo("{\"more\": 1.5, \"f7\": 7}");
    assertThat(columns.all()).hasSize(SingerColumns.MAX_COLUMNS);
  }
}
