package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.settings.Secret;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sql.SqlSink;
import dev.millrace.sql.database.Queries;
import dev.millrace.targets.postgres.connection.PostgresSession;
import dev.millrace.targets.postgres.connection.PostgresUrl;
import dev.millrace.testing.GuardsData;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A batch is converted for its tables while the previous one, which can alter them, is written. */
@GuardsData
class ConvertedAheadTest extends ConstraintFixture {
  private void start(String settings) {
    open(settings(settings));
    deliver(order("{_id: 1, n: 1, items: [1]}"), order("{_id: 2, n: 2, items: [2]}"));
  }

  private Parcel batch(Change... changes) {
    Parcel batch = sink.newParcel();
    Stream.of(changes).forEach(batch::add);
    return batch;
  }

  private Delivery send(Parcel batch) {
    return batch.send(source.checkpoint(TERM).with(CopyState.NEW));
  }

  /** A lock holds the first batch until the second one is converted. */
  private void deliverOverlapping(Change first, Change... second) throws SQLException {
    PostgresUrl url = PostgresUrl.of(new Secret(Lab.postgres().uri()), Optional.empty(), "lock");
    try (Connection lock = PostgresSession.open(url).driver()) {
      Queries.execute(lock, "LOCK TABLE %s.millrace_state".formatted(schema.name()));
      Delivery held = send(batch(first));
      Parcel next = batch(second);
      next.sendAhead();
      lock.rollback();
      held.await();
      send(next).await();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{document: 'rest'}", "{soft_deletes: true}", "{history: true}"})
  void writesRowsBesideDeletes(String settings) throws SQLException {
    start(settings);
    String[] last = {"{_id: 1, n: 4, items: [4]}", "{_id: 3, n: 5, items: {a: 5}}"};

    deliverOverlapping(
        order("{_id: 1, n: 2, items: []}"),
        order("{_id: 1, n: 3, items: [3]}"),
        order(last[0]),
        delete("orders", 2),
        order(last[1]));

    assertAllSame(settings(settings), last);
  }

  @Test
  void givesItsRowsALaterTimeThanThePreviousBatch() throws SQLException {
    start("{}");

    deliverOverlapping(order("{_id: 2, n: 3}"), order("{_id: 1, n: 3}"));

    assertThat(lines("SELECT id FROM orders ORDER BY changed_at, id")).containsExactly("2", "1");
  }

  @Test
  void fillsAColumnThatThePreviousBatchHasAdded() throws SQLException {
    start("{}");

    deliverOverlapping(order("{_id: 1, added: 'a'}"), order("{_id: 2, added: 'b'}"));

    assertThat(lines("SELECT added FROM orders ORDER BY id")).containsExactly("a", "b");
  }

  @Test
  void fillsAColumnThatItAddsItself() throws SQLException {
    start("{}");

    deliverOverlapping(order("{_id: 1, n: 2}"), order("{_id: 2, added: 'b'}"));

    assertThat(lines("SELECT added FROM orders WHERE id = '2'")).containsExactly("b");
  }

  @Test
  void countsAndReportsAValueThatDoesNotFit() throws SQLException {
    start("{}");

    deliverOverlapping(order("{_id: 1, n: 2}"), order("{_id: 2, n: true}"));

    assertThat(lines("SELECT _mismatches FROM orders WHERE id = '2'")).containsExactly("{n}");
    assertThat(((SqlSink) sink).mismatches()).isEqualTo(1);
    assertThat(((SqlSink) sink).missingValues()).containsKey(ORDERS);
  }

  @Test
  void rejectsOnlyTheRowThatViolatesAConstraint() throws SQLException {
    open(settings("{}"));
    deliver(order("{_id: 1, n: 1}"));
    execute("ALTER TABLE orders ADD CHECK (n > 0)");

    deliverOverlapping(order("{_id: 1, n: 2}"), order("{_id: 2, n: 0}"), order("{_id: 3, n: 3}"));

    assertThat(lines("SELECT n FROM orders ORDER BY id")).containsExactly("2", "3");
    assertThat(letters()).containsExactly("orders2");
  }
}
