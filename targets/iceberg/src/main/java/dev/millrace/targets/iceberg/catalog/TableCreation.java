package dev.millrace.targets.iceberg.catalog;

import dev.millrace.model.MillraceException;
import dev.millrace.targets.iceberg.settings.CatalogSettings;
import dev.millrace.targets.iceberg.settings.CatalogVendor;
import dev.millrace.targets.iceberg.settings.StorageKind;
import dev.millrace.targets.iceberg.storage.StorageClients;
import dev.millrace.targets.iceberg.table.TableException;
import dev.millrace.targets.iceberg.table.Tuning;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.SupportsNamespaces;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NoSuchIcebergTableException;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates one table, and its namespace, in a way that the catalog accepts. */
final class TableCreation {
  private static final Logger LOG = LoggerFactory.getLogger(TableCreation.class);

  private final Catalog catalog;
  private final SupportsNamespaces namespaces;
  private final CatalogSettings settings;
  private final TableIdentifier table;
  private final String tableId;

  TableCreation(Catalog catalog, CatalogSettings settings, TableIdentifier table, String tableId) {
    this.catalog = catalog;
    this.namespaces = (SupportsNamespaces) catalog;
    this.settings = settings;
    this.table = table;
    this.tableId = tableId;
  }

  /**
   * A REST catalog chooses the location, unless it objects: Glue chooses none, and Polaris refuses
   * the folder that a renamed table still has.
   *
   * @param required the properties without which Millrace cannot use the table
   */
  Table create(Schema schema, Map<String, String> required) {
    boolean catalogChooses =
        settings.connection().kind() == CatalogSettings.Kind.REST
            && settings.vendor() != CatalogVendor.GLUE;
    String location = catalogChooses ? null : ownLocation().orElseThrow(this::noLocation);
    Map<String, String> tuning = Tuning.of(settings.vendor().managesMetadata());
    createIfMissing(table.namespace());
    while (true) {
      try {
        return catalog
            .buildTable(table, schema)
            .withLocation(location)
            .withProperties(tuning)
            .withProperties(required)
            .create();
      } catch (NoSuchIcebergTableException e) {
        throw TableException.foreign(table.name());
      } catch (BadRequestException | ForbiddenException | IllegalArgumentException e) {
        String reason = new IcebergFailures(settings).reason(e);
        if (location == null && reason.matches("(?i).*\\blocation\\b.*")) {
          location = ownLocation().orElseThrow(() -> e);
        } else if (!tuning.isEmpty() && !(e instanceof ForbiddenException)) {
          tuning = Map.of();
        } else {
          throw e;
        }
        LOG.debug("the catalog refuses table {}; trying another form: {}", table, reason);
      }
    }
  }

  private void createIfMissing(Namespace namespace) {
    if (namespaces.namespaceExists(namespace)) {
      return;
    }
    try {
      createWithParents(namespace);
    } catch (AlreadyExistsException e) {
      LOG.debug("another pipeline has just created namespace {}", namespace);
    }
  }

  private void createWithParents(Namespace namespace) {
    try {
      namespaces.createNamespace(namespace);
    } catch (NoSuchNamespaceException e) {
      if (namespace.length() == 1) {
        throw e;
      }
      createIfMissing(Namespace.of(Arrays.copyOf(namespace.levels(), namespace.length() - 1)));
      namespaces.createNamespace(namespace);
    }
  }

  /** A renamed table keeps its folder, so the next table of that name needs another one. */
  private Optional<String> ownLocation() {
    Optional<String> parent =
        StorageKind.of(settings.warehouse()).isPresent()
            ? Optional.of(settings.warehouse() + "/" + settings.namespace())
            : namespaceLocation();
    return parent.map(it -> "%s/%s-%s".formatted(it, table.name().replaceAll("\\W", "_"), tableId));
  }

  private Optional<String> namespaceLocation() {
    try {
      return Optional.ofNullable(
              namespaces.loadNamespaceMetadata(table.namespace()).get("location"))
          .filter(it -> !it.isBlank())
          .map(it -> it.replaceFirst("/+$", ""));
    } catch (NoSuchNamespaceException e) {
      return Optional.empty();
    }
  }

  private MillraceException noLocation() {
    return StorageClients.unsupported(
        "Millrace cannot create table %s, because AWS Glue has no database %s with a location. Give the database one, or set `sink.catalog.type: glue` and `sink.warehouse: s3://bucket/path`"
            .formatted(table.name(), settings.namespace()));
  }
}
