package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.SqlSinkCases;
import dev.millrace.testing.DeliveryCost;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import org.junit.jupiter.api.Test;

@NeedsServers
@GuardsData
class PostgresSinkTest extends SqlSinkCases {
  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return schema;
  }

  @Test
  void deliversWithLittleMemoryAndFewWrites() throws IOException {
    DeliveryCost cost = DeliveryCost.of(started(), source, FIRST);

    assertThat(cost.bytesPerChange()).isLessThan(3_700);
    assertThat(cost.writesPerBatch()).isLessThan(20);
  }
}
