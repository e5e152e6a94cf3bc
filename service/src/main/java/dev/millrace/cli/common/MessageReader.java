package dev.millrace.cli.common;

import dev.millrace.internal.advice.Command;
import dev.millrace.internal.advice.Message;
import dev.millrace.internal.advice.MessageTemplate;
import dev.millrace.internal.advice.MessageTemplate.Found;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the text of an error or warning into a {@code Message}, which identifies the commands,
 * settings and pipelines that the text names. The CLI can then add the user's arguments to a
 * suggested command, so that it works as printed.
 *
 * <p>Text is <em>declared</em> if it matches a {@code MessageTemplate}, which defines where these
 * names stand. In other text, commands and settings are recognized by their backticks, and {@code
 * PlainTextHints} guesses further details from the wording.
 */
final class MessageReader {

  /** The commands that need a configuration file, or the addresses of source and target. */
  private static final String COMMANDS =
      "copy|init|run|check|status|verify|collections|snapshot|rebuild|pause|resume|reload|restart|stop|start|cutover|position|deadletters|tables|cluster";

  /** A command in backticks, unless it asks for help or has placeholders for addresses. */
  private static final Pattern COMMAND =
      Pattern.compile(
          "`%s ((?:%s)(?: (?!--help|SOURCE)(?:'[^'\\n]*+'|\\\\'|[^`'\\n])*+)?)`"
              .formatted(Command.PROGRAM, COMMANDS));

  /**
   * A setting in backticks: a key with its section ({@code sink.url}), a key with a value ({@code
   * snapshot: never}), or the key {@code types}.
   */
  private static final Pattern SETTING =
      Pattern.compile("`(?=(?:sink|source|copy|limits|audit)\\.\\w|[a-z_]+: |types`)([^`]*+)");

  private MessageReader() {}

  static Message read(String text, List<MessageTemplate> templates) {
    List<Found> declared =
        templates.stream()
            .flatMap(it -> it.findIn(text))
            .sorted(Comparator.comparingInt(Found::start))
            .toList();
    List<Message> pieces = new ArrayList<>();
    int end = 0;
    for (Found found : declared) {
      if (found.start() >= end) {
        pieces.add(undeclared(text.substring(end, found.start())));
        pieces.add(found.message());
        end = found.end();
      }
    }
    pieces.add(undeclared(text.substring(end)));
    return Message.joining(pieces);
  }

  private static Message undeclared(String text) {
    return PlainTextHints.applyTo(byBackticks(text));
  }

  /** Finds the commands and settings in backticks, without interpreting the other words. */
  static Message byBackticks(String text) {
    List<Message.Part> parts = new ArrayList<>();
    Matcher command = COMMAND.matcher(text);
    int end = 0;
    while (command.find()) {
      parts.add(new Message.Words(text.substring(end, command.start())));
      parts.add(Command.advised(command.group(1)));
      end = command.end();
    }
    parts.add(new Message.Words(text.substring(end)));
    List<String> settings = SETTING.matcher(text).results().map(it -> it.group(1)).toList();
    return new Message(parts, settings, List.of());
  }
}
