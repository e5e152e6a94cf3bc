package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.SkippedWriteCases;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import org.junit.jupiter.api.Test;

@NeedsServers
@GuardsData
class PostgresSkippedWritesTest extends SkippedWriteCases {
  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return schema;
  }

  @Override
  protected void skip(String operation, String table, String condition) {
    execute(
        """
        CREATE OR REPLACE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
        CREATE TRIGGER skip_%2$s BEFORE %2$s ON %1$s FOR EACH ROW WHEN (%3$s) EXECUTE FUNCTION skip()
        """
            .formatted(table, operation, condition));
  }

  @Test
  void noticesARule() {
    start("{}");
    execute("CREATE RULE keep AS ON DELETE TO orders WHERE OLD.id = '1' DO INSTEAD NOTHING");

    deliver(delete(1), delete(2));

    assertThat(rows()).containsExactly("1:1");
    assertThat(deadLetters()).containsExactly("1");
  }

  @Test
  void noticesTheTriggerOfAPartition() {
    execute(
        """
        CREATE SCHEMA IF NOT EXISTS %s;
        CREATE TABLE orders (id text PRIMARY KEY, document jsonb, version text) PARTITION BY RANGE (id);
        CREATE TABLE orders_rest PARTITION OF orders DEFAULT
        """
            .formatted(schema.name()));
    start("{}");
    skip("DELETE", "orders_rest", "OLD.id = '1'");

    deliver(delete(1), delete(2));

    assertThat(deadLetters()).containsExactly("1");
  }

  @Test
  void acceptsARowThatATriggerChanges() {
    start("{}");
    execute(
        """
        CREATE FUNCTION redact() RETURNS trigger LANGUAGE plpgsql
          AS 'BEGIN NEW.n = 0; NEW.document = ''{}''; RETURN NEW; END';
        CREATE TRIGGER redact BEFORE INSERT OR UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION redact()
        """);

    deliver(put(1, 2), put(3, 2));

    assertThat(rows()).containsExactly("1:0", "2:1", "3:0");
    assertThat(deadLetters()).isEmpty();
  }
}
