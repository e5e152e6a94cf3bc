package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.settings.Secret;
import dev.millrace.settings.Values;
import dev.millrace.source.Subset;
import dev.millrace.testing.Repeats;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A filter has the types of YAML 1.2.2, section 10.3.2. Other settings keep their text. */
class YamlCoreSchemaTest extends ConfigFixture {
  /** The specification's table: each row has a pattern and a type, and the first match counts. */
  private static final List<Map.Entry<String, String>> TABLE =
      List.of(
          Map.entry("null | Null | NULL | ~", "null"),
          Map.entry("true | True | TRUE | false | False | FALSE", "bool"),
          Map.entry("[-+]? [0-9]+", "int"),
          Map.entry("0o [0-7]+", "int"),
          Map.entry("0x [0-9a-fA-F]+", "int"),
          Map.entry(
              "[-+]? ( \\. [0-9]+ | [0-9]+ ( \\. [0-9]* )? ) ( [eE] [-+]? [0-9]+ )?", "float"),
          Map.entry("[-+]? ( \\.inf | \\.Inf | \\.INF )", "float"),
          Map.entry("\\.nan | \\.NaN | \\.NAN", "float"),
          Map.entry(".*", "str"));

  private static final List<String> PIECES =
      List.of(
          "0 1 7 8 42 0x 0o 0b 0X . + - e E f _ ~ .inf .Inf .INF .iNF .nan .NaN .NAN .Nan Null NULL nULL true True TRUE tRUE false False FALSE yes No"
              .split(" "));

  private Subset subset(String lines) throws IOException {
    return valid(readSource(lines, Map.of())).pipelines().getFirst().source().subset();
  }

  private BsonArray values(List<String> scalars) throws IOException {
    return subset("filter: {a: [%s]}".formatted(String.join(", ", scalars))).filter().getArray("a");
  }

  /** Scalars that are, or nearly are, in the table. */
  private static List<String> scalars(int count) {
    Random random = new Random(1);
    List<String> scalars = new ArrayList<>(PIECES);
    while (scalars.size() < count) {
      scalars.add(
          IntStream.rangeClosed(0, 1 + random.nextInt(3))
              .mapToObj(i -> PIECES.get(random.nextInt(random.nextBoolean() ? 14 : PIECES.size())))
              .collect(Collectors.joining()));
    }
    // A lone dash begins a list.
    scalars.removeIf("-"::equals);
    return scalars;
  }

  private static String type(BsonValue value) {
    return switch (value.getBsonType()) {
      case NULL -> "null";
      case BOOLEAN -> "bool";
      case INT32, INT64, DECIMAL128 -> "int";
      case DOUBLE -> "float";
      case STRING -> "str";
      default -> value.toString();
    };
  }

  @Test
  void eachPlainScalarHasTheTypeOfTheFirstMatchingRow() throws IOException {
    List<String> scalars = scalars(Repeats.of(3_000, 100_000));
    BsonArray values = values(scalars);

    for (int i = 0; i < scalars.size(); i++) {
      String scalar = scalars.get(i);
      String expected =
          TABLE.stream()
              .filter(row -> scalar.matches(row.getKey().replace(" ", "")))
              .findFirst()
              .orElseThrow()
              .getValue();
      assertThat(type(values.get(i))).as(scalar).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"'%s'", "\"%s\"", "!!str %s", "! '%s'"})
  void aQuotedScalarIsText(String form) throws IOException {
    List<String> scalars = scalars(500);

    assertThat(values(scalars.stream().map(form::formatted).toList()))
        .containsExactlyElementsOf(scalars.stream().map(BsonString::new).toList());
  }

  @Test
  void anIntegerKeepsItsValueInEachBaseAndSize() throws IOException {
    Random random = new Random(2);
    List<String> scalars = new ArrayList<>();
    List<BigInteger> expected = new ArrayList<>();
    for (int bits = 0; bits <= 112; bits++) {
      BigInteger n = new BigInteger(bits, random).setBit(Math.max(0, bits - 1));
      scalars.addAll(
          List.of("" + n, "+" + n, "00" + n, "0o" + n.toString(8), "0x" + n.toString(16), "-" + n));
      expected.addAll(List.of(n, n, n, n, n, n.negate()));
    }

    assertThat(values(scalars))
        .map(it -> it.asNumber().decimal128Value().bigDecimalValue())
        .map(BigDecimal::toBigIntegerExact)
        .containsExactlyElementsOf(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {$ne: True} | {$ne: true}
          {$exists: FALSE} | {$exists: false}
          {$ne: } | {$ne: null}
          [.5, -1., 1e3, +2E-2, 82E999] | [0.5, -1.0, 1000.0, 0.02, Infinity]
          [.Inf, -.INF, .NaN] | [Infinity, -Infinity, NaN]
          [yes, off, 2026-01-01, 12:30, 1_000] | ['yes', 'off', '2026-01-01', '12:30', '1_000']
          [&a True, *a, &b 'True', *b] | [true, true, 'True', 'True']
          {&k 010: *k, NULL: 1} | {'010': 10, 'NULL': 1}
          [!!int '010', !!float 1, !!bool 'True', !!null ''] | [10, 1.0, true, null]
          {$oid: 000000000000000000000001} | ObjectId('000000000000000000000001')
          {$oid: 5e1234567890123456789012} | ObjectId('5e1234567890123456789012')
          {$regex: 007, $options: i} | /007/i
          {$regularExpression: {pattern: True, options: ''}} | /True/
          {$numberDecimal: 1.10} | NumberDecimal('1.10')
          {$binary: {base64: 0123, subType: 128}} | BinData(128, '0123')
          """)
  void readsAValue(String yaml, String json) throws IOException {
    assertThat(subset("filter: {a: " + yaml + "}").filter())
        .isEqualTo(BsonDocument.parse("{a: " + json + "}"));
  }

  @Test
  void aTextSettingKeepsEverySpelling() throws IOException {
    for (String text : scalars(100)) {
      MillraceConfig config =
          valid(
              "http: {token: %s}\npipelines: [{name: p, source: {uri: 'mongodb://h/d'}, sink: {type: stdout}}]"
                  .formatted(text),
              Map.of());
      assertThat(config.http().token().map(Secret::reveal)).contains(text);
    }
  }

  @Test
  void oneAnchorCanBeANameAndAValue() throws IOException {
    SourceConfig source =
        valid(readSource("collections: [&n NULL, &x 0x10]\nfilter: {a: *n, b: *x}", Map.of()))
            .pipelines()
            .getFirst()
            .source();

    assertThat(source.collections()).containsExactly("NULL", "0x10");
    assertThat(source.subset().filter()).isEqualTo(BsonDocument.parse("{a: null, b: 16}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "~", "null", "Null", "NULL"})
  void aNullMappingIsAbsent(String nothing) throws IOException {
    assertThat(subset("per_collection: " + nothing)).isEqualTo(Subset.ALL);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1000", "+1000", "01000", "0x3E8", "0o1750", "1e3", "1.0E+3"})
  void aNumericSettingTakesEachSpellingOfAWholeNumber(String number) throws IOException {
    String limit = "scan_limit: {documents_per_second: %s, bytes_per_second: %1$s}";

    assertThat(valid(readSource(limit.formatted(number), Map.of())).pipelines().getFirst().source())
        .isEqualTo(
            valid(readSource(limit.formatted("1000"), Map.of())).pipelines().getFirst().source());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "1.5", "-1", ".inf", ".nan", "True", "0x10000", "0x10000000000000050"})
  void otherScalarsAreNoPort(String text) {
    assertThat(Values.ports().apply(text)).isEmpty();
  }
}
