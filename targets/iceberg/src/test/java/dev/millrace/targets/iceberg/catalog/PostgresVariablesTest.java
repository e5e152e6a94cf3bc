package dev.millrace.targets.iceberg.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.lab.Lab;
import dev.millrace.settings.Secret;
import dev.millrace.targets.iceberg.settings.CatalogSettings;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.Map;
import org.apache.iceberg.jdbc.JdbcClientPool;
import org.junit.jupiter.api.Test;

class PostgresVariablesTest {
  private static final String URI = "jdbc:postgresql://h/db";

  private static Map<String, String> properties(
      String uri, Map<String, Secret> own, String mode, String authorities) {
    CatalogSettings.Connection connection =
        new CatalogSettings.Connection(CatalogSettings.Kind.JDBC, new Secret(uri), "m", own);
    return PostgresVariables.properties(
        new CatalogSettings(connection, "file:///lake", "shop"),
        Map.of("PGSSLMODE", mode, "PGSSLROOTCERT", authorities));
  }

  @Test
  void theVariablesCountOnlyWhereTheSettingsAreSilent() {
    assertThat(properties(URI, Map.of(), "require", "ca.pem"))
        .isEqualTo(Map.of("jdbc.sslmode", "verify-ca", "jdbc.sslrootcert", "ca.pem"));
    assertThat(properties(URI, Map.of(), "", "system"))
        .containsEntry("jdbc.sslmode", "verify-full")
        .doesNotContainKey("jdbc.sslrootcert");
    assertThat(properties(URI + "?ssl=true&sslrootcert=own", Map.of(), "disable", "ca.pem"))
        .isEmpty();
    assertThat(properties(URI, Map.of("jdbc.sslmode", new Secret("require")), "disable", ""))
        .isEmpty();
    assertThat(properties("jdbc:sqlite:catalog.db", Map.of(), "require", "ca.pem")).isEmpty();
  }

  @Test
  @NeedsServers
  @GuardsData
  void theCatalogRefusesAServerWithoutTls() {
    String uri = Lab.postgres().url();
    try (JdbcClientPool pool = new JdbcClientPool(uri, properties(uri, Map.of(), "require", ""))) {
      assertThatThrownBy(() -> pool.run(it -> it.isClosed()))
          .hasRootCauseMessage("The server does not support SSL.");
    }
  }
}
