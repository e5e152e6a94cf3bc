package dev.millrace.cli;

import dev.millrace.cli.common.ConfigFileOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Formats the help of every command for 80 columns. Picocli's own layout breaks lines inside names
 * such as {@code database.collection}.
 *
 * <p>Each entry of a description is a paragraph; lists of commands show the first. Each entry of a
 * footer is a line. An indented footer line is not wrapped, unless two spaces divide it into a term
 * and its text, which become columns.
 */
final class HelpLayout {
  static final int WIDTH = 80;

  private static final String INDENT = "  ";
  private static final String NO_SHORT_NAME = "    ";
  private static final int WIDEST_TERM = 30;
  private static final Pattern TWO_COLUMNS = Pattern.compile("  (\\S+(?: \\S+)*) {2,}(\\S.*)");

  /** Options that most commands have; they follow the command's own. */
  private static final List<String> COMMON =
      List.of("--file", "--pipeline", "--verbose", "--log-json", "--help", "--version");

  private final CommandSpec command;
  private final StringBuilder text = new StringBuilder();

  private HelpLayout(CommandSpec command) {
    this.command = command;
  }

  /** Sets this layout for the command and its subcommands. */
  static void applyTo(CommandLine line) {
    String all = "all";
    line.setHelpSectionKeys(List.of(all));
    line.setHelpSectionMap(Map.of(all, help -> new HelpLayout(help.commandSpec()).text()));
  }

  private record Entry(String term, String text) {
    static Optional<Entry> of(String line) {
      Matcher columns = TWO_COLUMNS.matcher(line);
      return columns.matches()
          ? Optional.of(new Entry(columns.group(1), columns.group(2)))
          : Optional.empty();
    }
  }

  private String text() {
    UsageMessageSpec usage = command.usageMessage();
    for (String paragraph : usage.description()) {
      wrapped(paragraph, 0);
      text.append(System.lineSeparator());
    }
    usage();
    section("Arguments:", command.positionalParameters().stream().map(HelpLayout::entry).toList());
    List<OptionSpec> ofAddresses =
        ConfigFileOptions.of(command).map(it -> it.addresses().options()).orElse(List.of());
    section("Options:", options(option -> !ofAddresses.contains(option)));
    section(
        "In place of a file, SOURCE TARGET and these options name the pipeline of a copy:",
        options(ofAddresses::contains));
    if (command.parent() == null) {
      for (Commands.Subject subject : Commands.Subject.values()) {
        section(subject.heading, subcommands(name -> Commands.subjectOf(name) == subject));
      }
    } else {
      section("Commands:", subcommands(name -> true));
    }
    section(
        "Exit codes:",
        usage.exitCodeList().entrySet().stream()
            .map(each -> new Entry(each.getKey(), each.getValue()))
            .toList());
    paragraphs(usage.footer());
    return text.toString();
  }

  private List<Entry> options(Predicate<OptionSpec> included) {
    return command.options().stream()
        .filter(option -> !option.hidden() && included.test(option))
        .sorted(Comparator.comparingInt(HelpLayout::sortRank))
        .map(HelpLayout::entry)
        .toList();
  }

  private List<Entry> subcommands(Predicate<String> included) {
    return command.subcommands().entrySet().stream()
        .filter(each -> included.test(each.getKey()))
        .map(each -> new Entry(each.getKey(), summary(each.getValue().getCommandSpec())))
        .toList();
  }

  private void usage() {
    String[] custom = command.usageMessage().customSynopsis();
    String typed =
        custom.length > 0
            ? String.join(" ", custom)
            : "%s [OPTIONS]%s%s"
                .formatted(
                    command.qualifiedName(),
                    command.positionalParameters().stream()
                        .map(each -> " " + inUsage(each))
                        .collect(Collectors.joining()),
                    command.subcommands().isEmpty() ? "" : " COMMAND");
    String label = "Usage: ";
    text.append(label);
    wrapped(typed, label.length());
    if (ConfigFileOptions.of(command).isPresent()) {
      text.repeat(' ', label.length());
      wrapped(
          typed.replace(" [FILE]", "").replace("[OPTIONS]", "[OPTIONS] SOURCE TARGET"),
          label.length());
    }
  }

  private static String inUsage(PositionalParamSpec parameter) {
    String one = parameter.paramLabel() + (parameter.arity().max() > 1 ? "..." : "");
    return parameter.arity().min() == 0 ? "[" + one + "]" : one;
  }

  /** The first paragraph of the description, for lists of commands. */
  private static String summary(CommandSpec command) {
    return command.usageMessage().description()[0];
  }

  private static int sortRank(OptionSpec option) {
    return COMMON.indexOf(option.longestName());
  }

  private static Entry entry(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option)) {
      return new Entry(argument.paramLabel(), String.join(" ", argument.description()));
    }
    String names =
        Arrays.stream(option.names())
            .sorted(Comparator.comparing(name -> name.startsWith("--")))
            .collect(Collectors.joining(", "));
    String value = option.arity().max() == 0 ? "" : "=" + option.paramLabel();
    String more = option.arity().max() > 1 ? "..." : "";
    return new Entry(
        (names.startsWith("--") ? NO_SHORT_NAME : "") + names + value + more,
        String.join(" ", option.description()));
  }

  private void section(String heading, List<Entry> entries) {
    if (!entries.isEmpty()) {
      text.append(System.lineSeparator()).append(heading).append(System.lineSeparator());
      columns(entries);
    }
  }

  private void paragraphs(String... lines) {
    List<Entry> entries = new ArrayList<>();
    for (String line : lines) {
      Optional<Entry> entry = Entry.of(line);
      entry.ifPresent(entries::add);
      if (entry.isEmpty()) {
        columns(entries);
        entries.clear();
        if (line.startsWith(INDENT)) {
          text.append(line).append(System.lineSeparator());
        } else {
          wrapped(line, 0);
        }
      }
    }
    columns(entries);
  }

  /** Appends the entries in two columns. A long term gets its own line, above its text. */
  private void columns(List<Entry> entries) {
    int widest =
        entries.stream()
            .mapToInt(entry -> entry.term().length())
            .filter(length -> length <= WIDEST_TERM)
            .max()
            .orElse(0);
    int column = INDENT.length() + widest + INDENT.length();
    for (Entry entry : entries) {
      text.append(INDENT).append(entry.term());
      int filled = INDENT.length() + entry.term().length();
      if (entry.term().length() > widest) {
        text.append(System.lineSeparator());
        filled = 0;
      }
      text.repeat(' ', column - filled);
      wrapped(entry.text(), column);
    }
  }

  /**
   * Appends text and a line break, wrapping only between words.
   *
   * @param column where the text begins on each line
   */
  private void wrapped(String words, int column) {
    int at = column;
    for (String word : words.split(" ")) {
      if (at > column && at + 1 + word.length() > WIDTH) {
        text.append(System.lineSeparator()).repeat(' ', column);
        at = column;
      } else if (at > column) {
        text.append(' ');
        at++;
      }
      text.append(word);
      at += word.length();
    }
    text.append(System.lineSeparator());
  }
}
