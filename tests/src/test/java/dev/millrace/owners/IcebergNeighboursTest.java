package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import dev.millrace.cli.Ran;
import dev.millrace.lab.Lab;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two pipelines write one Iceberg namespace. */
@NeedsServers
@GuardsData
class IcebergNeighboursTest {
  private final String database = Lab.freshName("owners");
  private final MongoDatabase source = Lab.mongo().client().getDatabase(database);
  @TempDir Path folder;

  @AfterEach
  void dropSource() {
    source.drop();
  }

  private Neighbour pipeline(String name, String ofSource) throws IOException {
    return new Neighbour(
        folder,
        "{name: %s, source: {uri: '%s'%s}, sink: {type: iceberg, warehouse: '%s', index_folder: '%s', namespace: shop, commit_interval: 1s}}"
            .formatted(
                name,
                Lab.mongo().uri(database),
                ofSource,
                folder.resolve("lake"),
                folder.resolve(name)));
  }

  @Test
  void overwriteTakesATableFromARunningOwnerWhichCanTakeItBack() throws IOException {
    OwnerCases.insert(source, "orders", 0, 5);
    try (Neighbour shop = pipeline("shop", "");
        Neighbour rival = pipeline("rival", ", filter: {n: 1}")) {
      shop.start().awaitRows("orders", 5).awaitConsistent();
      assertThat(rival.start().awaitSuspended("orders")).contains("pipeline shop", "--overwrite");

      rival.startOverwriting().awaitRows("orders", 1);
      OwnerCases.insert(source, "orders", 5, 6);
      shop.awaitSuspended("orders");
      assertThat(rival.keys("orders")).containsExactly("1");

      shop.startOverwriting().awaitRows("orders", 6);
    }
  }

  @Test
  void aLateRenameLeavesTheTableOfTheNewNameToItsOwner() throws IOException {
    OwnerCases.insert(source, "upload", 0, 2);
    try (Neighbour imports = pipeline("imports", ", collections: [upload, imports]");
        Neighbour shop = pipeline("shop", ", collections: [products]")) {
      imports.start().awaitRows("upload", 2).awaitConsistent().close();
      source.getCollection("upload").renameCollection(new MongoNamespace(database, "products"));
      OwnerCases.insert(source, "products", 2, 3);
      OwnerCases.insert(source, "imports", 0, 1);
      shop.start().awaitRows("products", 3).close();

      imports.start().awaitRows("imports", 1).awaitConsistent().close();
      assertThat(imports.command("check").out()).doesNotContain("suspended");
      assertThat(shop.keys("products")).hasSize(3);
    }
  }

  @Test
  void aCopyGetsTheTableOfAPipelineOnlyWithOverwrite() throws IOException {
    OwnerCases.insert(source, "orders", 0, 2);
    try (Neighbour shop = pipeline("shop", "")) {
      shop.start().awaitRows("orders", 2).close();
      List<String> copy =
          List.of(
              "copy",
              Lab.mongo().uri(database),
              "iceberg:" + folder.resolve("lake"),
              "--set",
              "namespace=shop",
              "--set",
              "index_folder=" + folder.resolve("copy"));

      assertThat(Ran.of(copy).err()).contains("belongs to pipeline shop");
      Ran taking = Ran.of(Stream.concat(copy.stream(), Stream.of("--overwrite")).toList());
      assertThat(taking.code()).as(taking.err()).isZero();
      assertThat(shop.keys("orders")).isEmpty();
    }
  }

  @Test
  void anArchiveTakesATableWithItsKeptRows() throws IOException {
    OwnerCases.insert(source, "orders", 0, 5);
    try (Neighbour old = pipeline("old", OwnerCases.ARCHIVE);
        Neighbour next = pipeline("next", OwnerCases.ARCHIVE)) {
      old.start().awaitRows("orders", 5).awaitConsistent().close();
      source.getCollection("orders").deleteMany(Filters.lt("n", 3));
      OwnerCases.insert(source, "orders", 5, 6);

      next.start().awaitSuspended("orders");
      next.startOverwriting().awaitConsistent().awaitRows("orders", 6).close();
      OwnerCases.insert(source, "orders", 6, 7);
      old.startOverwriting().awaitRows("orders", 7);
    }
  }
}
