package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.sql.ColumnFixture;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.database.SqlMetadata;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.sql.SQLException;
import java.util.List;
import java.util.TimeZone;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsServers
@GuardsData
class PartitionedTablesTest extends ColumnFixture {
  private final FreshDatabase place = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return place;
  }

  private static String of(String id, int year) {
    return "{_id: '%s', n: %d, at: {$date: '%d-06-01T00:00:00Z'}}".formatted(id, year, year);
  }

  private void partition(String columns) {
    execute(
        "CREATE TABLE orders (%s, PRIMARY KEY (id, at)) PARTITION BY RANGE (at)"
            .formatted(columns));
    for (int year = 2024; year <= 2025; year++) {
      execute(
          "CREATE TABLE y%d PARTITION OF orders FOR VALUES FROM ('%d-01-01') TO ('%d-01-01')"
              .formatted(year, year, year + 1));
    }
  }

  private void partitionAfterTheFirstRow(String settings) {
    open(settings(settings));
    deliver(order(of("a", 2024)));
    execute("ALTER TABLE orders RENAME TO plain");
    partition("LIKE plain");
    execute("INSERT INTO orders SELECT * FROM plain");
  }

  private List<String> rows() {
    return lines("SELECT id, n, tableoid::regclass::text FROM orders ORDER BY 1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"timestamptz", "timestamp", "date"})
  void fillsTheColumnsOfATableFromBeforeTheFirstRow(String type) {
    open(settings("{}"));
    partition("id text, document jsonb, version text, n numeric, at " + type);
    snapshot(of("a", 2024), of("b", 2024));
    deliver(order(of("a", 2025)));
    assertThat(rows()).containsExactly("a|2025|y2025", "b|2024|y2024");
  }

  @ParameterizedTest
  @ValueSource(strings = {"timestamp", "date"})
  void storesTheDayInUtcWhateverTheMachinesZoneIs(String type) {
    TimeZone machine = TimeZone.getDefault();
    TimeZone.setDefault(TimeZone.getTimeZone("America/Chicago"));
    try {
      open(settings("{}"));
      partition("id text, document jsonb, version text, n numeric, at " + type);
      snapshot(of("a", 2024));
    } finally {
      TimeZone.setDefault(machine);
    }
    assertThat(lines("SELECT at::timestamp FROM orders")).containsExactly("2024-06-01 00:00:00");
  }

  @Test
  void movesARowWhoseDateChangesButNotBackToAnOlderState() {
    partitionAfterTheFirstRow("{history: true}");
    Change older = order(of("a", 2024));
    deliver(order(of("a", 2025)), order(of("b", 2024)));
    deliver(older, source.delete(ORDERS, new BsonString("b")));
    assertThat(rows()).containsExactly("a|2025|y2025");
    assertSame(settings("{}"), "a", BsonDocument.parse(of("a", 2025)));
  }

  @Test
  void keepsTheRowOfADocumentWithoutAPartition() {
    partitionAfterTheFirstRow("{}");
    deliver(order(of("a", 2030)), order(of("b", 2025)));
    assertThat(rows()).containsExactly("a|2024|y2024", "b|2025|y2025");
    assertThat(lines("SELECT id FROM millrace_dead_letters")).containsExactly("a");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{soft_deletes: true}", "{on_drop: 'keep'}"})
  void keepsThePartitionsThroughARefill(String settings) {
    partitionAfterTheFirstRow(settings);
    Namespace temporary = new Namespace("shop", "tmp.agg_out.1");
    deliver(
        source.insert(temporary, BsonDocument.parse(of("a", 2025))),
        source.rename(temporary, ORDERS));
    assertThat(rows()).containsExactly("a|2025|y2025");
  }

  /** Otherwise Millrace would advise to drop it after a loss of its records. */
  @Test
  void doesNotTakeAPartitionForATableOfACollection() throws SQLException {
    partitionAfterTheFirstRow("{}");
    SqlMetadata metadata = place.dialect().metadata();

    assertThat(place.<Boolean>with(it -> metadata.optionalColumns(it, "orders").isPresent()))
        .isTrue();
    assertThat(place.<Boolean>with(it -> metadata.optionalColumns(it, "y2024").isPresent()))
        .isFalse();
  }
}
