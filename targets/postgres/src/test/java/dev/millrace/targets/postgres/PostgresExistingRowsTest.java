package dev.millrace.targets.postgres;

import dev.millrace.model.Finding;
import dev.millrace.sql.ExistingRowsCases;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.Optional;

@NeedsServers
@GuardsData
class PostgresExistingRowsTest extends ExistingRowsCases {
  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return schema;
  }

  @Override
  protected Optional<Finding> found(String pipeline) {
    return schema.config(TableOptions.USUAL).existingRows(pipeline);
  }
}
