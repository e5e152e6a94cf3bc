package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.config.ConfigResult;
import dev.millrace.targets.iceberg.settings.LakeOptions;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LakeOptionsTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"'', /home/a/.cache", "/cache, /cache"})
  void keepsTheIndexWhereTheLauncherKeepsItsCache(String cache, String expected) {
    assertThat(LakeOptions.defaultIndexFolder(Map.of("HOME", "/home/a", "XDG_CACHE_HOME", cache)))
        .isEqualTo(Path.of(expected, "millrace", "iceberg"));
  }

  @Test
  void offersNeitherChildTablesNorHistory() {
    assertThat(configure("collections: {a: {unknown: 1}}"))
        .asString()
        .contains("rename")
        .doesNotContain("history", "child_tables");
    assertThat(configure("collections: {a: {child_tables: b}}"))
        .asString()
        .contains("arrays are JSON columns");
    assertThat(configure("collections: {a: {history: false}}"))
        .isInstanceOf(ConfigResult.Valid.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "erase_within: 7d, maintenance: false | only one of the two",
        "erase_within: 1h, keep_snapshots: 1h | too short",
        "erase_within: 0s | too short",
        "erase_within: 1m | at least 121s",
        "erase_within: 1h, keep_snapshots: 1h | at least 62m"
      })
  void refusesALimitThatItCannotKeep(String settings, String words) {
    assertThat(configure(settings)).asString().contains(words);
  }

  @Test
  void keepsSnapshotsForAPartOfAShortLimit() {
    try (TestLake lake = new TestLake(folder)) {
      assertThat(lake.target("erase_within: 1h").lake().keepSnapshots()).hasMinutes(15);
      assertThat(lake.target("erase_within: 7d").lake().keepSnapshots()).hasHours(2);
    }
  }

  private ConfigResult configure(String settings) {
    return TestLake.configure(folder, "warehouse: w, " + settings);
  }

  @ParameterizedTest
  @ValueSource(strings = {"erase_within: 121s", "erase_within: 62m, keep_snapshots: 1h"})
  void acceptsTheLimitThatItProposes(String settings) {
    assertThat(configure(settings)).isInstanceOf(ConfigResult.Valid.class);
  }
}
