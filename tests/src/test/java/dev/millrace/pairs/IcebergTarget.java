package dev.millrace.pairs;

import dev.millrace.demo.targets.IcebergImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.bson.Document;

/** A warehouse in a folder. */
record IcebergTarget(Path folder) implements Target {
  private Path warehouse() {
    return folder.resolve("lake");
  }

  @Override
  public Document settings() {
    return new Document("type", "iceberg")
        .append("warehouse", warehouse().toString())
        .append("index_folder", folder.resolve("index").toString())
        .append("commit_interval", "300ms");
  }

  /** Iceberg has no constraints or triggers. */
  @Override
  public Set<Event> events() {
    return Target.eventsExcept(Event.DEAD_LETTER, Event.SUSPENSION);
  }

  @Override
  public boolean hasColumns() {
    return true;
  }

  @Override
  public boolean setsReplacedRowsAside() {
    return true;
  }

  @Override
  public Map<String, List<Document>> tables() {
    Map<String, List<Document>> tables = new TreeMap<>();
    try (IcebergImage lake = IcebergImage.in(warehouse())) {
      for (Table table : lake.tables()) {
        String name = TableIdentifier.parse(table.name()).name();
        // The table of a dropped collection stays without rows until its history expires.
        boolean isDropped =
            table.properties().containsKey("millrace.dropped") && rows(table).isEmpty();
        if (!name.startsWith("millrace_state") && !isDropped) {
          tables.put(name, rows(table));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return tables;
  }

  private static List<Document> rows(Table table) throws IOException {
    List<Document> rows = new ArrayList<>();
    IcebergImage.forEachRow(
        table,
        record -> {
          Document row = new Document();
          table.schema().columns().forEach(it -> row.put(it.name(), record.getField(it.name())));
          rows.add(row);
        });
    return rows;
  }

  @Override
  public void renameColumn(String table, String from, String to) {
    try (IcebergImage lake = IcebergImage.in(warehouse())) {
      Table loaded = lake.catalog().loadTable(TableIdentifier.of("shop", table));
      loaded.updateSchema().renameColumn(from, to).commit();
    }
  }
}
