package dev.millrace.targets.postgres.readahead;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.lab.Lab;
import dev.millrace.settings.Secret;
import dev.millrace.sql.database.Queries;
import dev.millrace.targets.postgres.connection.PostgresSession;
import dev.millrace.targets.postgres.connection.PostgresUrl;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The role may have 16 connections, of which four must stay free. */
@NeedsServers
@SystemTest
class ReadersTest {
  private static final int SPARE = 12;

  private final String role = "readers_" + UUID.randomUUID().toString().replace("-", "");
  private final Connection admin = PostgresSession.open(url(Lab.postgres().uri())).driver();
  private final List<Readers> pipelines = new ArrayList<>();

  private static PostgresUrl url(String text) {
    return PostgresUrl.of(new Secret(text), Optional.empty(), "readers");
  }

  @BeforeEach
  void createRole() throws SQLException {
    admin.setAutoCommit(true);
    Queries.execute(admin, "CREATE ROLE %s LOGIN CONNECTION LIMIT 16".formatted(role));
  }

  @AfterEach
  void close() throws SQLException {
    pipelines.forEach(Readers::close);
    admin.close();
  }

  private Readers pipeline(OptionalInt configured, OptionalInt shared) {
    String address = "postgresql://%s@127.0.0.1:%d/postgres".formatted(role, Lab.postgres().port());
    pipelines.add(new Readers(url(address), "p" + pipelines.size(), configured, shared));
    return pipelines.getLast();
  }

  private Readers wantingAll(int spare) {
    Readers readers = pipeline(OptionalInt.empty(), OptionalInt.empty());
    readers.want(Readers.MOST_BY_DEFAULT);
    readers.open(readers.missing(false), spare);
    return readers;
  }

  private int sessions() throws SQLException {
    return Queries.texts(admin, "SELECT pid FROM pg_stat_activity WHERE usename = ?", role).size();
  }

  private int readers() {
    return pipelines.stream().mapToInt(Readers::count).sum();
  }

  private void awaitAllConnected() {
    await().until(() -> sessions() == readers());
  }

  @Test
  void growthLeavesConnectionsForAnotherPipeline() throws SQLException {
    Readers first = wantingAll(SPARE);
    awaitAllConnected();
    Readers second = wantingAll(SPARE - sessions());
    awaitAllConnected();

    assertThat(List.of(first.count(), second.count())).containsExactly(7, 4);
  }

  @Test
  void pipelinesThatGrowAtOnceLeaveAQuarterFree() {
    for (int i = 0; i < 5; i++) {
      wantingAll(SPARE);
    }

    // A reader that finds no room has a session for a moment.
    await().untilAsserted(() -> assertThat(sessions()).isEqualTo(readers()).isBetween(3, SPARE));
  }

  @Test
  void closesTheReadersThatAreNoLongerWanted() throws SQLException {
    Readers readers = wantingAll(SPARE);
    awaitAllConnected();

    readers.want(3);

    await().until(() -> sessions() == 3);
  }

  @Test
  void readersThatHaveGrownAndEndedWaitForASnapshotAgain() {
    Readers readers = pipeline(OptionalInt.empty(), OptionalInt.empty());
    readers.want(Readers.MOST_BY_DEFAULT);

    readers.end();
    readers.leaveToSnapshot(Readers.FIRST);

    assertThat(readers.waitForSnapshot()).isTrue();
  }

  @Test
  void aSettingIsALimit() {
    Readers own = pipeline(OptionalInt.of(2), OptionalInt.empty());
    Readers shared = pipeline(OptionalInt.empty(), OptionalInt.of(5));

    pipelines.forEach(it -> it.want(Readers.MOST_BY_DEFAULT));

    assertThat(List.of(own.missing(false), shared.missing(false))).containsExactly(2, 5);
  }
}
