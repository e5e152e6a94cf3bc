package dev.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CachedClassesTest {
  private Path archive;

  @BeforeEach
  void place(@TempDir Path folder) {
    archive = folder.resolve("run.jsa");
  }

  @Test
  void replacesTheArchiveOfARunThatEndedEarly() {
    runs(1_500, 6_500, 6_600, 6_700);
    assertThat(archive).hasContent("6600 classes");
  }

  @Test
  void keepsAGoodArchiveThroughShortAndSimilarRuns() {
    runs(6_500, 1_500, 7_000, 6_400);
    assertThat(archive).hasContent("6500 classes");
  }

  @Test
  void replacesAnArchiveWhoseCountIsDamaged() throws IOException {
    runs(6_500);
    Files.writeString(archive.resolveSibling("run.jsa.count"), "");
    runs(6_400, 6_300);
    assertThat(archive).hasContent("6300 classes");
  }

  private void runs(int... loadedClasses) {
    for (int classes : loadedClasses) {
      new CachedClasses(archive, true, file -> Files.writeString(file, classes + " classes"))
          .runEnded(classes);
    }
  }
}
