package dev.millrace.cli;

import static java.util.stream.Collectors.joining;

import dev.millrace.cli.HelpLayout.Entry;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.ExitCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes the help of all commands as one page, on which a text of several commands stands once. */
final class HelpPage {
  private static final String ARGUMENTS = "Arguments:";
  private static final String OPTIONS = "Options:";
  private static final String EXIT_CODES = "Exit codes:";

  /** The page "Using commands" explains these. */
  private static final Set<String> USUAL_EXIT_CODES =
      Set.of(
          ExitCode.HELP_OK,
          ExitCode.HELP_FAILED,
          ExitCode.HELP_USAGE,
          ExitCode.HELP_RUNNING,
          ExitCode.HELP_UNREACHABLE,
          ExitCode.HELP_SIGNAL);

  /** A shorter text is easier to read again than to look up. */
  private static final int SHORTEST_SHARED = 25;

  /** A piece of a command's help that other commands can have too. */
  private sealed interface Piece {}

  private record Listed(String heading, Entry entry) implements Piece {}

  private record Paragraph(List<String> lines) implements Piece {}

  private final SharedOptions common = new SharedOptions();
  private final List<CommandSpec> commands =
      HelpTest.commands().filter(command -> command.parent() != null).toList();

  /** The pieces that several commands have, with the names of these commands. */
  private final Map<Piece, List<String>> shared = new LinkedHashMap<>();

  HelpPage() {
    for (CommandSpec command : commands) {
      pieces(command).stream()
          .filter(HelpPage::isWorthSharing)
          .forEach(it -> shared.computeIfAbsent(it, any -> new ArrayList<>()).add(name(command)));
    }
    shared.values().removeIf(names -> names.size() == 1);
  }

  String text() {
    StringBuilder page =
        new StringBuilder(
            """
            # All commands and options

            This page is generated from `millrace help COMMAND`. What commands share stands here once:
            [options](#shared-options), and [other parts of their help](#shared-by-some-commands).
            [Using commands](commands.md#exit-codes) has the usual exit codes, so each command lists only its own.

            """);
    for (Commands.Subject subject : Commands.Subject.values()) {
      page.append("- %s %s\n".formatted(subject.heading, links(subject)));
    }
    page.append("\n## Shared options\n\n").append(fenced(HelpLayout.sharedOptions()));
    page.append(
        "\nThese commands take neither `millrace.yaml` nor `SOURCE TARGET`: %s.\n"
            .formatted(withoutConfiguration()));
    page.append("\n## Shared by some commands\n\n").append(fenced(sharedPieces()));
    for (CommandSpec command : commands) {
      String level = isTopLevel(command) ? "##" : "###";
      page.append(
          "\n%s %s\n\n%s".formatted(level, command.qualifiedName(), fenced(section(command))));
    }
    return page.toString();
  }

  private String links(Commands.Subject subject) {
    return commands.stream()
        .filter(it -> isTopLevel(it) && Commands.subjectOf(it.name()) == subject)
        .map(it -> "[`%1$s`](#millrace-%1$s)".formatted(it.name()))
        .collect(joining(", "));
  }

  private String withoutConfiguration() {
    return commands.stream()
        .filter(it -> it.subcommands().isEmpty() && ConfigFileOptions.of(it).isEmpty())
        .filter(it -> it.options().stream().noneMatch(option -> isOfCopy(it, option)))
        .map(it -> "`" + name(it) + "`")
        .collect(joining(", "));
  }

  private String sharedPieces() {
    Map<List<String>, List<Piece>> byCommands = new LinkedHashMap<>();
    shared.forEach(
        (piece, names) -> byCommands.computeIfAbsent(names, any -> new ArrayList<>()).add(piece));
    List<String> parts = new ArrayList<>();
    byCommands.forEach((names, pieces) -> {
      HelpLayout layout = new HelpLayout();
      layout.paragraphs("For " + String.join(", ", names) + ":");
      lists(pieces, layout);
      paragraphs(pieces, layout);
      parts.add(layout.text().replace("\n\n", "\n"));
    });
    return String.join("\n", parts);
  }

