package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.MotoServer;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.targets.Trial;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.Table;
import org.apache.iceberg.io.DelegateFileIO;
import org.apache.iceberg.io.FileInfo;
import org.bson.Document;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What differs with Glue's own API. */
@NeedsServers
@SystemTest
class GlueCatalogTest extends LakeFixture {
  @AutoClose private static MotoServer aws;

  @BeforeAll
  static void startServer() throws IOException {
    System.setProperty("aws.disableEc2Metadata", "true");
    aws = MotoServer.start();
  }

  @BeforeEach
  void connect() {
    lake = glue(aws.icebergProperties());
  }

  private TestLake glue(Map<String, String> properties) {
    return new TestLake(
        folder,
        "warehouse: '%s', namespace: shop-%s, catalog: %s"
            .formatted(
                MotoServer.BUCKET, IcebergNames.randomId(), new Document(properties).toJson()));
  }

  private List<Finding> check() {
    return lake.target("").check(new Trial("shop", Optional.empty(), List.of()));
  }

  @Test
  void checkPassesAndLeavesNothing() {
    assertThat(check()).singleElement().asString().contains("OK", "format version 2");
    assertThat(lake.lake().hasNamespace()).isFalse();
  }

  @Test
  void aMissingPermissionIsNoOutage() {
    try (HttpStub refusing =
        new HttpStub(it -> new HttpStub.Answer(400, "{\"__type\": \"AccessDeniedException\"}"))) {
      Map<String, String> properties = new HashMap<>(aws.icebergProperties());
      properties.put("glue.endpoint", refusing.url());
      lake = glue(properties);
      assertThat(check()).extracting(Finding::code).containsExactly("MR-ICEBERG-ACCESS");
    }
  }

  @Test
  void followsARename() {
    start("");
    commit(put(ORDERS, 1, "a"));
    commit(source.rename(ORDERS, ITEMS));
    maintainAfter(Duration.ofHours(3));

    assertThat(lake.tableNames()).containsExactly("items");
    assertThat(lake.values("items")).containsExactly("1 a");
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void dropsATableWithItsFiles() {
    Namespace history = new Namespace("shop", "history");
    start("");
    commit(put(history, 1, "a"));
    Table table = lake.table("history");
    Iterable<FileInfo> files = ((DelegateFileIO) table.io()).listPrefix(table.location());
    assertThat(files).isNotEmpty();

    commit(source.drop(history));
    maintainAfter(Duration.ofHours(3));
    assertThat(files).isEmpty();
  }
}
