package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Parcel;
import dev.millrace.sink.Sink;
import dev.millrace.sql.Reading;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.Changes;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.NeedsServers;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;

/** A server that limits the time of each statement. */
@NeedsServers
class PostgresTimeLimitTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Term TERM = new Term(1);

  private final PostgresSchema schema = new PostgresSchema();
  private final Changes source = new Changes();

  @Test
  void writesFewerRowsAtOnceIfAStatementTakesTooLong() {
    Reading reading = new Reading(schema);
    reading.execute("CREATE TABLE orders (id TEXT PRIMARY KEY, document JSONB, version TEXT)");
    reading.execute(
        "CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_sleep(0.005); RETURN new; END $$");
    reading.execute(
        "CREATE TRIGGER slow BEFORE INSERT ON orders FOR EACH ROW EXECUTE FUNCTION slow()");
    PostgresTarget limited =
        new PostgresTarget(
            new Secret(Lab.postgres().uri() + "?options=-c%20statement_timeout=250"),
            Optional.empty(),
            schema.name(),
            TableOptions.USUAL);
    try (Sink sink = PostgresSink.open(limited, "orders")) {
      sink.fence(TERM, Optional.empty());
      Parcel parcel = sink.newParcel();
      for (int id = 0; id < 200; id++) {
        BsonDocument document =
            new BsonDocument("_id", new BsonInt32(id)).append("value", new BsonString("a"));
        parcel.add(source.read(ORDERS, document, Generation.NONE));
      }
      parcel.send(source.checkpoint(TERM).with(CopyStates.copied(ORDERS))).await();
      assertThat(sink.suspended()).isEmpty();
      assertThat(sink.deadLetters()).isZero();
    }
    assertThat(reading.lines("SELECT count(*) FROM orders")).containsExactly("200");
  }
}
