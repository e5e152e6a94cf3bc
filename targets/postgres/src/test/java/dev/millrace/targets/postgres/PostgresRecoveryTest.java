package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.RecoveryCases;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsServers
@GuardsData
class PostgresRecoveryTest extends RecoveryCases {
  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return schema;
  }

  @Override
  protected void breakTable(String table) {
    raise(table, "ZZ999");
  }

  @Override
  protected void repairTable(String table) {
    reading().execute("DROP TRIGGER fail_%1$s ON %1$s".formatted(table));
  }

  private void raise(String table, String state) {
    reading()
        .execute(
            """
            CREATE FUNCTION fail_%1$s() RETURNS trigger LANGUAGE plpgsql
              AS $$ BEGIN RAISE SQLSTATE '%2$s'; END $$;
            CREATE TRIGGER fail_%1$s BEFORE INSERT ON %1$s FOR EACH ROW
              WHEN (new.document ->> 'value' = 'bad') EXECUTE FUNCTION fail_%1$s()
            """
                .formatted(table, state));
  }

  @ParameterizedTest
  @ValueSource(strings = {"40P01", "53100", "55006", "55P03", "57014"})
  void repeatsABatchOnTheSameConnection(String state) {
    raise("orders", state);
    duringPause = () -> repairTable("orders");

    deliver(put(ORDERS, 1, "bad"));

    assertThat(reading().values(ORDERS)).containsExactly("1 bad");
    assertNothingIsBlamed();
  }

  @ParameterizedTest
  @ValueSource(strings = {"55P03", "57014"})
  void blamesNoDocumentForLocksAndCancelledStatements(String state) {
    raise("orders", state);

    deliverAfterReconnecting(put(ORDERS, 1, "bad"), put(ORDERS, 2, "good"));

    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    assertThat(sink.parts().deadLetters()).isZero();
  }

  @Test
  void neverBlamesATableForAFullDisk() {
    raise("orders", "53100");

    assertAsksToReconnect(() -> deliverAfterReconnecting(put(ORDERS, 1, "bad")));

    assertNothingIsBlamed();
  }
}
