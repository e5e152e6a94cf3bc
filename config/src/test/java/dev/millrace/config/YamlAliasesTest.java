package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A file with anchors means the same as the file in which they are written out. */
class YamlAliasesTest extends ConfigFixture {
  private List<SourceConfig> sources(String... sources) throws IOException {
    StringBuilder yaml = new StringBuilder("pipelines:\n");
    for (int i = 0; i < sources.length; i++) {
      yaml.append("  - name: p" + i + "\n    sink: {type: sqlite, file: p" + i + ".db}\n");
      yaml.append("    source: ").append(sources[i]).append('\n');
    }
    return valid(yaml.toString(), Map.of("URI", "mongodb://h/shop")).pipelines().stream()
        .map(PipelineConfig::source)
        .toList();
  }

  @Test
  void anAliasStandsForATextAListOrAMapping() throws IOException {
    String written = "{uri: '${URI}', collections: [a, b], filter: {$expr: {$eq: [$n, 1]}}}";

    assertThat(
            sources(
                "&all {uri: &uri '${URI}', collections: &list [&a a, b], filter: {$expr: {$eq: [$n, &n 1]}}}",
                "*all",
                "{uri: *uri, collections: *list, filter: {$expr: {$eq: [$n, *n]}}}",
                "{uri: *uri, collections: [*a, b], filter: {$expr: {$eq: [$n, 1]}}}"))
        .isEqualTo(sources(written, written, written, written));
  }

  @Test
  void ownKeysWinOverMergedOnesAndEarlierMappingsOverLaterOnes() throws IOException {
    assertThat(
            sources(
                "&one {uri: '${URI}', collections: [a]}",
                "&two {collections: [b], <<: *one, database: x}",
                "\n      <<: *two\n      database: y",
                "{<<: [*one, *two]}",
                "*one"))
        .isEqualTo(
            sources(
                "{uri: '${URI}', collections: [a]}",
                "{uri: '${URI}', collections: [b], database: x}",
                "{uri: '${URI}', collections: [b], database: y}",
                "{uri: '${URI}', collections: [a], database: x}",
                "{uri: '${URI}', collections: [a]}"));
  }

  /** The order of a filter's keys is part of the stored scope. */
  @ParameterizedTest
  @ValueSource(strings = {"<<", "!!merge <<"})
  void mergedKeysStandWhereTheMergeKeyIs(String key) {
    assertThat(YamlTree.read("{a: x, " + key + ": {b: x, c: x}, d: x, b: y}").toString())
        .isEqualTo("{'a':'x','b':'y','c':'x','d':'x'}".replace('\'', '"'));
  }

  @Test
  void anAnchorCanHaveManyAliases() {
    assertThat(YamlTree.read("a: &a [x]\nb: [" + "*a,".repeat(500) + "]").get("b")).hasSize(500);
  }

  @Test
  void quotedSignsAreText() throws IOException {
    assertThat(
            sources(
                "{uri: '${URI}', collections: ['*a'], secondary_reads: all, secondary_tags: {'<<': b}}"))
        .isEqualTo(
            sources(
                "{uri: '${URI}', collections: \"*a\", secondary_reads: all, secondary_tags: '<<:b'}"));
  }

  @Test
  void anAliasWithoutAnAnchorIsAnErrorThatDoesNotShowIt() throws IOException {
    assertThat(onlyError("a: 1\npassword: *hunter2"))
        .contains("line 2", "without an anchor", "in quotes")
        .doesNotContain("hunter2");
    assertThat(onlyError("a: &a 1\nb: &a [*a]")).contains("line 2", "without an anchor");
  }

  @Test
  void onlyMappingsCanBeMerged() throws IOException {
    assertThat(onlyError("a: &a 1\nb: {<<: *a}")).contains("line 2", "a mapping");
    assertThat(onlyError("a: &a 1\nb: {<<: [*a]}")).contains("line 2", "a mapping");
  }

  @Test
  void aliasesCannotMakeAFileHugeOrDeep() throws IOException {
    StringBuilder huge = new StringBuilder("a0: &a0 []\n");
    StringBuilder deep = new StringBuilder(huge);
    for (int i = 1; i < 300; i++) {
      huge.append("a%d: &a%d [*a%d, *a%d]%n".formatted(i, i, i - 1, i - 1));
      deep.append("a%d: &a%d [*a%d]%n".formatted(i, i, i - 1));
    }

    assertThat(onlyError(huge.toString())).contains("aliases", "3 MiB");
    assertThat(onlyError(deep.toString())).contains("200 levels");
  }
}
