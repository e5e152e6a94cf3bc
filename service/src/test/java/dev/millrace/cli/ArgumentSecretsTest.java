package dev.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.common.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArgumentSecretsTest {
  private static final String ADDRESS = "mongodb://app:hunter2@127.0.0.1:1/shop";

  @TempDir Path folder;

  private static String refusal(String... line) {
    Ran ran = Ran.of(List.of(line));
    assertThat(ran.code()).as(ran.err()).isEqualTo(ExitCode.USAGE);
    assertThat(ran.out() + ran.err()).doesNotContainIgnoringCase("hunter");
    return ran.err();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "%",
        "check %",
        "check % % %",
        "status % a.db --set %",
        "check -v %",
        "run -f%",
        "run --file=%",
        "run % -f %",
        "run --uri=%",
        "run --uri %",
        "position %",
        "position set --time %",
        "verify --wait %",
        "explain %",
        "tap --discover -c %",
        "db-workload --rate %"
      })
  void noErrorShowsThePasswordOfAnArgument(String line) {
    for (String value :
        List.of(
            ADDRESS,
            "x://app:hunter//@ hunter,hunter@h/",
            "jdbc:x://h/d?user=a&password=hunter2",
            "x://hunter2@h",
            "host=h password=hunter2",
            "{\"password\": \"hunter2\"}")) {
      refusal(Stream.of(line.split(" ")).map(it -> it.replace("%", value)).toArray(String[]::new));
    }
  }

  @Test
  void theOptionsOfOtherProgramsAreShownWithoutTheirSecrets() {
    assertThat(refusal("check", "a.yaml", "--password", "hunter2")).contains("--password");
    assertThat(refusal("check", "--token=hunter2")).contains("--token=***");
  }

  @Test
  void argumentsFromAFileAreHiddenToo() throws IOException {
    Path file = Files.writeString(folder.resolve("arguments"), "a.yaml " + ADDRESS);
    assertThat(refusal("check", "@" + file)).contains("mongodb://app:***@127.0.0.1");
  }

  @Test
  void anAddressIsNotSentAsACollection() {
    assertThat(refusal("collections", "add", ADDRESS)).contains("name of a collection");
  }

  @Test
  void anAddressInTheWrongPlaceOfAFileIsHidden() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("m.yaml"),
            "pipelines: [{name: '%1$s', source: {'%1$s'}, sink: {type: '%1$s'}}]"
                .formatted(ADDRESS));
    assertThat(refusal("check", file.toString())).contains("app:***@");
  }
}
