package dev.millrace.targets.postgres;

import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.sql.ColumnSetup;
import dev.millrace.sql.Reading;
import dev.millrace.targets.Target;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.faults.FaultContractTest;
import dev.millrace.testing.faults.FaultTrigger;
import dev.millrace.testing.faults.FaultyTarget;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;

@GuardsData
class PostgresFaultsTest extends FaultContractTest {
  @Override
  protected List<String> passingErrors() {
    return List.of(
        "08006", // connection_failure
        "25006", // read_only_sql_transaction
        "40001", // serialization_failure
        "40P01", // deadlock_detected
        "53100", // disk_full
        "53200", // out_of_memory
        "53300", // too_many_connections
        "54000", // program_limit_exceeded, as before a wraparound of transaction ids
        "55006", // object_in_use
        "55P03", // lock_not_available
        "57014", // query_canceled
        "57P01", // admin_shutdown
        "58030", // io_error
        "72000", // snapshot_too_old
        "XX000", // internal_error
        "ZZ999");
  }

  @Override
  protected FaultyTarget newTarget(String name, FaultTrigger trigger) throws IOException {
    PostgresSchema schema = new PostgresSchema();
    WireFaults proxy = new WireFaults(Lab.postgres().port(), trigger);
    return new FaultyTarget() {
      @Override
      public boolean mergesRenamedRows() {
        return true;
      }

      @Override
      public Target target() {
        return new PostgresTarget(
            new Secret(proxy.url()), Optional.empty(), schema.name(), ColumnSetup.settings("{}"));
      }

      @Override
      public Collection<BsonDocument> documents(Namespace collection) {
        return new Reading(schema)
            .documents(collection).values().stream()
                .map(it -> BsonDocument.parse(it.toJson()))
                .toList();
      }

      @Override
      public void close() {
        proxy.close();
        schema.lose();
      }
    };
  }
}
