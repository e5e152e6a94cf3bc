package dev.millrace.cli.common;

import dev.millrace.internal.advice.Message;
import dev.millrace.internal.advice.Shell;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Tells a user who has given SOURCE TARGET how to change a setting that a message asks for. */
final class SettingHint {
  /** Messages write some of the target's keys without their section. */
  private static final Pattern OF_TARGET =
      Pattern.compile(
          "(?:sink\\.|(?=(?:columns|document|on_misfit|replicas|types|value)\\b))([\\w.]+)(?:: (.+))?");

  /**
   * The passages whose settings need no hint: a sentence that offers an option instead, a cause,
   * and a condition. If this misses one, the user only gets a superfluous hint.
   */
  private static final Pattern NO_REQUEST =
      Pattern.compile(
          "^.*[ `]--[a-z].*|because (?:`[^`]*+`|[^`:;])*+|^With `.*|(?:with|has) `\\w+: ");

  private static final Pattern SENTENCE_END = Pattern.compile("\\.\\s|\\n");

  private SettingHint() {}

  static Optional<String> of(Message message) {
    if (message.settings().isEmpty()
        || message.parts().stream().anyMatch(it -> it.text().contains("--set"))) {
      return Optional.empty();
    }
    String words =
        message.parts().stream()
            .filter(Message.Words.class::isInstance)
            .map(Message.Part::text)
            .collect(Collectors.joining());
    String requests =
        SENTENCE_END
            .splitAsStream(words)
            .map(it -> NO_REQUEST.matcher(it).replaceAll(""))
            .collect(Collectors.joining(" "));
    List<String> wanted =
        message.settings().stream().filter(it -> requests.contains("`" + it + "`")).toList();
    return wanted.isEmpty() ? Optional.empty() : Optional.of(howToGive(wanted));
  }

  /** Explains the first setting, or the section for single collections if that contains it. */
  private static String howToGive(List<String> settings) {
    if (settings.contains("sink.collections")) {
      return "Without a file, give a collection's settings in every run, as in --set 'collections.orders={child_tables: [items]}'.";
    }
    if (settings.contains("source.private.as_written")) {
      return "Without a file, correct the option and run the command again; if you replace a field, name the old one in --reveal. To deliver the values readable, use --as-written.";
    }
    if (settings.getFirst().startsWith("source.private")) {
      return "Without a file, private fields are in --mask, --hash and --omit.";
    }
    Matcher setting = OF_TARGET.matcher(settings.getFirst());
    if (!setting.matches()) {
      return "For `%s`, write a configuration file with `millrace init`."
          .formatted(settings.getFirst());
    }
    String value = setting.group(2) == null ? "VALUE" : setting.group(2);
    return "Without a file, add --set %s.".formatted(Shell.word(setting.group(1) + "=" + value));
  }
}
