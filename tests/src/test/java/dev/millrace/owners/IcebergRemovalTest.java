package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.demo.targets.IcebergImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.iceberg.catalog.TableIdentifier;
import org.bson.Document;

class IcebergRemovalTest extends RemovalCases {
  private Path warehouse() {
    return folder.resolve("lake");
  }

  @Override
  String sink() {
    return "type: iceberg, warehouse: '%s', index_folder: '%s', namespace: shop, commit_interval: 300ms"
        .formatted(warehouse(), folder.resolve("index"));
  }

  @Override
  void execute(String command) {
    try (IcebergImage lake = IcebergImage.in(warehouse())) {
      TableIdentifier table = TableIdentifier.parse(command.replaceAll("DROP TABLE |[\";]", ""));
      assertThat(lake.catalog().dropTable(table)).as(command).isTrue();
    }
  }

  @Override
  boolean hasCommitPoint() throws IOException {
    List<Document> rows = new ArrayList<>();
    try (IcebergImage lake = IcebergImage.in(warehouse())) {
      IcebergImage.forEachRow(
          lake.catalog().loadTable(TableIdentifier.of("shop", "millrace_state_" + name)),
          it -> rows.add(Document.parse(it.get(0, String.class))));
    }
    return rows.getFirst().toJson().contains("\"consistent\"");
  }
}
