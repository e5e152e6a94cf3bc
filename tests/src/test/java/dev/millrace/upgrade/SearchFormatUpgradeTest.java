package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.SearchServer;
import dev.millrace.targets.opensearch.LiveSearch;
import dev.millrace.targets.opensearch.SearchTarget;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repository;
import dev.millrace.writer.internal.PipelineFormat;
import dev.millrace.writer.storage.TableStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The indexes of the releases that stored no format show which one their pipelines keep. */
@NeedsServers
@GuardsData
class SearchFormatUpgradeTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "c7fd6c4b, catalog_, search, false",
    "88459b29, '', search, true",
    "1fc6525d, '', owner_search, true",
    "1141b6a8, '', stopped_search, false",
    "1141b6a8, '', removed_search, false"
  })
  void aPipelineAndItsSuccessorKeepTheFormat(
      String release, String prefix, String pipeline, boolean isNative) throws IOException {
    try (LiveSearch live = new LiveSearch(SearchServer.Product.OPENSEARCH)) {
      Path dump =
          Repository.root()
              .resolve("tests/src/test/resources/fixtures/%s/search.jsonl".formatted(release));
      // The other tests of an upgrade restore the same indexes in this server.
      String renamed = Files.readString(dump).replace(release + "_", live.prefix);
      RestoredIndexes.load(Files.writeString(folder.resolve("search.jsonl"), renamed), live.api);

      try (TableStorage storage =
          SearchTarget.of(live.url, live.prefix + prefix).openStorage(pipeline)) {
        assertThat(PipelineFormat.isNative(storage, pipeline, _ -> false)).isEqualTo(isNative);
        assertThat(PipelineFormat.isNative(storage, "successor", _ -> true)).isEqualTo(isNative);
        assertThat(PipelineFormat.isNative(storage, "neighbour", _ -> false)).isTrue();
      }
    }
  }
}
