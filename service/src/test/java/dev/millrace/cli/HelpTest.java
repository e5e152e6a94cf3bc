package dev.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.common.Console;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The help of every command, also of those that are added later. */
class HelpTest {
  private static final String EXAMPLE = "  ./millrace ";

  static Stream<CommandSpec> commands() {
    return withThoseBelow(line()).map(CommandLine::getCommandSpec);
  }

  private static CommandLine line() {
    PrintStream nowhere = new PrintStream(new ByteArrayOutputStream());
    return Main.commandLine(new Console(Map.of(), nowhere, nowhere));
  }

  private static Stream<CommandLine> withThoseBelow(CommandLine line) {
    return Stream.concat(
        Stream.of(line), line.getSubcommands().values().stream().flatMap(HelpTest::withThoseBelow));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void everyLineFitsIntoEightyColumns(CommandSpec command) {
    assertThat(help(command)).allMatch(text -> text.length() <= HelpLayout.WIDTH);
  }

  @ParameterizedTest
  @MethodSource("commands")
  void firstParagraphIsOneWholeSentence(CommandSpec command) {
    // The list of commands shows it alone.
    assertThat(command.usageMessage().description()[0]).matches("[A-Z].*\\.");
  }

  @ParameterizedTest
  @MethodSource("commands")
  void everyOptionHasADescriptionAndItsDefault(CommandSpec command) {
    for (ArgSpec argument : command.args()) {
      String text = String.join(" ", argument.description());
      assertThat(text).as(argument.toString()).isNotBlank();
      if (!isSwitch(argument)) {
        assertThat(text).as(argument.toString()).containsPattern("Default: |Required\\b");
      }
    }
  }

  @ParameterizedTest
  @MethodSource("commands")
  void everyOptionIsNamedAndExplainedByItsCommandOrByHelpOptions(CommandSpec command) {
    String own = inOneLine(String.join(" ", help(command)));
    String shared = inOneLine(Ran.of(List.of("help", "options")).out());

    assertThat(command.options())
        .filteredOn(option -> !option.hidden())
        .allSatisfy(option -> {
          assertThat(own).contains(option.longestName());
          assertThat(own + shared).contains(String.join(" ", option.description()));
        });
  }

  @Test
  void theSharedOptionsComeLastAndAreOnlyNamed() {
    String help = inOneLine(Ran.of(List.of("help", "status")).out());

    assertThat(help)
        .containsSubsequence("--json", "Default: all pipelines", "Examples:", "--file", "--views")
        .doesNotContain("Log at level debug", "Keep these views current");
  }

  private static String inOneLine(String text) {
    return text.replaceAll("\\s+", " ");
  }

  @Test
  void listsEachCommandOnceUnderItsSubject() {
    List<String> help = help(line().getCommandSpec());
    for (String name : line().getSubcommands().keySet()) {
      assertThat(help).filteredOn(text -> text.startsWith("  " + name + " ")).as(name).hasSize(1);
    }
    assertThat(String.join("\n", help))
        .containsSubsequence(
            "that replicate:",
            "  run ",
            "  cdc-relay ",
            "that inspect:",
            "  verify ",
            "and testing:",
            "  demo ");
  }

  private static boolean isSwitch(ArgSpec argument) {
    return argument instanceof OptionSpec option && option.arity().max() == 0;
  }

  @ParameterizedTest
  @MethodSource("commands")
  void everyCommandHasAnExampleThatItAccepts(CommandSpec command) {
    List<String> help = help(command);

    assertThat(help).anyMatch(text -> text.startsWith("Example"));
    assertThat(help).anyMatch(text -> text.contains("./" + command.qualifiedName()));
    assertThat(help.stream().filter(text -> text.startsWith(EXAMPLE)))
        .allSatisfy(example -> line().parseArgs(typed(example)));
  }

  /** The arguments, up to a pipe or a redirection. */
  private static String[] typed(String example) {
    String arguments = example.substring(EXAMPLE.length()).replaceFirst(" [|>].*", "");
    return arguments.replace("\"$MONGO_URI\"", "mongodb://host/shop").split(" ");
  }

  private static List<String> help(CommandSpec command) {
    return new ArrayList<>(Arrays.asList(command.commandLine().getUsageMessage().split("\\R")));
  }
}
