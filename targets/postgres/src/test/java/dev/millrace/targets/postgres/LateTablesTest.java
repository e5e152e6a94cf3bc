package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sql.ColumnFixture;
import dev.millrace.sql.ColumnSetup;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A logical replica gets no DDL, so it needs Millrace's tables in the schema that it begins with.
 */
@NeedsServers
@GuardsData
class LateTablesTest extends ColumnFixture {
  private final PostgresSchema place = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return place;
  }

  @Test
  void theFirstStartCreatesWhatLaterWorkNeeds() {
    open(ColumnSetup.settings("{}"));
    snapshot("{_id: 1}");
    List<String> first = place.tables();

    snapshot("{_id: 1}");

    assertThat(first)
        .hasSameElementsAs(place.tables())
        .contains("millrace_audit", "millrace_state_parts", "millrace_unclaimed_columns");
  }

  @Test
  void anUpgradeCreatesNoTableThatWouldStopAnotherUsersPipeline() {
    open(ColumnSetup.settings("{}"));
    execute(
        "DROP TABLE millrace_sweeps, millrace_table_numbers; CREATE ROLE %1$s LOGIN; GRANT ALL ON ALL TABLES IN SCHEMA %1$s TO %1$s"
            .formatted(place.name()));

    restart(ColumnSetup.settings("{}"));
    deliver(order("{_id: 1}"));
    assertThat(place.tables())
        .contains("orders")
        .doesNotContain("millrace_sweeps", "millrace_table_numbers");

    execute(
        "ALTER DEFAULT PRIVILEGES IN SCHEMA %1$s GRANT ALL ON TABLES TO %1$s"
            .formatted(place.name()));
    restart(ColumnSetup.settings("{}"));
    assertThat(place.tables()).contains("millrace_sweeps", "millrace_table_numbers");
  }
}
