package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.sql.ColumnFixture;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SnapshotMarkers;
import dev.millrace.testing.SystemTest;
import java.util.List;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

@NeedsServers
@SystemTest
class StaleStatisticsTest extends ColumnFixture {
  private static final int ROWS = 600;

  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return schema;
  }

  @Test
  void sweepLooksUpNotesAlthoughAutovacuumFoundNone() {
    List<String> orders = IntStream.range(0, ROWS).mapToObj("{_id: %d}"::formatted).toList();
    open(TableOptions.USUAL);
    deliver(orders.stream().map(this::order).toArray(Change[]::new));
    source.created(new Namespace("shop", "later"));
    Generation again = source.generation();
    deliver(SnapshotMarkers.reset(ORDERS, again));
    deliver(
        orders.stream()
            .map(it -> source.read(ORDERS, BsonDocument.parse(it), again))
            .toArray(Change[]::new));
    execute(
        """
        UPDATE pg_class SET reltuples = 1, relpages = 100 WHERE oid = 'millrace_unchanged_rows'::regclass;
        CREATE TABLE scanned (notes bigint);
        CREATE FUNCTION count_scanned() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$ BEGIN
          INSERT INTO scanned VALUES (pg_stat_get_xact_tuples_returned(TG_RELID));
          RETURN NULL;
        END $$;
        CREATE TRIGGER swept AFTER DELETE ON millrace_unchanged_rows EXECUTE FUNCTION count_scanned()
        """);

    deliver(SnapshotMarkers.swept(ORDERS, again));

    assertThat(lines("SELECT id FROM orders")).hasSize(ROWS);
    assertThat(Long.parseLong(lines("SELECT max(notes) FROM scanned").getFirst()))
        .isLessThan(10 * ROWS);
  }
}
