package dev.millrace.targets.iceberg;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.SupportsNamespaces;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.io.SupportsPrefixOperations;
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.apache.iceberg.rest.RESTCatalog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to the catalog, with the tables of one pipeline by name. It connects at first use,
 * and creates nothing for a read. Thread-safe.
 */
final class Lake implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Lake.class);
  private static final String CHECKSUMS = "aws.requestChecksumCalculation";

  private final CatalogSettings settings;
  private final String pipeline;
  private final org.apache.iceberg.catalog.Namespace namespace;
  private final IcebergFailures failures;
  private volatile @Nullable Catalog catalog;
  private volatile boolean closed;

  Lake(CatalogSettings settings, String pipeline) {
    this.settings = settings;
    this.pipeline = pipeline;
    this.namespace = org.apache.iceberg.catalog.Namespace.of(settings.namespace().split("\\."));
    this.failures = new IcebergFailures(settings);
  }

  String pipeline() {
    return pipeline;
  }

  IcebergFailures failures() {
    return failures;
  }

  /** Runs work, and reports its error as a {@link dev.millrace.model.MillraceException}. */
  <T> T call(Supplier<T> work) {
    requireOpen();
    try {
      return work.get();
    } catch (RuntimeException e) {
      requireOpen();
      throw failures.of(e);
    }
  }

  private void requireOpen() {
    if (closed) {
      throw IcebergFailures.retry("the connection to the Iceberg catalog was closed");
    }
  }

  synchronized Catalog catalog() {
    requireOpen();
    Catalog open = catalog;
    if (open == null) {
      settings
          .catalogFile()
          .map(Path::getParent)
          .ifPresent(it -> Unchecked.get(() -> Files.createDirectories(it)));
      open = isRest() ? new RESTCatalog() : new JdbcCatalog();
      try {
        open.initialize(settings.connection().name(), properties());
        catalog = open;
        requireOpen();
      } catch (RuntimeException e) {
        close(open);
        throw failures.of(e);
      }
    }
    return open;
  }

  private boolean isRest() {
    return settings.connection().kind() == CatalogSettings.Kind.REST;
  }

  private Map<String, String> properties() {
    Map<String, String> all = new HashMap<>();
    all.put("uri", settings.uri());
    if (!settings.warehouse().isEmpty()) {
      all.put("warehouse", settings.warehouse());
    }
    all.put(
        "io-impl",
        settings.folder().isPresent()
            ? LocalFileIO.class.getName()
            : "org.apache.iceberg.aws.s3.S3FileIO");
    all.put("http-client.type", "urlconnection");
    if (isRest()) {
      all.put("rest.client.connection-timeout-ms", "10000");
      all.put("rest.client.socket-timeout-ms", "60000");
      // The engine retries, and shows the reason meanwhile.
      all.put("rest.client.max-retries", "1");
      all.put("rest-metrics-reporting-enabled", "false");
    } else if (settings.catalogFile().isPresent()) {
      all.put("jdbc.schema-version", "V1");
      all.put("jdbc.busy_timeout", "60000");
    } else {
      all.put("jdbc.socketTimeout", "60");
    }
    settings.connection().properties().forEach((key, value) -> all.put(key, value.reveal()));
    if (all.containsKey("s3.endpoint")
        && System.getenv("AWS_REQUEST_CHECKSUM_CALCULATION") == null) {
      // Other stores than Amazon's reject the SDK's trailing checksums, and Iceberg has no property
      // for them.
      System.getProperties().putIfAbsent(CHECKSUMS, "WHEN_REQUIRED");
    }
    return all;
  }

  /** Whether the catalog is a file that the first write will create. */
  boolean isUncreated() {
    return settings.catalogFile().filter(Files::notExists).isPresent();
  }

  boolean hasNamespace() {
    return !isUncreated() && ((SupportsNamespaces) catalog()).namespaceExists(namespace);
  }

  void dropEmptyNamespace() {
    ((SupportsNamespaces) catalog()).dropNamespace(namespace);
  }

  TableIdentifier identifier(String name) {
    return TableIdentifier.of(namespace, name);
  }

  List<String> tableNames() {
    return catalog().listTables(namespace).stream().map(TableIdentifier::name).toList();
  }

  Optional<Table> find(String name) {
    try {
      return isUncreated() ? Optional.empty() : Optional.of(catalog().loadTable(identifier(name)));
    } catch (NoSuchTableException | NoSuchNamespaceException e) {
      return Optional.empty();
    }
  }

  /** Empty also if another table has taken the name. */
  Optional<Table> find(String name, String tableId) {
    return find(name).filter(it -> TableLabel.ID.of(it).equals(tableId));
  }

  /** The name counts too, because a user's copy of a table has its properties. */
  boolean isOwn(String name, Table table) {
    return TableLabel.PIPELINE.of(table).equals(pipeline) && TableLabel.NAME.of(table).equals(name);
  }

  Table create(String name, String tableId, Schema schema, int formatVersion) {
    if (!hasNamespace()) {
      try {
        ((SupportsNamespaces) catalog()).createNamespace(namespace);
      } catch (AlreadyExistsException e) {
        LOG.debug("another pipeline has just created namespace {}", namespace);
      }
    }
    Catalog.TableBuilder table =
        catalog()
            .buildTable(identifier(name), schema)
            .withProperties(ParquetFiles.TABLE_PROPERTIES)
            .withProperty(TableProperties.FORMAT_VERSION, Integer.toString(formatVersion))
            .withProperty(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, "true")
            .withProperty(TableProperties.METADATA_PREVIOUS_VERSIONS_MAX, "20")
            .withProperty(TableProperties.MANIFEST_MIN_MERGE_COUNT, "4")
            .withProperty(TableLabel.PIPELINE.key(), pipeline)
            .withProperty(TableLabel.NAME.key(), name)
            .withProperty(TableLabel.ID.key(), tableId);
    if (!isRest()) {
      // A renamed table keeps its folder, so the next table of that name needs another one.
      table =
          table.withLocation(
              "%s/%s/%s-%s"
                  .formatted(
                      settings.warehouse(),
                      settings.namespace(),
                      name.replaceAll("\\W", "_"),
                      tableId));
    }
    return table.create();
  }

  void rename(String from, String to) {
    catalog().renameTable(identifier(from), identifier(to));
  }

  /** Drops a table with its files, if it still has this name. */
  void drop(String name, String tableId) {
    find(name, tableId)
        .ifPresent(table -> {
          try {
            catalog().dropTable(identifier(name), true);
          } catch (ForbiddenException | BadRequestException e) {
            catalog().dropTable(identifier(name), false);
            LOG.warn(
                "MR-ICEBERG-MAINTENANCE: the files of the dropped table {} remain in {}, because the catalog refuses to purge them: {}",
                name,
                table.location(),
                failures.reason(e));
          }
          if (Cleanup.isAllowed(table)
              && Cleanup.hasOwnFolder(table)
              && table.io() instanceof SupportsPrefixOperations files) {
            files.deletePrefix(table.location() + "/");
          }
        });
  }

  @Override
  public void close() {
    closed = true;
    close(catalog);
  }

  private static void close(@Nullable Catalog catalog) {
    try {
      if (catalog instanceof Closeable open) {
        open.close();
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("cannot close the Iceberg catalog: {}", e.getClass());
    }
  }
}
