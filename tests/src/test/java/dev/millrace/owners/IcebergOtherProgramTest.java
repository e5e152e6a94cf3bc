package dev.millrace.owners;

import dev.millrace.settings.Secret;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.settings.CatalogSettings;
import dev.millrace.targets.iceberg.settings.CatalogSettings.Connection;
import dev.millrace.targets.iceberg.settings.CatalogSettings.Kind;
import dev.millrace.targets.iceberg.table.RowFormat;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.SupportsNamespaces;

class IcebergOtherProgramTest extends OtherProgramCases {
  @Override
  String sink() {
    return "type: iceberg, warehouse: '%s', index_folder: '%s', namespace: shop, commit_interval: 1s"
        .formatted(folder.resolve("lake"), folder.resolve("index"));
  }

  private Lake open() {
    Connection inWarehouse = new Connection(Kind.JDBC, new Secret(""), "millrace", Map.of());
    return Lake.forWriting(
        new CatalogSettings(inWarehouse, CatalogSettings.FILE + folder.resolve("lake"), "shop"),
        "program",
        new Escalation());
  }

  @Override
  void plant(String name) {
    try (Lake lake = open()) {
      if (!lake.hasNamespace()) {
        ((SupportsNamespaces) lake.catalog()).createNamespace(lake.identifier(name).namespace());
      }
      Table table = lake.catalog().createTable(lake.identifier(name), RowFormat.OWN_COLUMNS);
      table
          .newAppend()
          .appendFile(
              DataFiles.builder(table.spec())
                  .withPath(table.location() + "/data/rows.parquet")
                  .withFileSizeInBytes(1)
                  .withRecordCount(2)
                  .build())
          .commit();
    }
  }

  /** Every change of a table's rows makes another snapshot the current one. */
  @Override
  List<String> planted(String name) {
    try (Lake lake = open()) {
      return List.of(lake.catalog().loadTable(lake.identifier(name)).currentSnapshot().toString());
    }
  }
}
