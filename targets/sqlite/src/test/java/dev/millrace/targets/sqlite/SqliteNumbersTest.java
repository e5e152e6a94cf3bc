package dev.millrace.targets.sqlite;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.JsonBuffer;
import dev.millrace.model.Change;
import dev.millrace.model.MissingField;
import dev.millrace.model.RawValue;
import dev.millrace.sql.ColumnFixture;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SqliteNumbersTest extends ColumnFixture {
  @TempDir Path folder;

  @Override
  protected SqliteFolder place() {
    return new SqliteFolder(folder);
  }

  @Test
  void holdsTextOnlyInADeclarationThatIsWideEnough() {
    open(settings("{child_tables: ['items']}"));
    deliver(number(1, "1"));
    deliver(number(2, "'2.00'"), number(3, "'2.5'"), number(4, "'9007199254740993'"));
    assertNumbers("INTEGER", "1", "2");

    deliver(number(5, "0.5"));
    deliver(number(6, "'2.5'"), number(7, "'9007199254740993'"));
    deliver(number(8, "'0.1000000000000000000001'"));
    assertNumbers("REAL", "0.5", "1.0", "2.0", "2.5");
  }

  private Change number(int id, String value) {
    return order("{_id: %d, n: %2$s, items: [{n: %2$s}]}".formatted(id, value));
  }

  private void assertNumbers(String declaration, String... numbers) {
    for (String table : List.of("orders", "orders__items")) {
      assertThat(
              lines("SELECT type FROM pragma_table_info('%s') WHERE name = 'n'".formatted(table)))
          .containsExactly(declaration);
      assertThat(lines("SELECT n FROM %s WHERE _mismatches IS NULL ORDER BY n".formatted(table)))
          .containsExactly(numbers);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1.7149792891234568e18",
        "-1.7149792891234568e18",
        "9.223372036854775e18",
        "9.223372036854775808e18",
        "-9.223372036854775808e18",
        "-0.0",
        "4.9e-324",
        "{$numberDecimal: '1714979289123456789.5'}",
        "{$numberDecimal: '9223372036854775808'}",
        "{$numberDecimal: '1E-6000'}"
      })
  void expectsTheDigitsThatSqliteStores(String number) {
    TableOptions options = settings("{child_tables: ['items']}");
    String json = "{_id: 1, n: %1$s, items: [%1$s]}".formatted(number);
    open(options);
    deliver(order(json));
    try (TableView view = place().view(options, "orders")) {
      JsonBuffer expected = new JsonBuffer();
      view.spell(ORDERS, RawValue.of(BsonDocument.parse(json)), expected);
      List<String> rows = new ArrayList<>();
      view.rows(
          ORDERS,
          List.of("1"),
          (key, row, version) -> rows.add(new String(row, StandardCharsets.UTF_8)));
      assertThat(rows).containsExactly(expected.toString());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          other REAL | {$numberDecimal: '1234567890123456789.5'}   | n items.n
          other REAL | {$numberDecimal: '0.10000000000000001'}     | n items.n
          other REAL | {$numberDecimal: '1E-6000'}                 | n items.n
          other REAL | {$numberDecimal: '19.9900000000000000000'}  |
          other REAL | {$numberDecimal: '1234567890123456789'}     |
          other REAL | {$numberDecimal: '9.31322574615478515625E-10'} |
          n NUMERIC  | {$numberDecimal: '0.10000000000000001'}     | n items.n
          n REAL     | {$numberLong: '9007199254740993'}           | n
          n TEXT     | {$numberDecimal: '0.10000000000000001'}     | items.n
          """)
  void verifyNamesTheFieldOfARoundedNumber(
      String declared, String number, @Nullable String fields) {
    declare(declared);
    String order = "{_id: 1, n: %1$s, items: [{n: %1$s}]}".formatted(number);
    open(settings("{child_tables: ['items']}"));
    deliver(order(order));

    try (TableView view = place().view(settings("{child_tables: ['items']}"), "orders")) {
      assertSame(view, "1", BsonDocument.parse(order));
      assertThat(view.missingValues(ORDERS, RawValue.of(BsonDocument.parse(order))))
          .map(MissingField::path)
          .containsExactly(fields == null ? new String[0] : fields.split(" ", -1));
    }
    assertThat(lines("SELECT count(n), count(_mismatches) FROM orders")).containsExactly("1|0");
  }

  @Test
  void aTypeInTheSettingsAcceptsTheRounding() {
    TableOptions options = settings("{types: {n: 'number'}}");
    String order =
        "{_id: 1, n: %1$s, m: %1$s}".formatted("{$numberDecimal: '0.10000000000000001'}");
    open(options);
    deliver(order(order));

    try (TableView view = place().view(options, "orders")) {
      assertThat(view.missingValues(ORDERS, RawValue.of(BsonDocument.parse(order))))
          .containsExactly(MissingField.Cause.ROUNDED.in("m"));
    }
  }

  @Test
  void noDoubleCountsAsRounded() {
    declare("declared REAL");
    open(settings("{}"));
    deliver(order("{_id: 1, n: 0.5, declared: 0.5}"));
    Random random = new Random(1);

    try (TableView view = place().view(settings("{}"), "orders")) {
      for (int i = 0; i < 5_000; i++) {
        int exponent = i % 2 == 0 ? random.nextInt(-1080, 1020) : random.nextInt(-70, 70);
        BsonDouble number = new BsonDouble(Math.scalb(random.nextDouble(-1, 1), exponent));
        BsonDocument order = new BsonDocument("n", number).append("declared", number);
        assertThat(view.missingValues(ORDERS, RawValue.of(order))).as("%s", number).isEmpty();
      }
    }
  }
}
