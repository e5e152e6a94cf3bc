package dev.millrace.targets.postgres;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.sink.Sink;
import dev.millrace.sql.Reading;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.TargetStoreContractTest;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

@NeedsServers
@GuardsData
class PostgresCheckpointStoreTest extends TargetStoreContractTest {
  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected CheckpointStore openStore(String pipeline) {
    return schema.config(TableOptions.USUAL).parts().positions().orElseThrow().open(pipeline);
  }

  @Override
  protected void writeNewerFormat(String pipeline) {
    new Reading(schema).execute("UPDATE millrace_state SET format = 10");
  }

  @Override
  protected Sink openSink(String pipeline) {
    return schema.open(TableOptions.USUAL, pipeline);
  }

  @Override
  protected ThrowingCallable backUp() throws Exception {
    new Reading(schema).execute("CREATE TABLE backup AS SELECT * FROM millrace_state");
    return () ->
        new Reading(schema)
            .execute("UPDATE millrace_state SET checkpoint = (SELECT checkpoint FROM backup)");
  }

  @Override
  protected long bytesWrittenBy(String pipeline, Runnable work) throws Exception {
    // Triggers count the rows' bytes, because other tests write to the same WAL.
    Reading reading = new Reading(schema);
    reading.execute(
        """
        DROP TABLE IF EXISTS written;
        CREATE TABLE written (bytes int);
        CREATE OR REPLACE FUNCTION note() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT
          AS 'BEGIN INSERT INTO written VALUES (octet_length(NEW::text)); RETURN NULL; END';
        CREATE OR REPLACE TRIGGER note AFTER INSERT OR UPDATE ON millrace_state
          FOR EACH ROW EXECUTE FUNCTION note()
        """);

    reading.execute(
        "CREATE OR REPLACE TRIGGER note AFTER INSERT OR UPDATE ON millrace_state_parts FOR EACH ROW EXECUTE FUNCTION note()");
    work.run();
    return Long.parseLong(reading.lines("SELECT sum(bytes) FROM written").getFirst());
  }

  @Override
  protected boolean isAnythingThere() {
    return schema.tables().contains("millrace_state");
  }
}
