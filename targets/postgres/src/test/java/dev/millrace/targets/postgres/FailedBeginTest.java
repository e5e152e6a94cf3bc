package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.lab.Lab;
import dev.millrace.model.MillraceException;
import dev.millrace.settings.Secret;
import dev.millrace.sql.ColumnSetup;
import dev.millrace.sql.database.Queries;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.faults.Fault;
import dev.millrace.testing.faults.FaultTrigger;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

@NeedsServers
@GuardsData
class FailedBeginTest {
  @Test
  void nothingIsStoredIfBeginIsCancelled() throws IOException {
    String schema = Lab.freshName("begin");
    FaultTrigger cancel = new FaultTrigger("BEGIN", 0, new Fault.Refused("57014"));
    try (WireFaults proxy = new WireFaults(Lab.postgres().port(), cancel);
        PostgresDatabase database =
            PostgresDatabase.open(
                new PostgresTarget(
                    new Secret(proxy.url()), Optional.empty(), schema, ColumnSetup.settings("{}")),
                "shop")) {
      assertThatThrownBy(() ->
              database.write(
                  "writing to",
                  it -> {
                    Queries.execute(it, "CREATE SCHEMA " + schema);
                    return true;
                  }))
          .isInstanceOf(MillraceException.class)
          .hasMessageContaining("57014");

      boolean stored =
          database.read(
              "reading",
              it -> Queries.any(it, "SELECT 1 FROM pg_namespace WHERE nspname = ?", schema));
      assertThat(stored).isFalse();
    }
  }
}
