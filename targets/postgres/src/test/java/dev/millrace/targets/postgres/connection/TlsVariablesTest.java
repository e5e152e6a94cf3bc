package dev.millrace.targets.postgres.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.lab.Lab;
import dev.millrace.settings.Secret;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** {@code PGSSLMODE} and a server without TLS. */
@NeedsServers
@GuardsData
class TlsVariablesTest {
  private static Connection connect(String query, String mode) {
    Secret url = new Secret(Lab.postgres().uri() + query);
    return PostgresSession.connect(
        PostgresUrl.of(url, Optional.empty(), "shop", Map.of("PGSSLMODE", mode)));
  }

  @Test
  void refusesTheServerAndNamesTheVariable() {
    assertThatThrownBy(() -> connect("", "verify-full"))
        .hasMessageContainingAll("PGSSLMODE=verify-full", "the server does not offer it");
  }

  @Test
  void refusesAMisspeltMode() {
    assertThatThrownBy(() -> connect("", "verify_full"))
        .hasMessageContainingAll("MR-CONFIG", "PGSSLMODE=verify_full", "verify-full");
  }

  @Test
  void theUrlOverrulesTheVariable() throws SQLException {
    try (Connection connection = connect("?sslmode=disable", "verify-full")) {
      assertThat(connection.isClosed()).isFalse();
    }
  }
}
