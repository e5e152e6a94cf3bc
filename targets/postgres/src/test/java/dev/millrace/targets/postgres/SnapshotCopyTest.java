package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.lab.EdgeValues;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sql.Reading;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.postgres.connection.PostgresSession;
import dev.millrace.targets.postgres.connection.PostgresUrl;
import dev.millrace.testing.Changes;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.bson.BsonBinary;
import org.bson.BsonDateTime;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.types.Decimal128;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

@NeedsServers
@GuardsData
class SnapshotCopyTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Term TERM = new Term(1);
  private static final String SPECIAL = "\\N\t\\.\r\n\\.\n\"{a,b}\\";

  private final PostgresSchema schema = new PostgresSchema();
  private final Reading reading = new Reading(schema);
  private final Changes source = new Changes(1L << 32);
  private final Sink sink = open();

  private Sink open() {
    return schema.open(TableOptions.USUAL.with(ColumnOptions.USUAL), schema.name());
  }

  /** The first document decides the types of the columns. */
  @BeforeEach
  void createTable() {
    sink.fence(TERM, Optional.empty());
    deliver(rows(0, 1));
    reading.execute(
        "ALTER TABLE orders ADD COLUMN statement TEXT DEFAULT left(current_query(), 4)");
  }

  @AfterEach
  void close() {
    sink.close();
  }

  private List<Change> rows(int from, int to) {
    List<BsonValue> values = EdgeValues.values();
    BsonDocument first =
        BsonDocument.parse(
                """
                {n: 1, t: 'a', b: true, d: {$date: 0}, o: {$oid: '0123456789abcdef01234567'}, j: [1],
                 u: {$uuid: '00000000-0000-4000-8000-000000000000'}, x: {$binary: {base64: 'AA==', subType: '0'}}}
                """)
            .append(SPECIAL, new BsonInt32(1));
    List<Change> rows = new ArrayList<>();
    for (int i = from; i < to; i++) {
      BsonValue value = i > 0 && i <= values.size() ? values.get(i - 1) : new BsonString(SPECIAL);
      BsonDocument document = new BsonDocument("_id", new BsonString(SPECIAL + i));
      for (String field : first.keySet()) {
        document.append(field, i == 0 ? first.get(field) : value);
      }
      rows.add(source.read(ORDERS, document, Generation.NONE));
    }
    return rows;
  }

  private void deliver(List<Change> rows) {
    Parcel parcel = sink.newParcel();
    rows.forEach(parcel::add);
    parcel.send(source.checkpoint(TERM).with(CopyState.NEW)).await();
  }

  private List<String> copied() {
    // Each commit has its own changed_at.
    return reading.lines(
        "SELECT replace(orders::text, changed_at::text, '') FROM orders WHERE statement = 'COPY' ORDER BY id");
  }

  @Test
  void writesWhatAnUpsertWrites() {
    assertCopyEqualsUpsert(rows(1, 601));
  }

  @Test
  void writesRandomNumbersTimesAndUuidsAsAnUpsertDoes() {
    Random random = new Random(1);
    List<Change> rows = new ArrayList<>();
    for (int i = 1; i <= 3_000; i++) {
      BsonDocument document =
          new BsonDocument("_id", new BsonString("random " + i))
              .append("n", number(random))
              // Of all magnitudes: many are before Christ, or after the year 9999.
              .append("d", new BsonDateTime(random.nextLong() >> random.nextInt(9, 30)))
              .append("u", new BsonBinary(new UUID(random.nextLong(), random.nextLong())));
      rows.add(source.read(ORDERS, document, Generation.NONE));
    }

    assertCopyEqualsUpsert(rows);
  }

  private static BsonValue number(Random random) {
    BigInteger digits = new BigInteger(random.nextInt(112), random);
    return switch (random.nextInt(4)) {
      case 0 -> new BsonInt64(random.nextLong() >> random.nextInt(64));
      case 1 -> new BsonDouble(Double.longBitsToDouble(random.nextLong()));
      case 2 -> new BsonDouble(random.nextInt() / Math.pow(10, random.nextInt(12)));
      default ->
          new BsonDecimal128(new Decimal128(new BigDecimal(digits, random.nextInt(-40, 60))));
    };
  }

  private void assertCopyEqualsUpsert(List<Change> rows) {
    deliver(rows);
    List<String> copied = copied();
    reading.execute("UPDATE orders SET t = 'other'");

    deliver(rows);

    assertThat(copied).hasSameSizeAs(rows).isEqualTo(copied());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ALTER TABLE orders ALTER COLUMN n TYPE TEXT",
        "ALTER TABLE orders ENABLE ROW LEVEL SECURITY",
        "CREATE TRIGGER t BEFORE UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()"
      })
  void tableThatAPersonChangedGetsUpserts(String change) {
    reading.execute(change);

    deliver(rows(1_000, 1_600));

    assertThat(copied()).isEmpty();
    assertThat(reading.count(ORDERS)).isEqualTo(601);
  }

  @Test
  void rejectedRowAloneBecomesADeadLetter() {
    reading.execute("ALTER TABLE orders ADD CHECK (id NOT LIKE '%1234%')");

    deliver(rows(1_000, 1_600));

    assertThat(sink.parts().deadLetters()).isEqualTo(1);
    assertThat(reading.count(ORDERS)).isEqualTo(600);
  }

  /** With few rows the client has sent all of them by then; with many it has not. */
  @ParameterizedTest
  @ValueSource(ints = {600, 10_000})
  void connectionThatEndsMeanwhileIsATransientFailure(int count) {
    reading.execute(
        "ALTER TABLE orders ADD CHECK (pg_terminate_backend(pg_backend_pid())) NOT VALID");

    assertThatThrownBy(() -> deliver(rows(1_000, 1_000 + count)))
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.Transient.class));
  }

  @Test
  void nextLeaderEndsASessionThatStoppedInTheMiddle() throws SQLException {
    PostgresUrl url = schema.config(TableOptions.USUAL).driverUrl(schema.name());
    try (Connection stopped = PostgresSession.connect(url);
        Sink next = open()) {
      stopped.setAutoCommit(false);
      Queries.execute(stopped, "UPDATE %s.millrace_state SET term = term".formatted(schema.name()));
      stopped
          .unwrap(PGConnection.class)
          .getCopyAPI()
          .copyIn("COPY %s.orders FROM STDIN".formatted(schema.name()));

      Awaitility.await()
          .ignoreException(MillraceException.class)
          .until(() -> next.fence(TERM.next(), Optional.empty()).isPresent());
    }
  }
}
