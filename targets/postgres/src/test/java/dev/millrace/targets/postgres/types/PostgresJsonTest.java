package dev.millrace.targets.postgres.types;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PostgresJsonTest {
  private static final long SEED = 20_261_220;

  /** Pieces that look like the escape of U+0000, or like its start or end. */
  private static final String[] PIECES = {
    "\\u0000", "\\\\u0000", "\\u000a", "\\u0001", "0", "00", "u", "u0000", "\\\\", "\\n", "a", "é"
  };

  @Test
  void keepsTextsWithoutTheCharacterAndEscapesTheOthers() {
    Random random = new Random(SEED);
    for (int round = 0; round < 20_000; round++) {
      StringBuilder text = new StringBuilder();
      boolean hasNul = false;
      for (int pieces = random.nextInt(8); pieces > 0; pieces--) {
        String piece = PIECES[random.nextInt(PIECES.length)];
        hasNul |= piece.equals("\\u0000");
        text.append(piece);
      }
      String kept = "\"" + text + "\"";
      String expected =
          hasNul ? "{\"$escaped\": \"" + text.toString().replace("\\", "\\\\") + "\"}" : kept;
      assertThat(escapeNul("{\"a\": " + kept + "}")).isEqualTo("{\"a\": " + expected + "}");
    }
  }

  private static String escapeNul(String json) {
    return new String(
        PostgresJson.escapeNul(json.getBytes(StandardCharsets.UTF_8)), StandardCharsets.UTF_8);
  }
}
