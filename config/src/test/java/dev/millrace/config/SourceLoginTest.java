package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A login whose parts are divided between the URI and the keys beside it. */
class SourceLoginTest extends ConfigFixture {
  private static String pipeline(String source) {
    return "pipelines: [{name: p, source: {%s}, sink: {type: stdout}}]".formatted(source);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          uri: 'mongodb://app@h/shop'                            | mongodb://app:p%40w@h/shop
          uri: 'mongodb://a%3Ab%40c+d@h:1,i:2/shop'              | mongodb://a%3Ab%40c%2Bd:p%40w@h:1,i:2/shop
          uri: 'mongodb://app@h/shop', user: app                 | mongodb://app:p%40w@h/shop
          uri: 'mongodb://h/shop?authMechanism=PLAIN', user: app | mongodb://app:p%40w@h/shop?authMechanism=PLAIN
          """)
  void aPasswordFileCompletesTheLogin(String source, String expected) throws IOException {
    Path file = Files.writeString(folder.resolve("password"), "p@w\n");

    MillraceConfig config =
        valid(pipeline(source + ", password: {file: '" + file + "'}"), Map.of());

    assertThat(config.pipelines().getFirst().source().uri().reveal()).isEqualTo(expected);
    assertThat(config.warnings()).isEmpty();
  }

  @Test
  void warnsIfThePasswordReplacesThatOfTheUri() throws IOException {
    MillraceConfig config =
        valid(pipeline("uri: 'mongodb://app:hunter2@h/shop', password: new"), Map.of());

    assertThat(config.pipelines().getFirst().source().uri().reveal()).contains("app:new@");
    assertThat(config.warnings().toString()).contains("the login").doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          uri: 'mongodb://h/shop', password: pw                        | a password without a user
          uri: 'mongodb://h/shop', user: app                           | a user, but no password
          uri: 'mongodb://app@h/shop', password: {file: FOLDER/absent} | does not exist
          """)
  void namesOnlyTheMissingPart(String source, String expected) throws IOException {
    assertThat(faults(pipeline(source.replace("FOLDER", folder.toString()))))
        .singleElement()
        .asString()
        .contains(expected);
  }
}
