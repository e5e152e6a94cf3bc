package dev.millrace.targets.iceberg;

import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.testing.QueryContractTest;
import dev.millrace.testing.SystemTest;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Objects;
import java.util.function.BinaryOperator;
import org.apache.iceberg.data.Record;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
class IcebergAggregatesTest extends QueryContractTest {
  @TempDir Path folder;
  private TestLake lake;
  private List<Record> rows;

  @Override
  protected Sink openSink() {
    lake = new TestLake(folder);
    return lake.open("").sink();
  }

  @AfterEach
  void close() {
    lake.close();
  }

  @Override
  protected String ofNumbers(Namespace collection, String function, String field) {
    if (rows == null) {
      rows = lake.rows(collection.collection());
    }
    List<Object> values =
        rows.stream().map(it -> it.getField(field)).filter(Objects::nonNull).toList();
    if (function.equals("count")) {
      return Integer.toString(values.size());
    }
    BinaryOperator<BigDecimal> aggregate =
        switch (function) {
          case "min" -> BigDecimal::min;
          case "max" -> BigDecimal::max;
          default -> BigDecimal::add;
        };
    return values.stream()
        .map(it ->
            it instanceof OffsetDateTime time
                ? BigDecimal.valueOf(time.toInstant().toEpochMilli())
                : new BigDecimal(it.toString()))
        .reduce(aggregate)
        .orElseThrow()
        .toString();
  }

  @Override
  protected long ofDates(Namespace collection, String function, String field) {
    return Long.parseLong(ofNumbers(collection, function, field));
  }
}
