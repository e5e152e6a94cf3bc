package dev.millrace.bench.anything;

import dev.millrace.demo.targets.IcebergImage;
import dev.millrace.lab.Folders;
import dev.millrace.lab.SinkImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.util.SnapshotUtil;
import org.bson.Document;

/** An Iceberg warehouse in a folder. */
record IcebergTarget(Path folder, String namespace) implements Target {
  /** Format version and partitions follow other features, so that a seed decides them too. */
  @Override
  public Document settings(Setup setup) {
    Document settings =
        SqlTarget.settingsOfTables(setup)
            .append("warehouse", warehouse().toString())
            .append("namespace", namespace)
            .append("index_folder", folder.resolve("index").toString())
            .append("commit_interval", "300ms")
            .append("keep_snapshots", "30s")
            .append("format_version", setup.has(Setup.Feature.IMAGES) ? 2 : 3);
    return setup.has(Setup.Feature.FULL_NAMES)
        ? settings.append("layout", Document.parse("{'*': {partition_by: ['bucket(2, id)']}}"))
        : settings;
  }

  private Path warehouse() {
    return folder.resolve("lake");
  }

  @Override
  public SinkImage documents() throws IOException {
    try (IcebergImage image = IcebergImage.in(warehouse())) {
      return image.read();
    }
  }

  @Override
  public List<String> everything() throws IOException {
    List<String> rows = new ArrayList<>();
    try (IcebergImage image = IcebergImage.in(warehouse())) {
      for (Table table : image.tables()) {
        rows.add(table.name() + ": " + table.properties());
        IcebergImage.forEachRow(table, row -> rows.add(table.name() + ": " + row));
      }
    }
    return rows;
  }

  void drop(String table) {
    inCatalog(catalog -> catalog.dropTable(TableIdentifier.of(namespace, table)));
  }

  void rollBack(String name) {
    change(
        name,
        table ->
            table
                .manageSnapshots()
                .rollbackTo(SnapshotUtil.oldestAncestor(table).snapshotId())
                .commit());
  }

  void expire(String name) {
    change(
        name,
        table -> table.expireSnapshots().expireOlderThan(Long.MAX_VALUE).retainLast(3).commit());
  }

  void deleteIndex() throws IOException {
    Folders.delete(folder.resolve("index"));
  }

  private void change(String table, Consumer<Table> change) {
    inCatalog(catalog -> change.accept(catalog.loadTable(TableIdentifier.of(namespace, table))));
  }

  /** Catalog, table or snapshot may not exist yet, and Millrace may commit at the same moment. */
  private void inCatalog(Consumer<Catalog> step) {
    try (IcebergImage image = IcebergImage.in(warehouse())) {
      step.accept(image.catalog());
    } catch (RuntimeException e) {
      throw new Step.Refused(e);
    }
  }
}
