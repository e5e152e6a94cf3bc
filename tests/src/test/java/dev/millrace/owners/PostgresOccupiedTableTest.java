package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PostgresOccupiedTableTest extends SqlOccupiedTableCases {
  private String options = "";

  @BeforeEach
  void createDatabase() {
    Lab.postgres().createDatabase(database);
  }

  @Override
  String sink() {
    return "type: postgres, url: '%s%s'".formatted(Lab.postgres().uri(database), options);
  }

  @Override
  Connection connect() throws SQLException {
    return DriverManager.getConnection(Lab.postgres().url(database));
  }

  @Test
  void aGrantOnAnUnreadableTableIsNoConsent() throws Exception {
    plant("orders");
    List<String> before = planted("orders");
    execute("CREATE ROLE " + database, "GRANT ALL ON SCHEMA public TO " + database);
    options = "?options=-c%20role%3D" + database;
    insert("orders", 0, 3);
    Neighbour shop = pipeline("", "", "").start();
    assertThat(shop.awaitSuspended("orders")).contains("permission denied");
    awaitDelivery(shop);

    execute("ALTER TABLE orders OWNER TO " + database);
    shop.requestSnapshot("orders");

    Neighbourhood.patiently().until(() -> shop.awaitSuspended("orders").contains("--overwrite"));
    assertThat(planted("orders")).isEqualTo(before);
  }
}
