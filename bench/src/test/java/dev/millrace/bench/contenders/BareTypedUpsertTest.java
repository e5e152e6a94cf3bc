package dev.millrace.bench.contenders;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.bench.setup.Orders;
import dev.millrace.bench.setup.Scenario;
import dev.millrace.lab.Lab;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonTimestamp;
import org.junit.jupiter.api.Test;

@NeedsServers
@GuardsData
class BareTypedUpsertTest {
  private static final int DOCUMENTS = 60;

  private final String name = Lab.freshName("typed");

  private Scenario scenario(String schema) {
    return new Scenario(
        Lab.mongo().uri(),
        name,
        new BsonTimestamp(),
        DOCUMENTS,
        Scenario.Task.COPY,
        Lab.postgres().url(),
        schema,
        ProcessHandle.current().pid(),
        ProcessHandle.current().pid());
  }

  private static List<String> rows(String schema) throws SQLException {
    List<String> rows = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(Lab.postgres().url());
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "SELECT (id, document, number, status, placed, customer, total, paid, items, address, name, email, tags, since, score, newsletter, sensor, at, values, unit, battery, place, note) FROM %s.orders ORDER BY id"
                    .formatted(schema))) {
      while (row.next()) {
        rows.add(row.getString(1));
      }
    }
    return rows;
  }

  /** Or their speeds could not be compared. */
  @Test
  void writesTheSameRowsAsMillrace() throws Exception {
    new Orders(Lab.mongo().client(), name, 600).insert(DOCUMENTS);
    BareTypedUpsert.toPostgres().run(scenario(name + "_bare"));
    CopyRun.toTypedPostgres(1).run(scenario(name + "_millrace"));
    assertThat(rows(name + "_bare")).hasSize(DOCUMENTS).isEqualTo(rows(name + "_millrace"));
    BareTypedUpsert.toSqlite().run(scenario(name));
  }
}
