package dev.millrace.targets.sqlite;

import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.sql.ColumnSetup;
import dev.millrace.sql.Reading;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.QueryContractTest;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

@GuardsData
class SqliteAggregatesTest extends QueryContractTest {
  @TempDir Path folder;

  @Override
  protected Sink openSink() {
    return new SqliteFolder(folder).open(ColumnSetup.settings("{}"), "orders");
  }

  @Override
  protected String ofNumbers(Namespace collection, String function, String field) {
    String number = select("%s(%s)".formatted(function, field), collection);
    // SQLite prints up to 17 digits of a double, also if fewer identify it.
    return number.contains(".") ? Double.toString(Double.parseDouble(number)) : number;
  }

  @Override
  protected long ofDates(Namespace collection, String function, String field) {
    return Long.parseLong(
        select(
            "CAST(round(unixepoch(%s(%s), 'subsec') * 1000) AS INTEGER)".formatted(function, field),
            collection));
  }

  private String select(String expression, Namespace collection) {
    return new Reading(new SqliteFolder(folder))
        .lines("SELECT %s FROM %s".formatted(expression, collection.collection()))
        .getFirst();
  }
}
