package dev.millrace.targets.crate.values;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.BsonJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.lab.EdgeValues;
import dev.millrace.model.RawValue;
import dev.millrace.targets.crate.client.ServerVersion;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The rules for values in columns, without a server. */
class TableFormTest {
  private static byte[] json(RawValue document, JsonMode mode) {
    JsonBuffer out = new JsonBuffer();
    BsonJson.document(document.bytes(), document.offset(), mode, out);
    return out.toByteArray();
  }

  private static Value byValue(Value value) {
    return value instanceof Value.Numeral(String digits)
        ? new Value.Numeral(new BigDecimal(digits).stripTrailingZeros().toString())
        : value.mapParts(TableFormTest::byValue);
  }

  private static Stream<TableForm> forms(Column.Type type, JsonMode mode) {
    Column.Size size = type == Column.Type.NUMERIC ? new Column.Size(38, 18) : Column.Size.NONE;
    return Stream.of(0, 1)
        .flatMap(dimensions ->
            Stream.of(true, false)
                .map(isDeclared -> new Column(type, dimensions, Map.of(), size, isDeclared)))
        .map(it -> new Column(Column.Type.DYNAMIC, 0, Map.of("f", it)))
        .flatMap(
            data -> Stream.of(true, false).map(isNative -> new TableForm(data, mode, isNative)));
  }

  @ParameterizedTest
  @EnumSource(Column.Type.class)
  void dataEqualsItsDocumentUnlessTheRowKeepsTheOriginal(Column.Type type) {
    for (JsonMode mode : JsonMode.values()) {
      for (BsonValue value : EdgeValues.values()) {
        RawValue bson = RawValue.of(new BsonDocument("f", value));
        byte[] json = json(bson, mode);
        forms(type, mode)
            .forEach(form -> {
              // Without BSON, a native table takes the slow way.
              for (TableForm.Fitted fitted :
                  List.of(form.fit(json, bson, true), form.fit(json, null, true))) {
                if (!fitted.needsOriginal()) {
                  assertThat(byValue(form.comparable(fitted.fit().data())))
                      .as("%s as %s in %s, native: %s", value, mode, form.data(), form.isNative())
                      .isEqualTo(byValue(form.comparable(json)));
                }
              }
            });
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          1, 2                                | DOUBLE PRECISION
          1, NumberLong(2)                    | BIGINT
          NumberLong(2), 1.0                  | DOUBLE PRECISION
          9007199254740993, 0.5               | NUMERIC(38, 18)
          0, NumberDecimal('1')               | NUMERIC(38, 18)
          NumberDecimal('1E+24')              | NUMERIC(38, 10)
          NumberDecimal('9E+33'), 9.91        | NUMERIC(38, 18)
          '', '', null, {$date: 1}            | TIMESTAMP WITH TIME ZONE
          [], [[true]]                        | ARRAY(ARRAY(BOOLEAN))
          {'2026-01-01': 1}                   | OBJECT(IGNORED)
          {'ann@example.com': 1}              | OBJECT(IGNORED)
          {'38': 1, '40': 2}                  | OBJECT(DYNAMIC)
          null, [], {a: null}                 |
          """)
  void choosesANativeColumnForTheValues(String values, String type) {
    TypeSurvey survey = new TypeSurvey();
    BsonArray.parse("[" + values + "]")
        .forEach(it -> survey.add(RawValue.of(new BsonDocument("f", it))));
    assertThat(survey.children().get("f").column(true).map(Column::sql))
        .isEqualTo(Optional.ofNullable(type));
  }

  @ParameterizedTest
  @CsvSource({
    "5.7.6, false",
    "5.9.9, false",
    "5.9.10, true",
    "5.10.0, false",
    "5.10.1, true",
    "6.0.0, true"
  })
  void usesNumericOnlyIfItsAggregatesAreRight(String version, boolean hasNumeric) {
    assertThat(new ServerVersion("CrateDB " + version).hasNumeric()).isEqualTo(hasNumeric);
  }
}
