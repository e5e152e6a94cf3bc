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
import java.util.stream.Stream;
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

  /** The order of these options, which follow all others in a list. */
  private static final List<String> COMMON =
      List.of("--file", "--pipeline", "--verbose", "--log-json", "--help", "--version");

  private final StringBuilder text = new StringBuilder();

  /** Sets this layout for the command and its subcommands. */
  static void applyTo(CommandLine line) {
    String all = "all";
    line.setHelpSectionKeys(List.of(all));
    line.setHelpSectionMap(Map.of(all, help -> new HelpLayout().of(help.commandSpec())));
  }

  record Entry(String term, String text) {
    static Optional<Entry> of(String line) {
      Matcher columns = TWO_COLUMNS.matcher(line);
      return columns.matches()
          ? Optional.of(new Entry(columns.group(1), columns.group(2)))
          : Optional.empty();
    }
  }

  /** A command's options: those that its help explains, and those that it only names. */
  private record Split(List<OptionSpec> own, List<OptionSpec> shared) {
    static Split of(List<OptionSpec> options, List<OptionSpec> shared) {
      Predicate<OptionSpec> isShared = option -> SharedOptions.isAmong(option, shared);
      return new Split(
          options.stream().filter(isShared.negate()).toList(),
          options.stream().filter(isShared).toList());
    }
  }

  /** The text of {@code millrace help options}. */
  static String sharedOptions() {
    SharedOptions shared = new SharedOptions();
    HelpLayout layout = new HelpLayout();
    layout.paragraphs(SharedOptions.INTRODUCTION);
    layout.options("Options:", shared.general());
    layout.options(
        "In place of a file, SOURCE TARGET and these options name the pipeline of a copy:",
        shared.ofAddresses());
    layout.paragraphs("", SharedOptions.REACHING_THE_INSTANCE);
    return layout.text();
  }

  private String of(CommandSpec command) {
    UsageMessageSpec usage = command.usageMessage();
    for (String paragraph : usage.description()) {
      wrapped(paragraph, 0);
      text.append(System.lineSeparator());
    }
    usage(command);
    section("Arguments:", command.positionalParameters().stream().map(HelpLayout::entry).toList());
    List<OptionSpec> ofAddresses =
        ConfigFileOptions.of(command).map(it -> it.addresses().options()).orElse(List.of());
    SharedOptions shared = new SharedOptions();
    Split general =
        Split.of(
            command.options().stream().filter(option -> !ofAddresses.contains(option)).toList(),
            shared.general());
    Split withAddresses = Split.of(ofAddresses, shared.ofAddresses());
    options("Options:", general.own());
    options("Options with SOURCE TARGET:", withAddresses.own());
    if (command.parent() == null) {
      for (Commands.Subject subject : Commands.Subject.values()) {
        section(subject.heading, subcommands(command, name -> Commands.subjectOf(name) == subject));
      }
    } else {
      section("Commands:", subcommands(command, name -> true));
    }
    section(
        "Exit codes:",
        usage.exitCodeList().entrySet().stream()
            .map(each -> new Entry(each.getKey(), each.getValue()))
            .toList());
    paragraphs(usage.footer());
    nameShared(general.shared(), withAddresses.shared());
    return text.toString();
  }

  String text() {
    return text.toString();
  }

  private void options(String heading, List<OptionSpec> options) {
    section(heading, shown(options).map(HelpLayout::entry).toList());
  }

  private void nameShared(List<OptionSpec> general, List<OptionSpec> ofAddresses) {
    text.append(System.lineSeparator());
    wrapped(
        "Shared options (see `millrace help %s`): %s%s"
            .formatted(
                SharedOptions.TOPIC,
                names(general),
                ofAddresses.isEmpty() ? "" : "; with SOURCE TARGET also " + names(ofAddresses)),
        0);
  }

  private static String names(List<OptionSpec> options) {
    return shown(options).map(OptionSpec::longestName).collect(Collectors.joining(", "));
  }

  static Stream<OptionSpec> shown(List<OptionSpec> options) {
    return options.stream()
        .filter(option -> !option.hidden())
        .sorted(Comparator.comparingInt(HelpLayout::sortRank));
  }

  private static List<Entry> subcommands(CommandSpec command, Predicate<String> included) {
    return command.subcommands().entrySet().stream()
        .filter(each -> included.test(each.getKey()))
        .map(each -> new Entry(each.getKey(), summary(each.getValue().getCommandSpec())))
        .toList();
  }

  private void usage(CommandSpec command) {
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

  static String inUsage(PositionalParamSpec parameter) {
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

  static Entry entry(ArgSpec argument) {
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

  void section(String heading, List<Entry> entries) {
    if (!entries.isEmpty()) {
      text.append(System.lineSeparator()).append(heading).append(System.lineSeparator());
      columns(entries);
    }
  }

  void paragraphs(String... lines) {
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
