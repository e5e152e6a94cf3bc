package dev.millrace.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HiddenPasswordsTest {
  @ParameterizedTest
  @CsvSource({
    "mongodb://app:pw@h:1/d, mongodb://app:***@h:1/d",
    "mongodb:/app:pw@h, mongodb:/app:***@h",
    "jdbc:x://a@b.org:pw@h, jdbc:x://***@b.org:***@h",
    "app:pw@h, app:***@h",
    "pw@h:4222, ***@h:4222",
    "'p,w@h:4222', ***@h:4222",
    "x://pw@h:1, x://***@h:1",
    "x://h/d?sslpassword=a&b, x://h/d?sslpassword=***",
    "host=h password = pw, host=h password =***",
    "x://h:1/d?password=a@b, x://h:***"
  })
  void hidesThePassword(String value, String shown) {
    assertThat(Passwords.hidden(value)).isEqualTo(shown);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "mongodb://h:1/d?replicaSet=rs0",
        "ada@example.org",
        "/etc/a@b/passwords.yaml"
      })
  void keepsOtherValues(String value) {
    assertThat(Passwords.hidden(value)).isEqualTo(value);
  }

  @Test
  void hidesPasswordsWithAnySigns() {
    Random random = new Random(1);
    String signs = "ZZZ@:/?#&=;,%'\" \n$\\";
    for (int i = 0; i < 5_000; i++) {
      StringBuilder password = new StringBuilder();
      random.ints(8, 0, signs.length()).forEach(at -> password.append(signs.charAt(at)));
      assertThat(Passwords.hidden("x://u:" + password + "@h/d")).isEqualTo("x://u:***@h/d");
      assertThat(Passwords.hidden("x://h:1/d?password=" + password)).doesNotContain("Z");
    }
  }
}
