package dev.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** What holds for every command, also for those that are added later. */
class ConventionsTest {
  private static final String ALL = "dev.millrace.cli.HelpTest#commands";

  /** What a command needs beside file and pipeline. */
  private static final Map<String, List<String>> REQUIRED =
      Map.of(
          "add",
          List.of("orders"),
          "remove",
          List.of("orders"),
          "rebuild",
          List.of("orders"),
          "set",
          List.of("--now"),
          "replay",
          List.of("--all"),
          "discard",
          List.of("--all", "--yes"));

  @TempDir Path folder;

  static Stream<CommandSpec> configured() {
    return HelpTest.commands()
        .filter(command ->
            command.mixins().values().stream()
                .anyMatch(it -> it.userObject() instanceof ConfigFileOptions));
  }

  /** The commands of {@code cluster} concern instances. */
  static Stream<CommandSpec> ofPipelines() {
    return configured().filter(command -> !command.parent().name().equals("cluster"));
  }

  /** The command {@code remove} asks the servers for a pipeline that the file lacks. */
  static Stream<CommandSpec> ofConfiguredPipelines() {
    return ofPipelines().filter(command -> !removesPipeline(command));
  }

  private static boolean removesPipeline(CommandSpec command) {
    return words(command).equals(List.of("remove"));
  }

  private static List<String> words(CommandSpec command) {
    return Stream.of(command.qualifiedName().split(" "))
        .skip(1)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private static Ran run(CommandSpec command, String... options) {
    List<String> line = words(command);
    if (line.equals(List.of("deadletters", "show"))) {
      line.add("1");
    }
    if (!removesPipeline(command)) {
      line.addAll(REQUIRED.getOrDefault(command.name(), List.of()));
    }
    line.addAll(List.of(options));
    return Ran.of(line);
  }

  @ParameterizedTest
  @MethodSource(ALL)
  void filesAndPipelinesHaveTheirShortOptions(CommandSpec command) {
    Map.of("--file", "-f", "--config", "-f", "--pipeline", "-p")
        .forEach((name, letter) -> {
          OptionSpec option = command.optionsMap().get(name);
          if (option != null) {
            assertThat(option.names()).contains(letter);
          }
        });
  }

  @ParameterizedTest
  @MethodSource("configured")
  void readsTheNamedFile(CommandSpec command) {
    assertThat(run(command, "-f", folder.resolve("absent.yaml").toString()).err())
        .contains("absent.yaml: found no such file");
  }

  @ParameterizedTest
  @MethodSource("configured")
  void takesTheArgumentsOfCopy(CommandSpec command) {
    assertThat(
            run(
                    command,
                    "mongodb://mongo.invalid",
                    "--database",
                    "d",
                    "a.db",
                    "--follow",
                    "--set",
                    "colour=red")
                .err())
        .contains("error in the arguments", "TARGET, setting colour");
    assertThat(command.commandLine().getUsageMessage()).contains("SOURCE", "--collections");
  }

  @ParameterizedTest
  @MethodSource("ofConfiguredPipelines")
  void looksForTheNamedPipeline(CommandSpec command) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("m.yaml"),
            "pipelines: [{name: a, source: {uri: 'mongodb://127.0.0.1:1/d'}, sink: {type: stdout}}]");

    assertThat(run(command, "-f", file.toString(), "-p", "b").err())
        .contains("no pipeline b; use one of a");
  }

  @ParameterizedTest
  @MethodSource(ALL)
  void helpShowsTheUsageOfTheCommand(CommandSpec command) {
    List<String> line = words(command);
    line.addFirst("help");

    assertThat(Ran.of(line)).isEqualTo(new Ran(0, command.commandLine().getUsageMessage(), ""));
  }

  @ParameterizedTest
  @CsvSource({
    "help statsu, did you mean status?",
    "help run fast, millrace run --help",
    "completion csh, zsh or fish",
    "verify a -p b, not two",
    "status a.yaml -f b.yaml, not two",
    "status a.yaml -f a.yaml, a.yaml: found no such file",
    "status mongodb://mongo.invalid/d a.db -f a.yaml, not both",
    "status a.yaml --exclude tmp, only with SOURCE TARGET",
    "status  a.db, SOURCE is empty",
    "check mongodb://127.0.0.1/d, an address in place of"
  })
  void aMistakeGetsItsCause(String line, String cause) {
    Ran ran = Ran.of(List.of(line.split(" ")));

    assertThat(ran.code()).isEqualTo(ExitCode.USAGE);
    assertThat(ran.err()).contains(cause);
  }

  @ParameterizedTest
  @CsvSource({
    "stat, status",
    "position sk, skip",
    "status --js, --json",
    "verify --exc, --exclude"
  })
  void bashCompletes(String typed, String completed) throws Exception {
    Path script = Files.writeString(folder.resolve("script"), Ran.of(List.of("completion")).out());
    String tab =
        """
        source "$0"
        COMP_LINE="millrace $1"; COMP_WORDS=($COMP_LINE); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
        _complete_millrace; echo "${COMPREPLY[@]}"
        """;
    Process bash = new ProcessBuilder("bash", "-c", tab, script.toString(), typed).start();

    assertThat(bash.inputReader().lines()).containsExactly(completed);
  }

  @Test
  void fishGetsSubcommandsAndOptionsWithTheirDescriptions() {
    assertThat(Ran.of(List.of("completion", "fish")).out())
        .contains(
            "'millrace position'\" -f -a skip -d '",
            "'millrace status( .*)?'\" -s p -l pipeline -r -d 'Name of the pipeline'\n");
  }
}
