package dev.millrace.targets.postgres;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.model.Checkpoint;
import dev.millrace.sql.Reading;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.CheckpointStoreContractTest;
import dev.millrace.testing.NeedsServers;

@NeedsServers
class PostgresCheckpointStoreTest extends CheckpointStoreContractTest {
  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected CheckpointStore openStore(String pipeline) {
    return schema.config(TableOptions.USUAL).positions(pipeline);
  }

  @Override
  protected void writeNewerFormat(String pipeline) {
    new Reading(schema).execute("UPDATE millrace_state SET format = " + (Checkpoint.FORMAT + 1));
  }

  @Override
  protected boolean isAnythingThere() {
    return schema.tables().contains("millrace_state");
  }
}
