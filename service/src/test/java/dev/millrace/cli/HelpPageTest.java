package dev.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/** The manual's reference of commands and options is the help of each command. */
class HelpPageTest {
  private static final Path PAGE = Repository.root().resolve("docs/reference/options.md");

  @Test
  void thePageOfTheManualIsTheHelp() throws IOException {
    String page = page();
    if (System.getProperty("write.docs") != null) {
      Files.writeString(PAGE, page);
    }
    assertThat(Repository.read(PAGE))
        .as("docs/reference/options.md; `./try HelpPageTest -Dwrite.docs` writes it again")
        .isEqualTo(page);
  }

  private static String page() {
    List<CommandSpec> commands =
        HelpTest.commands().filter(command -> command.parent() != null).toList();
    StringBuilder page =
        new StringBuilder(
            """
            # All commands and options

            `millrace help COMMAND` shows the same text as this page, which is generated from the source. The
            [shared options](#shared-options) stand here once, and a command's help names those that it takes.
            [Using commands](commands.md) explains what else the commands have in common.
            """);
    for (Commands.Subject subject : Commands.Subject.values()) {
      page.append("\n%s\n\n".formatted(subject.heading));
      commands.stream()
          .filter(command -> isTopLevel(command) && Commands.subjectOf(command.name()) == subject)
          .forEach(command -> page.append(link(command)));
    }
    page.append("\n## Shared options\n\n```text\n%s```\n".formatted(HelpLayout.sharedOptions()));
    commands.forEach(command -> page.append(section(command)));
    return page.toString();
  }

  private static boolean isTopLevel(CommandSpec command) {
    return command.parent().parent() == null;
  }

  private static String link(CommandSpec command) {
    return "- [`%1$s`](#millrace-%1$s): %2$s\n"
        .formatted(command.name(), command.usageMessage().description()[0]);
  }

  private static String section(CommandSpec command) {
    return "\n%s %s\n\n```text\n%s```\n"
        .formatted(
            isTopLevel(command) ? "##" : "###",
            command.qualifiedName(),
            command.commandLine().getUsageMessage().replaceFirst("(?s)\\RShared options .*", ""));
  }
}
