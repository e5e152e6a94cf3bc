package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.settings.Secret;
import dev.millrace.settings.Values;
import dev.millrace.targets.postgres.PostgresTarget;
import dev.millrace.targets.sqlite.SqliteTarget;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The same configuration as editors, web forms and people write it. */
class SavedConfigTest extends ConfigFixture {
  private static final String PLAIN =
      """
      # für den Bericht
      pipelines:
        - name: orders
          source: {uri: "mongodb://h/shop"}
          sink:
            type: sqlite
            file: /data/büro.db
      """;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsEveryUnicodeEncodingWithAMark(String encoding) throws IOException {
    assertThat(file(read(("\uFEFF" + PLAIN).getBytes(Charset.forName(encoding)))))
        .isEqualTo("/data/büro.db");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
  void readsASecretInUtf16OnlyWithAMark(Charset charset) throws IOException {
    Path secret = folder.resolve("token");
    String yaml = PLAIN + "http: {token: {file: '%s'}}".formatted(secret);

    Files.writeString(secret, "\uFEFF\uFEFFhunter2\r\n", charset);
    assertThat(valid(read(yaml)).http().token()).contains(new Secret("hunter2"));

    Files.writeString(secret, "hunter2", charset);
    assertThat(onlyError(yaml)).contains("nor UTF-16 with a byte-order mark");
  }

  @Test
  void readsLinesThatEndAsOnWindows() throws IOException {
    assertThat(file(read(PLAIN.replace("\n", "\r\n")))).isEqualTo("/data/büro.db");
  }

  @Test
  void namesTheLineThatIsInAnotherEncoding() throws IOException {
    assertThat(faults(read(PLAIN.substring(18).getBytes(StandardCharsets.ISO_8859_1))))
        .singleElement()
        .asString()
        .contains(
            "neither UTF-8 nor UTF-16 with a byte-order mark, first in line 6", "saved as UTF-8");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "type: sqlite|type:\u00A0sqlite|line 6|a no-break space (U+00A0)",
        "file: /data/büro.db|file: \u201C/data/büro.db\u201D|line 7|the typographic quotation mark \u201C",
        "name: orders|name: \u201Corders\u201D|line 3|the typographic quotation mark \u201C",
      })
  void namesCharactersThatLookLikeThoseOfYaml(String plain, String typed, String line, String found)
      throws IOException {
    assertThat(faults(read(PLAIN.replace(plain, typed))))
        .anySatisfy(problem -> assertThat(problem.toString()).contains(line, found));
  }

  @Test
  void namesATabInTheIndentation() throws IOException {
    assertThat(faults(read(PLAIN.replace("    source:", "\tsource:"))))
        .anySatisfy(problem ->
            assertThat(problem.toString()).contains("line 4", "a tab in the indentation"));
  }

  @Test
  void saysNothingOfSuchCharactersInQuotesAndComments() throws IOException {
    assertThat(
            faults(
                read(
                    PLAIN
                            .replace("für", "\u201Cfür\u201D")
                            .replace("/data/büro.db", "\"a \u201Cb\u00A0c\u201D\"")
                        + "lgo: {}\n")))
        .extracting(ConfigProblem::key)
        .containsExactly("lgo");
  }

  @ParameterizedTest
  @CsvSource({
    "${MISSING:-shop}.db,shop.db",
    "${MISSING:shop}.db,shop.db",
    "${MISSING:-}shop.db,shop.db",
    "${SET:-shop}.db,set.db"
  })
  void takesDefaultsAsShellsWriteThem(String written, String meant) throws IOException {
    assertThat(file(read(PLAIN.replace("/data/büro.db", '"' + written + '"')))).isEqualTo(meant);
  }

  @Test
  void takesWordsInAnyCase() throws IOException {
    PipelineConfig pipeline =
        valid(
                read(
                    """
                    pipelines:
                      - name: orders
                        source: {uri: "mongodb://h/shop", start: Now, pre_images: Off, full_document: Post-Image}
                        sink: {type: Postgres, url: "postgresql://h/d", soft_deletes: YES, on_drop: Keep}
                        checkpoint: Sink
                        commit_points: no
                        snapshot: Initial
                    """))
            .pipelines()
            .getFirst();

    assertThat(pipeline.target())
        .isInstanceOfSatisfying(
            PostgresTarget.class,
            it -> {
              assertThat(it.tables().softDeletes()).isTrue();
              assertThat(it.tables().keepOnDrop()).isTrue();
            });
    assertThat(pipeline.copy().commitPoints()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"10 s,10", "10sec,10", "5min,300", "5 Minutes,300", "2hours,7200", "10\u00A0s,10"})
  void takesDurationsAsPeopleWriteThem(String written, long seconds) {
    assertThat(Values.duration(written)).contains(Duration.ofSeconds(seconds));
  }

  @ParameterizedTest
  @ValueSource(strings = {"32 MB", "32mb", "32MB", "32000 kB"})
  void takesSizesAsPeopleWriteThem(String written) {
    assertThat(Values.bytes(written)).contains(32_000_000L);
  }

  @Test
  void suggestsTheFileWithTheOtherExtension() throws IOException {
    Files.writeString(folder.resolve("millrace.yml"), PLAIN);
    assertThat(faults(new ConfigReader(Map.of()).file(folder.resolve("millrace.yaml"))))
        .singleElement()
        .asString()
        .contains("no such file", "did you mean " + folder.resolve("millrace.yml"));
  }

  private ConfigResult read(String text) throws IOException {
    return read(text.getBytes(StandardCharsets.UTF_8));
  }

  private ConfigResult read(byte[] bytes) throws IOException {
    Path file = folder.resolve("saved.yaml");
    Files.write(file, bytes);
    return new ConfigReader(Map.of("SET", "set")).file(file);
  }

  private static String file(ConfigResult reading) {
    return ((SqliteTarget) valid(reading).pipelines().getFirst().target()).file().toString();
  }
}
