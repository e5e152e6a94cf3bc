package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Wrong files of any size get a short list of errors. */
class OversizedConfigTest extends ConfigFixture {
  private static String pipeline(String source) {
    return "pipelines: [{name: p, sink: {type: stdout}, source: {%s}}]".formatted(source);
  }

  @Test
  void refusesAFileOverTheLimit() throws IOException {
    assertThat(onlyError("#".repeat((3 << 20) + 1))).contains("larger than 3 MiB");
  }

  @Test
  void acceptsAFileAtTheLimit() throws IOException {
    String yaml = pipeline("uri: 'mongodb://h/shop'") + "\n#";

    assertThat(one(yaml + "-".repeat((3 << 20) - yaml.length())).name()).isEqualTo("p");
  }

  @Test
  void namesTheLimitAndTheLine() throws IOException {
    assertThat(onlyError("\na: " + "[".repeat(300) + "]".repeat(300)))
        .contains("line 2", "200 levels");
    assertThat(onlyError("a: \"" + "x".repeat(2 << 20) + "\"")).contains("line 1", "a value of 2");
    assertThat(onlyError("? " + "k".repeat(2_000) + "\n: 1")).contains("a key of 2");
  }

  @Test
  void listsOnlyTheFirstHundredErrors() throws IOException {
    StringBuilder export = new StringBuilder();
    for (int i = 0; i < 20_000; i++) {
      export.append("key").append(i).append(": 1\n");
    }

    assertThat(faults(export.toString())).hasSize(101).last().asString().contains("further errors");
  }

  @Test
  void longValuesOfAnyShapeGetShortMessages() throws IOException {
    for (String unit : List.of("x", " ", "${a:", "\\\\", "{a:", "a.", "9", "@:/")) {
      String value = "\"(" + unit.repeat(100_000 / unit.length()) + ")\"";
      for (String key : List.of("uri", "database", "filter", "projection", "start")) {
        assertThat(faults(pipeline(key + ": " + value.replace("({", "{"))).toString())
            .as("%s of %s", key, unit)
            .hasSizeLessThan(2_000);
      }
    }
  }
}
