package dev.millrace.cli;

import dev.millrace.cli.common.FieldArgument;
import dev.millrace.settings.Passwords;
import dev.millrace.settings.Values;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Removes the passwords of a command line from its error messages. Parser, commands and libraries
 * all quote wrong arguments, so this happens once, where errors are printed.
 *
 * <p>It replaces whole arguments. Replacing a password such as "admin" everywhere would reveal it.
 */
final class ArgumentSecrets {
  private ArgumentSecrets() {}

  static String removedFrom(String message, List<String> arguments) {
    List<String> longestFirst =
        IntStream.range(0, arguments.size())
            .filter(i -> !namesFields(i == 0 ? "" : arguments.get(i - 1), arguments.get(i)))
            .mapToObj(arguments::get)
            .flatMap(ArgumentSecrets::spellings)
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
    String shown = message;
    for (String value : longestFirst) {
      shown = shown.replace(value, Passwords.hidden(value));
    }
    for (int i = 1; i < arguments.size(); i++) {
      String option = arguments.get(i - 1);
      if (option.startsWith("-") && Passwords.isSecretName(option)) {
        shown = shown.replace("'" + arguments.get(i) + "'", "'***'");
      }
    }
    return shown;
  }

  private static boolean namesFields(String previous, String argument) {
    String[] parts = argument.split("=", 2);
    return FieldArgument.isValueOf(previous, argument)
        || (parts.length == 2 && FieldArgument.isValueOf(parts[0], parts[1]));
  }

  /**
   * Returns the forms in which a message can quote an argument: whole, without the option's name,
   * split into list items, or as a path.
   */
  private static Stream<String> spellings(String argument) {
    return Stream.of(argument, argument.replaceFirst("^(--[\\w-]+=|-\\w=?)", "").strip())
        .flatMap(value -> Stream.concat(Stream.of(value), Values.list(value).stream()))
        .flatMap(value ->
            Stream.concat(Stream.of(value), Values.path(value).map(Path::toString).stream()));
  }
}
