package dev.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.common.Console;
import dev.millrace.testing.Repository;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;

/** The program's parser accepts the commands that the manual shows. None of them is run. */
class ManualCommandsTest {
  private static final Pattern SHELL_BLOCK = Pattern.compile("(?s)```shell\n(.*?)```");
  private static final Pattern IN_SHELL =
      Pattern.compile("(?m)(?:\\./millrace|^millrace|millracectl) (.*)");
  private static final Pattern IN_SENTENCE = Pattern.compile("`(?:\\./)?millrace\\s([^`]+)`");
  private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|\\S)+");

  @Test
  void everyExampleIsACompleteCommand() {
    assertThat(examples())
        .isNotEmpty()
        .allSatisfy(command -> assertThat(errorOf(command)).isEmpty());
  }

  /** A sentence may name a command without its arguments. */
  @Test
  void everyCommandAndOptionInASentenceExists() {
    assertThat(find(IN_SENTENCE, pages()))
        .isNotEmpty()
        .allSatisfy(command ->
            assertThat(
                    errorOf(command).filter(error -> !(error instanceof MissingParameterException)))
                .isEmpty());
  }

  /** These commands check their selection when they run, so the parser does not. */
  @Test
  void everyExampleThatChangesDeadLettersSelectsSome() {
    assertThat(examples())
        .filteredOn(command -> command.matches("deadletters (replay|discard).*"))
        .isNotEmpty()
        .allSatisfy(command ->
            assertThat(arguments(command)).containsAnyOf("--all", "--collection", "--id"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"veriffy", "verify --fix", "position move", "copy", "demo --kill often"})
  void findsAWrongCommand(String command) {
    assertThat(errorOf(command)).isPresent();
  }

  private static Stream<String> pages() {
    return Repository.manual().stream().map(Repository::read);
  }

  private static List<String> examples() {
    return find(
        IN_SHELL, find(SHELL_BLOCK, pages()).stream().map(block -> block.replace("\\\n", " ")));
  }

  private static List<String> find(Pattern pattern, Stream<String> texts) {
    return texts
        .flatMap(text -> pattern.matcher(text).results())
        .map(found -> found.group(1))
        .distinct()
        .toList();
  }

  /** The words before a comment, pipe or redirection, without their quotes. */
  private static String[] arguments(String command) {
    return WORD.matcher(command)
        .results()
        .map(MatchResult::group)
        .takeWhile(word -> !List.of("#", "|", ">", "&&").contains(word))
        .map(word -> word.replaceAll("['\"]", "").replace("$MONGO_URI", "mongodb://host/shop"))
        .toArray(String[]::new);
  }

  private static Optional<ParameterException> errorOf(String command) {
    String[] arguments = arguments(command);
    try {
      Main.commandLine(new Console(Map.of(), System.out, System.err), arguments)
          .parseArgs(arguments);
      return Optional.empty();
    } catch (ParameterException e) {
      return Optional.of(e);
    }
  }
}
