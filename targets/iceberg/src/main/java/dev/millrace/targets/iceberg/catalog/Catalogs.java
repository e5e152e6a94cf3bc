package dev.millrace.targets.iceberg.catalog;

import dev.millrace.sink.internal.Escalation;
import dev.millrace.targets.iceberg.settings.CatalogSettings;
import dev.millrace.targets.iceberg.settings.StorageKind;
import dev.millrace.targets.iceberg.storage.AwsLogin;
import dev.millrace.targets.iceberg.storage.StorageClients;
import dev.millrace.targets.iceberg.storage.TableFileIO;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.iceberg.CatalogProperties;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.rest.RESTClient;
import org.apache.iceberg.rest.RESTSessionCatalog;

/** Sets up the library's client for each kind of catalog. */
final class Catalogs {
  private Catalogs() {}

  /** Returns a client that is not initialized yet. */
  static Catalog create(
      CatalogSettings settings, StorageClients storage, Supplier<Escalation> escalation) {
    return switch (settings.connection().kind()) {
      case JDBC ->
          hasCustomFileIO(settings)
              ? new JdbcCatalog()
              : new JdbcCatalog(storage::open, null, true);
      case GLUE -> GlueApiCatalog.with(storage);
      case REST -> {
        AccessDelegation delegation = new AccessDelegation(settings);
        yield new RESTCatalog(it -> CatalogClient.open(it, delegation, escalation)) {
          @Override
          protected RESTSessionCatalog newSessionCatalog(
              Function<Map<String, String>, RESTClient> clients) {
            return new RESTSessionCatalog(
                clients, hasCustomFileIO(settings) ? null : (session, it) -> storage.open(it));
          }
        };
      }
    };
  }

  /** Millrace's defaults, replaced by the user's properties. */
  static Map<String, String> properties(CatalogSettings settings, Duration answerLimit) {
    Map<String, String> all = new HashMap<>(defaults(settings, answerLimit));
    all.putAll(PostgresVariables.properties(settings, System.getenv()));
    all.put("uri", settings.uri());
    if (!settings.warehouse().isEmpty()) {
      all.put("warehouse", settings.warehouse());
    }
    all.put("http-client.type", "urlconnection");
    // S3's client repeats a request after this time, so the shorter limit spares a restart.
    all.put(
        "http-client.urlconnection.socket-timeout-ms", Long.toString(answerLimit.toMillis() / 2));
    settings.connection().properties().forEach((key, value) -> all.put(key, value.reveal()));
    StorageClients.adaptChecksums(all);
    if (!hasCustomFileIO(settings)) {
      all.put(CatalogProperties.FILE_IO_IMPL, TableFileIO.class.getName());
      AwsLogin.share(all, settings.connection().kind() == CatalogSettings.Kind.GLUE);
    }
    return all;
  }

  private static Map<String, String> defaults(CatalogSettings settings, Duration answerLimit) {
    return switch (settings.connection().kind()) {
      case JDBC ->
          settings.catalogFile().isPresent()
              ? Map.of("jdbc.schema-version", "V1", "jdbc.busy_timeout", "60000")
              : Map.of("jdbc.socketTimeout", Long.toString(answerLimit.toSeconds()));
      // The library rejects the hyphen that many existing databases have.
      case GLUE -> Map.of("glue.skip-name-validation", "true");
      case REST ->
          Map.ofEntries(
              Map.entry("rest.client.connection-timeout-ms", "10000"),
              Map.entry("rest.client.socket-timeout-ms", Long.toString(answerLimit.toMillis())),
              // The least that the library accepts. The engine retries, and shows the reason.
              Map.entry("rest.client.max-retries", "1"),
              Map.entry("rest-metrics-reporting-enabled", "false"),
              // Every login server grants a new token for a credential, but few exchange old ones.
              Map.entry(
                  "token-exchange-enabled",
                  Boolean.toString(settings.connection().property("credential").isEmpty())));
    };
  }

  /**
   * Whether {@code io-impl} names a class that Millrace does not know. The library then loads it.
   */
  private static boolean hasCustomFileIO(CatalogSettings settings) {
    return settings
        .connection()
        .property(CatalogProperties.FILE_IO_IMPL)
        .filter(it -> StorageKind.ofClass(it).isEmpty() && !it.endsWith(".ResolvingFileIO"))
        .isPresent();
  }
}
