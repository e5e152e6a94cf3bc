package dev.millrace.targets.postgres;

import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.sql.ColumnSetup;
import dev.millrace.sql.Reading;
import dev.millrace.testing.QueryContractTest;
import dev.millrace.testing.SystemTest;

@SystemTest
class PostgresAggregatesTest extends QueryContractTest {
  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected Sink openSink() {
    return schema.open(ColumnSetup.settings("{}"), "orders");
  }

  @Override
  protected String ofNumbers(Namespace collection, String function, String field) {
    return select("%s(%s)".formatted(function, field), collection);
  }

  @Override
  protected long ofDates(Namespace collection, String function, String field) {
    return Long.parseLong(
        select(
            "(extract(epoch FROM %s(%s)) * 1000)::bigint".formatted(function, field), collection));
  }

  private String select(String expression, Namespace collection) {
    return new Reading(schema)
        .lines("SELECT %s FROM %s".formatted(expression, collection.collection()))
        .getFirst();
  }
}
