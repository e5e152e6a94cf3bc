package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.sql.database.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Adds what readers of Millrace's own tables see. */
abstract class SqlOwnerCases extends OwnerCases {
  abstract Connection connect() throws SQLException;

  List<String> query(String sql) throws SQLException {
    try (Connection target = connect()) {
      return Queries.texts(target, sql);
    }
  }

  void execute(String... statements) throws SQLException {
    try (Connection target = connect()) {
      for (String sql : statements) {
        Queries.execute(target, sql);
      }
    }
  }

  @Override
  void forgetOwners() throws SQLException {
    execute("DROP TABLE millrace_owners", "DROP TABLE millrace_pipelines");
  }

  @Test
  void aFormerOwnerIsNeitherExactNorFresh() throws Exception {
    insert(production, "orders", 0, 5);
    ofProduction("old", "").start().awaitConsistent().close();

    ofProduction("next", "").start().awaitConsistent().close();

    assertThat(query("SELECT pipeline FROM millrace_owners")).containsExactly("next");
    assertThat(query("SELECT pipeline FROM millrace_freshness")).containsExactly("next");
    assertThat(query("SELECT pipeline FROM millrace_commits WHERE exact OR consistent"))
        .containsExactly("next");
  }

  @Test
  void aCheckpointOfAnEarlierReleaseProtectsItsTables() throws Exception {
    insert(production, "orders", 0, 5);
    insert(staging, "orders", 100, 101);
    Neighbour owner = ofProduction("production", "").start().awaitConsistent();
    owner.close();
    forgetOwners();
    // A new snapshot would bring this row back.
    execute("DELETE FROM orders WHERE n = 0");

    assertThat(ofStaging().start().awaitSuspended("orders")).contains("pipeline production");
    insert(production, "orders", 5, 7);
    owner.start().awaitRows("orders", 6).awaitConsistent().close();

    assertThat(query("SELECT n FROM orders ORDER BY n"))
        .containsExactly("1", "2", "3", "4", "5", "6");
    assertThat(query("SELECT pipeline FROM millrace_owners")).containsExactly("production");
  }

  @Test
  void aPipelineWithoutSnapshotsReportsItsFreshnessAndStopsAtAForeignTable() throws Exception {
    insert(staging, "orders", 0, 2);
    ofStaging().start().awaitConsistent().close();
    Neighbour changes = pipeline("changes", Lab.mongo(), "", "", ", snapshot: never").start();

    insert(production, "users", 0, 1);
    changes.awaitRows("users", 1);
    assertThat(
            query(
                "SELECT collection_name FROM millrace_freshness WHERE pipeline = 'changes' AND streaming"))
        .containsExactly("users");

    insert(production, "orders", 5, 6);
    assertThat(changes.awaitStopped().code()).isEqualTo("MR-TABLE-FOREIGN");
    assertThat(changes.keys("orders")).hasSize(2);
  }
}
