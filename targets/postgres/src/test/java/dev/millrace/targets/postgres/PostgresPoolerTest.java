package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.lab.Lab;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.postgres.connection.PostgresSession;
import dev.millrace.targets.postgres.connection.PostgresUrl;
import dev.millrace.testing.Changes;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;

/** Through PgBouncer, which gives each transaction any session; where Debian's package is. */
@NeedsServers
@SystemTest
class PostgresPoolerTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Namespace ITEMS = new Namespace("shop", "items");
  private static final Term TERM = new Term(1);

  private final Changes source = new Changes();

  @Test
  void writesThroughAPoolerThatSharesSessions() throws IOException {
    try (PgBouncer pooler = PgBouncer.start("transaction", 20)) {
      PostgresTarget config = through(pooler);
      writeWithTwo(config);
      try (PostgresPing ping = new PostgresPing(config, 5)) {
        for (int i = 0; i < 10; i++) {
          await().until(ping::answers);
        }
      }
    }
  }

  @Test
  void everySessionHasTheNameOfItsPipeline() throws IOException, SQLException {
    try (PgBouncer pooler = PgBouncer.start("transaction", 2)) {
      PostgresUrl url = through(pooler).driverUrl("shop");
      try (Connection one = PostgresSession.connect(url);
          Connection two = PostgresSession.connect(url)) {
        // The first keeps the session that both have used, so the second gets a new one.
        one.setAutoCommit(false);
        assertThat(Queries.texts(one, "SHOW application_name")).containsExactly("millrace shop");
        assertThat(Queries.texts(two, "SHOW application_name")).containsExactly("millrace shop");
      }
    }
  }

  private static PostgresTarget through(PgBouncer pooler) {
    return new PostgresTarget(
        new Secret("postgresql://postgres@127.0.0.1:%d/postgres".formatted(pooler.port())),
        Optional.empty(),
        Lab.freshName("pooled"),
        TableOptions.USUAL);
  }

  /** Their sessions are mixed up, and each statement runs often enough to be prepared. */
  private void writeWithTwo(PostgresTarget config) {
    try (Sink one = config.open("one");
        Sink two = config.open("two")) {
      one.fence(TERM, Optional.empty());
      two.fence(TERM, Optional.empty());
      for (int i = 0; i < 20; i++) {
        for (Sink sink : List.of(one, two)) {
          Parcel parcel = sink.newParcel();
          parcel.add(source.insert(ORDERS, new BsonDocument("_id", new BsonInt32(i))));
          parcel.add(source.insert(ITEMS, new BsonDocument("_id", new BsonInt32(i))));
          Checkpoint through = source.checkpoint(TERM).with(CopyState.NEW);
          parcel.send(through).await();
        }
      }
      assertThat(one.parts().collections()).containsExactlyInAnyOrder(ORDERS, ITEMS);
    }
  }
}
