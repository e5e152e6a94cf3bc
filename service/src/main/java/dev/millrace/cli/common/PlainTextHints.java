package dev.millrace.cli.common;

import dev.millrace.internal.advice.Command;
import dev.millrace.internal.advice.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Guesses from a message's English phrases which settings and pipelines it is about, and which of
 * its commands it only mentions. The command line needs that to complete the commands that the user
 * should run, for example with the configuration file. This is the fallback for text that matches
 * no {@code MessageTemplate}, such as text from a plugin or another release of Millrace.
 *
 * <p>Do not add phrases here for a new message. Declare a template for it in {@link
 * dev.millrace.internal.advice.Messages} instead.
 */
final class PlainTextHints {
  /**
   * The words after a command which show that it is only mentioned: it has already run, or it needs
   * another configuration file. Such a command is printed without the user's arguments.
   */
  private static final Pattern AFTER_MENTION =
      Pattern.compile(" (?:has|and its file|with its file)\\b");

  private static final Pattern SETTING = Pattern.compile("`([^`]*+)` in the configuration");
  private static final Pattern PIPELINE = Pattern.compile("\\bpipeline ([\\w-]+)");

  private PlainTextHints() {}

  static Message applyTo(Message message) {
    List<Message.Part> parts = new ArrayList<>(message.parts());
    List<String> settings = new ArrayList<>(message.settings());
    List<String> pipelines = new ArrayList<>(message.pipelines());
    for (int i = 0; i < parts.size(); i++) {
      String text = parts.get(i).text();
      SETTING.matcher(text).results().forEach(it -> settings.add(it.group(1)));
      PIPELINE.matcher(text).results().forEach(it -> pipelines.add(it.group(1)));
      if (i > 0
          && parts.get(i - 1) instanceof Command before
          && AFTER_MENTION.matcher(text).lookingAt()) {
        parts.set(i - 1, Command.mentioned(before.line()));
      }
    }
    return new Message(parts, settings, pipelines);
  }
}
