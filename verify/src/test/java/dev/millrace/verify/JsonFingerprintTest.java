package dev.millrace.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;

class JsonFingerprintTest {
  private static final List<String> SCALARS =
      List.of(
          "0",
          "1",
          "10",
          "true",
          "null",
          "\"\"",
          "\"1\"",
          "\"a\"",
          "\"\\\"\"",
          "\"\\\\\"",
          "\"} ü\"");

  private static OptionalLong of(String json) {
    byte[] bytes = json.getBytes(UTF_8);
    return JsonFingerprint.of(bytes, bytes.length);
  }

  /** Small values, so that many are alike. Only {@code layout} orders fields and adds spaces. */
  private static String value(Random content, Random layout, int depth) {
    int kind = content.nextInt(depth == 0 ? 1 : 3);
    if (kind == 0) {
      return SCALARS.get(content.nextInt(SCALARS.size()));
    }
    List<String> parts = new ArrayList<>();
    for (String name : List.of("a", "b", "ab")) {
      if (content.nextBoolean()) {
        parts.add((kind == 1 ? "" : "\"" + name + "\": ") + value(content, layout, depth - 1));
      }
    }
    if (kind == 2) {
      Collections.shuffle(parts, layout);
    }
    String inside = String.join(layout.nextBoolean() ? "," : " , ", parts);
    return kind == 1 ? "[" + inside + "]" : "{" + inside + "}";
  }

  @Test
  void isEqualExactlyForEqualValues() {
    Map<Long, String> seen = new HashMap<>();
    Random layout = new Random(1);
    Random seeds = new Random(2);
    for (int i = 0; i < 20_000; i++) {
      long seed = seeds.nextLong();
      String json = value(new Random(seed), layout, 3);
      assertThat(of(value(new Random(seed), layout, 3))).as(json).isEqualTo(of(json));
      String text = JsonValue.text(json.getBytes(UTF_8));
      assertThat(seen.computeIfAbsent(of(json).orElseThrow(), any -> text)).isEqualTo(text);
    }
    assertThat(seen).hasSizeGreaterThan(2_000);
  }

  @Test
  void neverTakesDamagedJsonForTheOriginal() {
    Random random = new Random(3);
    String marks = "{}[],:\"\\1a";
    for (int i = 0; i < 20_000; i++) {
      String json = value(random, random, 3);
      int at = random.nextInt(json.length());
      String damaged =
          json.substring(0, at)
              + (random.nextBoolean() ? "" : marks.charAt(random.nextInt(marks.length())))
              + json.substring(at + random.nextInt(2));
      if (of(damaged).equals(of(json))) {
        assertThat(JsonValue.text(damaged.getBytes(UTF_8)))
            .isEqualTo(JsonValue.text(json.getBytes(UTF_8)));
      }
    }
  }

  @Test
  void takesAnEscapeBeyondAsciiForItsCharacter() {
    assertThat(of("\"\\u20ac \\ud83d\\ude9a\"")).isEqualTo(of("\"€ 🚚\""));
    assertThat(of("\"\\\\u20ac\"")).isNotEqualTo(of("\"\\€\""));
    assertThat(of("\"\\u005cn\"")).isNotEqualTo(of("\"\\n\""));
    assertThat(of("\"\\ud83d\"")).isNotEqualTo(of("\"?\""));
    assertThat(of("\"\\u20")).isEmpty();
  }

  @Test
  void leavesDeepNestingToTheFullComparison() {
    assertThat(of("[".repeat(100_000) + "]".repeat(100_000))).isEmpty();
  }
}
