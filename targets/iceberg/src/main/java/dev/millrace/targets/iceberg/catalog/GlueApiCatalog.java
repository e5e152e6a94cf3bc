package dev.millrace.targets.iceberg.catalog;

import dev.millrace.targets.iceberg.storage.StorageClients;
import dev.millrace.targets.iceberg.storage.StorageConfiguration;
import org.apache.iceberg.aws.glue.GlueCatalog;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.TableIdentifier;

/** Iceberg's client of AWS Glue, whose tables share the connection's {@link StorageClients}. */
final class GlueApiCatalog extends GlueCatalog {

  private GlueApiCatalog() {}

  static Catalog with(StorageClients storage) {
    GlueApiCatalog catalog = new GlueApiCatalog();
    catalog.setConf(new StorageConfiguration(storage));
    return catalog;
  }

  /**
   * The library would take a missing {@code shop.history} for the history of a table {@code shop}.
   */
  @Override
  protected boolean isValidIdentifier(TableIdentifier table) {
    return table.hasNamespace() && super.isValidIdentifier(table);
  }
}
