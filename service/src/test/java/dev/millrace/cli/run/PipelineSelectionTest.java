package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PipelineSelectionTest {
  @TempDir Path folder;

  private ConfigResult.Valid read(int instances) throws IOException {
    String yaml =
        """
        cluster: {size: %d}
        pipelines:
          - {name: a, source: {uri: "mongodb://h/a"}, sink: {type: nats}}
          - {name: b, source: {uri: "mongodb://h/b"}, sink: {type: nats}}
        """
            .formatted(instances);
    return (ConfigResult.Valid)
        new ConfigReader(Map.of()).file(Files.writeString(folder.resolve("m.yaml"), yaml));
  }

  @Test
  void aReloadStartsNoOtherPipeline() throws IOException {
    PipelineSelection selection = new PipelineSelection("b");
    MillraceConfig started = selection.atStart(read(1).config());

    assertThat(started.pipelines()).extracting(PipelineConfig::name).containsExactly("b");
    assertThat(selection.atReload(read(1))).isEqualTo(new ConfigResult.Valid(started));
  }

  @Test
  void aReloadWithoutThePipelineIsRefused() throws IOException {
    assertThat(new PipelineSelection("c").atReload(read(1)))
        .isInstanceOf(ConfigResult.Faulty.class);
  }

  @Test
  void aClusterRunsAllPipelines() throws IOException {
    MillraceConfig cluster = read(3).config();

    assertThat(new PipelineSelection(null).atStart(cluster)).isEqualTo(cluster);
    assertThatThrownBy(() -> new PipelineSelection("a").atStart(cluster))
        .hasMessageContaining("cluster.name");
  }
}
