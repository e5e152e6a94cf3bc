package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.CopyState;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.sql.Reading;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.SinkContext;
import dev.millrace.testing.Changes;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;

/**
 * A server that ends the session of a long transaction. A trigger decides by the number of rows
 * what is long, because a real limit would hit any transaction on a busy machine.
 */
@NeedsServers
@SystemTest
class EndedSessionsTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Term TERM = new Term(1);
  private static final int ROWS = 400;

  private final Changes source = new Changes();

  @Test
  void writesSmallerBatchesAfterTransactionTimeout() {
    List<MillraceException> errors =
        deliver(PostgresSchema.onVersion18(), "set_config('transaction_timeout', '1ms', true)");

    assertThat(errors).hasSize(2);
    assertThat(errors.getFirst().failure().code()).isEqualTo("MR-POSTGRES-TIME-LIMIT");
    assertThat(errors.getFirst())
        .hasMessageContaining("ALTER ROLE \"postgres\" SET transaction_timeout = 0");
  }

  @Test
  void writesSmallerBatchesIfAnotherProgramKeepsEndingLongOnes() {
    assertThat(deliver(new PostgresSchema(), "pg_terminate_backend(pg_backend_pid())")).hasSize(3);
  }

  /** Delivers all rows as a pipeline does, and returns the errors that made it connect again. */
  private List<MillraceException> deliver(PostgresSchema schema, String ending) {
    Reading reading = new Reading(schema);
    reading.execute("CREATE TABLE orders (id TEXT PRIMARY KEY, document JSONB, version TEXT)");
    reading.execute(
        """
        CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          IF (SELECT count(*) FROM written) > 40 THEN
            PERFORM %s, pg_sleep(60);
          END IF;
          RETURN NULL;
        END $$
        """
            .formatted(ending));
    reading.execute(
        "CREATE TRIGGER slow AFTER INSERT ON orders REFERENCING NEW TABLE AS written FOR EACH STATEMENT EXECUTE FUNCTION slow()");

    // By this clock, each batch takes two seconds.
    AtomicLong nanos = new AtomicLong();
    Escalation escalation =
        new Escalation(() -> nanos.addAndGet(TimeUnit.SECONDS.toNanos(2)), pause -> {});
    List<MillraceException> errors = new ArrayList<>();
    int stored = 0;
    while (stored < ROWS && errors.size() < 6) {
      try (Sink sink =
          schema.open(TableOptions.USUAL, SinkContext.of("orders").withWatchdog(escalation))) {
        escalation.connected();
        sink.fence(TERM, Optional.empty());
        while (stored < ROWS) {
          stored += deliverBatch(sink, stored);
        }
      } catch (MillraceException e) {
        errors.add(e);
      }
    }

    assertThat(reading.lines("SELECT count(*) FROM orders")).containsExactly("" + ROWS);
    return errors;
  }

  private int deliverBatch(Sink sink, int first) {
    Parcel batch = sink.newParcel();
    for (int id = first; id < ROWS && !batch.isFull(); id++) {
      batch.add(source.insert(ORDERS, new BsonDocument("_id", new BsonInt32(id))));
    }
    batch.send(source.checkpoint(TERM).with(CopyState.NEW)).await();
    return batch.changes();
  }
}
