package dev.millrace.targets.iceberg;

import dev.millrace.internal.NativeLibraries;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetAddress;
import dev.millrace.targets.TargetContext;
import dev.millrace.targets.TargetType;
import dev.millrace.targets.iceberg.settings.CatalogSettings;
import dev.millrace.targets.iceberg.settings.LakeOptions;
import dev.millrace.targets.iceberg.storage.TemporaryFolder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Apache Iceberg tables. */
public final class IcebergType implements TargetType {
  static final String NAME = "iceberg";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String title() {
    return "Apache Iceberg";
  }

  @Override
  public Optional<TargetAddress> recognize(String address, String database) {
    return Optional.of(address)
        .filter(it -> it.matches("iceberg:.+"))
        .map(it -> CatalogSettings.address(it.replaceFirst("^iceberg:(//)?", "")));
  }

  @Override
  public String exampleAddress() {
    return "iceberg:./lake";
  }

  @Override
  public List<Setting<?>> settings() {
    return Stream.of(
            CatalogSettings.SETTINGS,
            LakeOptions.SETTINGS,
            ColumnOptions.SETTINGS_WITHOUT_RELATED_TABLES,
            TableOptions.SETTINGS_WITH_COLUMNS)
        .flatMap(List::stream)
        .toList();
  }

  @Override
  public Target configure(Settings settings, TargetContext pipeline) {
    ColumnOptions columns = ColumnOptions.withoutRelatedTables(settings);
    CatalogSettings catalog = CatalogSettings.in(settings, pipeline.pipeline());
    LakeOptions lake = LakeOptions.in(settings, catalog.vendor());
    NativeLibraries.fallBackTo(lake.indexFolder());
    NativeLibraries.redirect("org.sqlite.tmpdir");
    TemporaryFolder.replaceIfReadOnly(lake.indexFolder());
    return new IcebergTarget(
        catalog, lake, TableOptions.in(settings, pipeline.severalDatabases()).with(columns));
  }
}
