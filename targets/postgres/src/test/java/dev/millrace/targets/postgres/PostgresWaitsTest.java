package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.millrace.lab.Lab;
import dev.millrace.lab.TcpProxy;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sql.Reading;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.postgres.connection.PostgresSession;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/** Sessions that are slow, silent or abandoned. */
@NeedsServers
@SystemTest
class PostgresWaitsTest {
  private static final Duration MOMENT = Duration.ofMillis(100);

  private final PostgresSchema schema = new PostgresSchema();
  private final TcpProxy link = TcpProxy.to("127.0.0.1", Lab.postgres().port());
  private final PostgresTarget target =
      new PostgresTarget(
          new Secret(
              "postgresql://postgres@%s/postgres?application_name=%s"
                  .formatted(link.address(), schema.name())),
          Optional.empty(),
          schema.name(),
          TableOptions.USUAL);

  @AfterEach
  void close() {
    link.close();
  }

  @Test
  void countsARunningStatementAsProgressAndEndsItWithItsConnection() {
    PostgresSession session = PostgresSession.open(target.driverUrl("orders"));
    try {
      assertThat(session.isMakingProgress(Duration.ZERO)).isFalse();

      Thread.startVirtualThread(
          new FutureTask<>(() -> Queries.any(session.driver(), "SELECT pg_sleep(3600)")));

      await().until(this::isSleeping);
      await().until(() -> session.isMakingProgress(Duration.ZERO));
    } finally {
      session.abort();
    }
    await().until(() -> !isSleeping());
  }

  private boolean isSleeping() {
    return !new Reading(schema)
        .query(
            "SELECT 1 FROM pg_stat_activity WHERE application_name = ? AND wait_event = 'PgSleep'",
            schema.name())
        .isEmpty();
  }

  @Test
  void commandGivesUpOnASilentServer() {
    try (PostgresDatabase database = PostgresDatabase.open(target, "orders", MOMENT)) {
      link.stall();

      assertThatThrownBy(() -> database.read("reading", it -> true))
          .hasMessageContaining("has stopped answering");
    }
  }

  @Test
  void successorEndsASessionWhoseAnswerIsNotRead() throws SQLException {
    try (Sink next = target.open("orders");
        Connection lost = PostgresSession.connect(target.driverUrl("orders"))) {
      next.fence(new Term(1), Optional.empty());
      lost.setAutoCommit(false);
      Queries.execute(lost, "UPDATE %s.millrace_state SET term = term".formatted(schema.name()));
      lost.unwrap(PGConnection.class)
          .getCopyAPI()
          .copyOut("COPY (SELECT repeat('x', 100000) FROM generate_series(1, 10000)) TO STDOUT");

      await()
          .ignoreException(MillraceException.class)
          .until(() -> next.fence(new Term(2), Optional.empty()).isEmpty());
    }
  }
}
