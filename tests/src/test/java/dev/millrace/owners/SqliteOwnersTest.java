package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/** The owners of tables in SQLite, and the rules that no target can influence. */
class SqliteOwnersTest extends SqlOwnerCases {
  @Override
  String sink() {
    return "type: sqlite, file: '%s'".formatted(folder.resolve("shop.db"));
  }

  @Override
  Connection connect() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:sqlite:%s?busy_timeout=%d"
            .formatted(folder.resolve("shop.db"), Patience.LIMIT.toMillis()));
  }

  @Test
  void aCollectionMovesBetweenRunningPipelines() throws IOException {
    insert(production, "orders", 0, 2);
    insert(production, "users", 0, 2);
    ofProduction("shop", "").start().awaitConsistent().close();
    Neighbour shop = ofProduction("shop", ", exclude: [orders]").start();

    Neighbour orders = ofProduction("orders", ", collections: [orders]").start().awaitConsistent();
    insert(production, "orders", 2, 3);
    insert(production, "users", 2, 3);

    assertThat(orders.awaitRows("orders", 3).command("verify").code()).isZero();
    shop.awaitRows("users", 3).awaitConsistent();
  }

  @Test
  void aRivalWithAFilterDoesNotGetTheTableWhileItsOwnerRestarts() throws IOException {
    insert(production, "orders", 0, 5);
    Neighbour shop = ofProduction("shop", "").start().awaitConsistent();
    Neighbour rival = ofProduction("rival", ", filter: {n: 1}").start();
    rival.awaitSuspended("orders");
    rival.close();

    shop.close();

    assertThat(rival.command("check").out()).contains("MR-TABLE-FOREIGN", "other settings");
  }

  @Test
  void aRepairDoesNotWaitForAForeignTable() throws IOException {
    insert(production, "orders", 0, 1);
    ofProduction("shop", "").start().awaitConsistent();
    Neighbour rival = ofProduction("rival", "").start();
    rival.awaitSuspended("orders");
    rival.close();

    assertThat(rival.command("verify", "--repair").err())
        .contains("belongs to pipeline shop")
        .doesNotContain("waiting for suspended");
  }

  @Test
  void verifyNamesATableThatTheOldNameHasLeftBehind() throws IOException {
    insert(production, "orders", 0, 2);
    insert(production, "users", 0, 2);
    ofProduction("old", "").start().awaitConsistent().close();
    production.getCollection("orders").drop();

    Neighbour next = ofProduction("next", "").start().awaitConsistent();

    assertThat(next.command("verify").err())
        .contains("orders: the source has no such collection", "pipeline old");
    assertThat(next.keys("orders")).hasSize(2);
  }

  @Test
  void anArchivePassesOnlyToAnArchive() throws IOException {
    insert(production, "orders", 0, 5);
    pipeline("archive", Lab.mongo(), "", ", soft_deletes: true", "")
        .start()
        .awaitConsistent()
        .close();

    assertThat(ofProduction("mirror", "").start().awaitSuspended("orders"))
        .contains("keeps rows of deleted documents");
  }

  @Test
  void aSharedTableLosesNoRowToADrop() throws Exception {
    insert(production, "orders", 0, 5);
    Neighbour shop = ofProduction("shop", "").start().awaitConsistent();
    shop.close();
    execute("UPDATE millrace_owners SET pipeline = 'other,shop'");
    assertThat(shop.command("check").out()).contains("MR-TABLE-SHARED", "pipeline other");

    production.getCollection("orders").drop();
    insert(production, "orders", 10, 11);
    shop.start().awaitRows("orders", 6);
    assertThat(query("SELECT pipeline FROM millrace_commits WHERE exact")).isEmpty();

    shop.startOverwriting().awaitRows("orders", 1);
  }
}