  private String section(CommandSpec command) {
    HelpLayout layout = new HelpLayout();
    for (String paragraph : command.usageMessage().description()) {
      layout.paragraphs("", paragraph);
    }
    if (!command.positionalParameters().isEmpty()) {
      layout.paragraphs(
          "",
          command.positionalParameters().stream()
              .map(HelpLayout::inUsage)
              .collect(joining(" ", "Usage: " + command.qualifiedName() + " ", "")));
    }
    List<Piece> below =
        command.subcommands().values().stream()
            .flatMap(it -> pieces(it.getCommandSpec()).stream())
            .filter(Paragraph.class::isInstance)
            .toList();
    List<Piece> own =
        pieces(command).stream()
            .filter(it -> !shared.containsKey(it) && !below.contains(it))
            .toList();
    lists(own, layout);
    String elsewhere =
        HelpLayout.shown(command.options())
            .filter(it -> isOfCopy(command, it) || shared.containsKey(listed(it)))
            .map(OptionSpec::longestName)
            .filter(name -> !name.equals("--pipeline"))
            .collect(joining(", "));
    if (!elsewhere.isEmpty()) {
      layout.paragraphs("", "Shared options: " + elsewhere);
    }
    paragraphs(own, layout);
    return layout.text().stripLeading();
  }

  /** Whether the option selects what to copy, in a command that always has SOURCE TARGET. */
  private boolean isOfCopy(CommandSpec command, OptionSpec option) {
    return ConfigFileOptions.of(command).isEmpty()
        && SharedOptions.isAmong(option, common.ofAddresses());
  }

  private List<Piece> pieces(CommandSpec command) {
    List<Piece> pieces = new ArrayList<>();
    command
        .positionalParameters()
        .forEach(it -> pieces.add(new Listed(ARGUMENTS, HelpLayout.entry(it))));
    HelpLayout.shown(command.options())
        .filter(it -> !SharedOptions.isAmong(it, common.general()))
        .filter(it -> !SharedOptions.isAmong(it, common.ofAddresses()))
        .forEach(it -> pieces.add(listed(it)));
    command
        .usageMessage()
        .exitCodeList()
        .forEach((code, meaning) -> {
          if (!USUAL_EXIT_CODES.contains(code + ":" + meaning)) {
            pieces.add(new Listed(EXIT_CODES, new Entry(code, meaning)));
          }
        });
    Arrays.stream(String.join("\n", command.usageMessage().footer()).strip().split("\n\n"))
        .forEach(it -> pieces.add(new Paragraph(it.lines().toList())));
    return pieces;
  }

  private static Listed listed(OptionSpec option) {
    return new Listed(OPTIONS, HelpLayout.entry(option));
  }

  /** Each command keeps its example, unless one of its subcommands has the same. */
  private static boolean isWorthSharing(Piece piece) {
    return switch (piece) {
      case Listed it -> it.entry().text().length() >= SHORTEST_SHARED;
      case Paragraph it -> !it.lines().getFirst().startsWith("Example");
    };
  }

  private static void lists(List<Piece> pieces, HelpLayout layout) {
    for (String heading : List.of(ARGUMENTS, OPTIONS, EXIT_CODES)) {
      layout.section(
          heading,
          only(Listed.class, pieces)
              .filter(it -> it.heading().equals(heading))
              .map(Listed::entry)
              .toList());
    }
  }

  private static void paragraphs(List<Piece> pieces, HelpLayout layout) {
    only(Paragraph.class, pieces)
        .forEach(it -> {
          layout.paragraphs("");
          layout.paragraphs(it.lines().toArray(String[]::new));
        });
  }

  private static <T extends Piece> Stream<T> only(Class<T> kind, List<Piece> pieces) {
    return pieces.stream().filter(kind::isInstance).map(kind::cast);
  }

  private static String fenced(String text) {
    return "```text\n%s```\n".formatted(text);
  }

  private static String name(CommandSpec command) {
    return command.qualifiedName().substring("millrace ".length());
  }

  private static boolean isTopLevel(CommandSpec command) {
    return command.parent().parent() == null;
  }
}
