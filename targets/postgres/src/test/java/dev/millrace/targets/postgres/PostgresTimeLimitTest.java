package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sql.Reading;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.Changes;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;

/** A server that limits the time of each statement. */
@NeedsServers
@SystemTest
class PostgresTimeLimitTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Term TERM = new Term(1);

  private final PostgresSchema schema = new PostgresSchema();
  private final Changes source = new Changes();

  @Test
  void writesFewerRowsAtOnceIfAStatementTakesTooLong() {
    Reading reading = new Reading(schema);
    reading.execute("CREATE TABLE orders (id TEXT PRIMARY KEY, document JSONB, version TEXT)");
    reading.execute("CREATE SEQUENCE cancelled");
    // Raises the error of statement_timeout. A real limit would hit any statement on a busy
    // machine.
    reading.execute(
        """
        CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          IF (SELECT count(*) FROM written) > 40 THEN
            PERFORM nextval(TG_TABLE_SCHEMA || '.cancelled');
            RAISE query_canceled;
          END IF;
          RETURN NULL;
        END $$
        """);
    reading.execute(
        "CREATE TRIGGER slow AFTER INSERT ON orders REFERENCING NEW TABLE AS written FOR EACH STATEMENT EXECUTE FUNCTION slow()");
    PostgresTarget limited =
        new PostgresTarget(
            new Secret(Lab.postgres().uri()), Optional.empty(), schema.name(), TableOptions.USUAL);
    try (Sink sink = limited.open("orders")) {
      sink.fence(TERM, Optional.empty());
      Parcel parcel = sink.newParcel();
      for (int id = 0; id < 200; id++) {
        BsonDocument document =
            new BsonDocument("_id", new BsonInt32(id)).append("value", new BsonString("a"));
        parcel.add(source.read(ORDERS, document, Generation.NONE));
      }
      parcel.send(source.checkpoint(TERM).with(CopyStates.copied(ORDERS))).await();
      assertThat(sink.parts().suspended()).isEmpty();
      assertThat(sink.parts().deadLetters()).isZero();
    }
    assertThat(reading.lines("SELECT count(*) FROM orders")).containsExactly("200");
    assertThat(reading.lines("SELECT is_called FROM cancelled")).containsExactly("t");
  }
}
