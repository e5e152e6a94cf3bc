package dev.millrace.tap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShellPatternTest {
  @ParameterizedTest
  @CsvSource({
    "*_token, a.b_token, true",
    "*_token, a_tokens, false",
    "pin?, pin2, true",
    "pin?, pin, false",
    "a.b, axb, false",
    "[a-c]x, bx, true",
    "[!a-c]x, bx, false",
    "[!a-c]x, dx, true",
    "[^a], b, false",
    "[]], ], true",
    "[a-], -, true",
    "[z-a], m, false",
    "[a, [a, true",
    "[!], [!], true"
  })
  void matchesAsPythonDoes(String pattern, String name, boolean expected) {
    assertThat(ShellPattern.of(pattern).matcher(name).matches()).isEqualTo(expected);
  }

  @Test
  void everyTextIsAPattern() {
    String alphabet = "[]!-^\\*?&aEQ%(";
    Random random = new Random(1);
    for (int i = 0; i < 5_000; i++) {
      String text =
          random
              .ints(random.nextInt(8), 0, alphabet.length())
              .mapToObj(it -> alphabet.substring(it, it + 1))
              .collect(Collectors.joining());
      boolean matchesItself = ShellPattern.of(text).matcher(text).matches();
      assertThat(matchesItself || text.contains("[")).as(text).isTrue();
    }
  }
}
