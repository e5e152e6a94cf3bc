package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.AuditStore;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import dev.millrace.testing.Changes;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Databases that are not in UTF-8. */
@NeedsServers
@GuardsData
class PostgresEncodingTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Term TERM = new Term(1);

  private final Changes source = new Changes();
  private final String database = Lab.freshName("encoding");

  private List<String> lines(String sql) throws SQLException {
    List<String> lines = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(Lab.postgres().url(database));
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      while (row.next()) {
        lines.add(row.getString(1));
      }
    }
    return lines;
  }

  @ParameterizedTest
  @CsvSource({"LATIN1, 2, false", "SQL_ASCII, 0, false", "WIN1251, 3, false", "LATIN1, 2, true"})
  void storesWhatTheEncodingLacksAsDeadLetters(String encoding, int expected, boolean typed)
      throws SQLException {
    try (Connection connection = DriverManager.getConnection(Lab.postgres().url());
        Statement statement = connection.createStatement()) {
      statement.execute(
          "CREATE DATABASE %s TEMPLATE template0 ENCODING '%s'".formatted(database, encoding));
    }
    PostgresTarget config =
        new PostgresTarget(
            new Secret(Lab.postgres().uri(database)),
            Optional.empty(),
            "public",
            typed ? TableOptions.USUAL.with(ColumnOptions.USUAL) : TableOptions.USUAL);
    List<BsonDocument> documents =
        List.of(doc("1", "Ana"), doc("2", "Zoë"), doc("3", "čaj"), doc("čaj", "čaj"));
    try (Sink sink = config.open("p")) {
      sink.fence(TERM, Optional.empty());
      Parcel parcel = sink.newParcel();
      for (BsonDocument document : documents) {
        parcel.add(source.insert(ORDERS, document));
      }
      parcel.add(source.insert(new Namespace("shop", "čaj"), doc("1", "Ana")));
      parcel.add(
          new Change.Committed(
              new CommitPoint(0, false, "shop.čaj needs a snapshot", List.of("shop.čaj"))));
      parcel.send(source.checkpoint(TERM).with(CopyState.NEW)).await();
      assertThat(sink.parts().deadLetters()).isEqualTo(expected);
      assertThat(sink.parts().collections()).contains(new Namespace("shop", "čaj"));
    }
    assertThat(lines("SELECT document ->> 'name' FROM orders"))
        .hasSize(4 - expected)
        .contains("Ana");
    try (DeadLetterStore box = config.parts().deadLetters().orElseThrow().open("p")) {
      for (DeadLetter letter : box.page(DeadLetterFilter.ALL, Optional.empty(), 10)) {
        assertThat(documents)
            .contains(
                BsonDocument.parse(
                    Objects.requireNonNull(box.find(letter.address()).orElseThrow().document())));
      }
    }
    Namespace tea = new Namespace("shop", "čaj");
    try (TableView view = config.parts().tables().orElseThrow().open("p");
        CheckpointStore store = config.parts().positions().orElseThrow().open("p")) {
      assertThat(view.isBehind(tea)).isFalse();
      AuditStore audit = store.audit().orElseThrow();
      audit.saveAudit(TERM, tea, "{}");
      assertThat(audit.readAudit()).containsOnlyKeys(tea);
      audit.saveAudit(TERM, tea, null);
      assertThat(audit.readAudit()).isEmpty();
    }
  }

  @Test
  void suspendsACollectionWhoseNameTheEncodingLacks() throws SQLException {
    execute(
        Lab.postgres().url(),
        "CREATE DATABASE %s TEMPLATE template0 ENCODING 'LATIN1'".formatted(database));
    PostgresTarget config =
        new PostgresTarget(
            new Secret(Lab.postgres().uri(database)),
            Optional.empty(),
            "public",
            TableOptions.USUAL);
    Namespace tea = new Namespace("čaj", "orders");
    try (Sink sink = config.open("p")) {
      sink.fence(TERM, Optional.empty());
      insert(sink, tea);
      execute(Lab.postgres().url(database), "ALTER TABLE orders DROP COLUMN document");
      insert(sink, tea);
    }

    try (Sink sink = config.open("p")) {
      sink.fence(TERM, Optional.empty());
      assertThat(sink.parts().suspended()).containsOnlyKeys(tea);
    }
  }

  private void insert(Sink sink, Namespace collection) {
    Parcel batch = sink.newParcel();
    batch.add(source.insert(collection, doc("1", "Ana")));
    batch.add(source.insert(new Namespace("shop", "other"), doc("1", "Ana")));
    batch.send(source.checkpoint(TERM).with(CopyState.NEW)).await();
  }

  private static void execute(String url, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static BsonDocument doc(String id, String name) {
    return new BsonDocument("_id", new BsonString(id)).append("name", new BsonString(name));
  }
}
