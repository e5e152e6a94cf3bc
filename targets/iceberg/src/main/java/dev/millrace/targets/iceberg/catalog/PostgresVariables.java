package dev.millrace.targets.iceberg.catalog;

import dev.millrace.settings.AddressParts;
import dev.millrace.targets.iceberg.settings.CatalogSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Applies {@code PGSSLMODE} and {@code PGSSLROOTCERT} to a catalog in PostgreSQL, as {@code psql}
 * does. The JDBC driver reads neither.
 */
final class PostgresVariables {
  private static final String SYSTEM = "system";

  private PostgresVariables() {}

  /** Returns the catalog's properties for the options that the settings lack. */
  static Map<String, String> properties(CatalogSettings settings, Map<String, String> environment) {
    if (!settings.uri().startsWith("jdbc:postgresql:")) {
      return Map.of();
    }
    Optional<String> authorities =
        variable(environment, "PGSSLROOTCERT")
            .filter(any -> !sets(settings, "sslrootcert") && !sets(settings, "sslfactory"));
    boolean trustsSystem = authorities.equals(Optional.of(SYSTEM));
    Map<String, String> properties = new HashMap<>();
    if (trustsSystem) {
      // The driver's usual factory would take "system" for the name of a file.
      properties.put("jdbc.sslfactory", "org.postgresql.ssl.DefaultJavaSSLFactory");
    } else {
      authorities.ifPresent(file -> properties.put("jdbc.sslrootcert", file));
    }
    if (!sets(settings, "sslmode") && !sets(settings, "ssl")) {
      // Anyone can get a certificate from a public authority, so the host name must be checked.
      // With a file of authorities, libpq treats require as verify-ca. The driver does not.
      Optional<String> mode =
          trustsSystem
              ? Optional.of("verify-full")
              : variable(environment, "PGSSLMODE")
                  .map(it -> it.equals("require") && authorities.isPresent() ? "verify-ca" : it);
      mode.ifPresent(it -> properties.put("jdbc.sslmode", it));
    }
    return properties;
  }

  private static boolean sets(CatalogSettings settings, String option) {
    return settings.connection().property("jdbc." + option).isPresent()
        || new AddressParts(settings.uri().substring("jdbc:".length())).options().contains(option);
  }

  private static Optional<String> variable(Map<String, String> environment, String name) {
    return Optional.ofNullable(environment.get(name)).filter(it -> !it.isEmpty());
  }
}
