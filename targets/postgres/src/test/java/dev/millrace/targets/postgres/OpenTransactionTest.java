package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.millrace.lab.Lab;
import dev.millrace.model.MillraceException;
import dev.millrace.settings.Secret;
import dev.millrace.sql.ColumnSetup;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Queries;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.sql.SQLException;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No other work on a connection commits a transaction that has failed half-way. */
@NeedsServers
@GuardsData
class OpenTransactionTest {
  private final String schema = Lab.freshName("open");
  private final PostgresTarget target =
      new PostgresTarget(
          new Secret(Lab.postgres().uri("postgres")),
          Optional.empty(),
          schema,
          ColumnSetup.settings("{}"));
  private final PostgresDatabase database = PostgresDatabase.open(target, "shop");

  @AfterEach
  void close() {
    database.close();
  }

  private void writeHalf(Database.Work<?> rest) {
    database.write(
        "writing to",
        it -> {
          Queries.execute(it, "CREATE SCHEMA " + schema);
          return rest.on(it);
        });
  }

  private void writeOther() {
    database.write("writing to", it -> Queries.any(it, "SELECT 1"));
  }

  private void assertNothingIsStored() {
    try (PostgresDatabase other = PostgresDatabase.open(target, "shop")) {
      boolean isStored =
          other.read(
              "reading",
              it -> Queries.any(it, "SELECT 1 FROM pg_namespace WHERE nspname = ?", schema));
      assertThat(isStored).isFalse();
    }
  }

  @Test
  void aWriteOfAnotherThreadWaitsForTheEndOfTheTransaction() throws InterruptedException {
    Thread other = new Thread(this::writeOther);

    assertThatThrownBy(() ->
            writeHalf(it -> {
              other.start();
              await().until(() -> other.getState() == Thread.State.WAITING || !other.isAlive());
              throw new SQLException("the second half has failed");
            }))
        .hasMessageContaining("the second half has failed");
    other.join();

    assertNothingIsStored();
  }

  @Test
  void aWriteInsideAnotherIsRefused() {
    assertThatThrownBy(() ->
            writeHalf(it -> {
              writeOther();
              return true;
            }))
        .isInstanceOf(IllegalStateException.class);

    assertNothingIsStored();
  }

  @Test
  void theConnectionEndsIfItsWorkRunsOutOfMemory() {
    assertThatThrownBy(() ->
            writeHalf(it -> {
              throw new OutOfMemoryError("in the second half");
            }))
        .isInstanceOf(OutOfMemoryError.class);

    assertThatThrownBy(this::writeOther).isInstanceOf(MillraceException.class);
    assertNothingIsStored();
  }
}
