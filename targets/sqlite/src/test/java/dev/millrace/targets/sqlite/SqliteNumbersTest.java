package dev.millrace.targets.sqlite;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.JsonBuffer;
import dev.millrace.model.RawValue;
import dev.millrace.sql.ColumnFixture;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SqliteNumbersTest extends ColumnFixture {
  @TempDir Path folder;

  @Override
  protected SqliteFolder place() {
    return new SqliteFolder(folder);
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
}
