package dev.millrace.cli.common;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Main;
import dev.millrace.cli.Ran;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DefaultFileTest {
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  @TempDir Path folder;

  private Optional<Path> found(String... variables) {
    PrintStream stream = new PrintStream(printed, true, UTF_8);
    Map<String, String> environment =
        Stream.of(variables).collect(Collectors.toMap(name -> name, name -> "x"));
    return DefaultFile.in(folder, new Console(environment, stream, stream));
  }

  @Test
  void findsYamlBeforeYml() throws IOException {
    assertThat(found()).isEmpty();
    Path yml = Files.createFile(folder.resolve("millrace.yml"));
    assertThat(found()).contains(yml);
    Path yaml = Files.createFile(folder.resolve("millrace.yaml"));
    assertThat(found("HTTP_TOKEN", "MONGODB_URL")).contains(yaml);
    assertThat(printed.size()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"MONGO_URI", "MONGO_URI_FILE", "MONGODB_URL CRATEDB_SQLALCHEMY_URL"})
  void variablesThatConfigureAPipelineWinWithANote(String variables) throws IOException {
    Path file = Files.createFile(folder.resolve("millrace.yaml"));

    assertThat(found(variables.split(" "))).isEmpty();
    assertThat(printed.toString(UTF_8)).contains("add -f " + file);
  }

  @Test
  void fileFromInitWinsOverTheVariableThatItNeeds() throws IOException {
    Path file = folder.resolve("millrace.yaml");
    Ran.with(
        Map.of(),
        List.of("init", "-f", file.toString(), "mongodb://a:b@mongo.invalid/shop", "a.db"));
    String text = Files.readString(file);

    assertThat(found("MONGO_URI")).contains(file);
    for (Charset charset : List.of(UTF_8, UTF_16LE)) {
      Files.writeString(file, "\uFEFF# edited\r\n" + text.replace("\n", "\r\n"), charset);
      assertThat(found("MONGO_URI")).contains(file);
    }
    assertThat(printed.size()).isZero();
  }

  @Test
  void aCommandReadsTheFileInItsWorkingFolder() throws IOException {
    Files.writeString(folder.resolve("millrace.yaml"), "pipelines: []");
    ProcessBuilder check =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "check")
            .directory(folder.toFile());
    check.environment().clear();

    assertThat(check.start().errorReader().lines()).contains("MR-CONFIG: 1 error in millrace.yaml");
  }
}
