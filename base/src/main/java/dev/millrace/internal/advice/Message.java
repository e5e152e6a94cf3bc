package dev.millrace.internal.advice;

import java.util.List;

/**
 * A message for the user, split into plain text and the Millrace commands that it names. The
 * command-line tool can then add arguments to a suggested command, so that it works as printed:
 * {@code millrace snapshot} becomes {@code millrace snapshot -f shop.yaml -p orders}.
 *
 * @param parts the whole text, in order
 * @param settings the settings that the message mentions, each as a key, or as a key with its value
 * @param pipelines the names of the pipelines that the message is about
 */
public record Message(List<Part> parts, List<String> settings, List<String> pipelines) {

  /** A piece of the text. */
  public sealed interface Part permits Words, Command {
    /**
     * Returns the piece as it is stored and transmitted, before arguments such as {@code -f
     * shop.yaml} are added.
     */
    String text();
  }

  /** Text that is printed as it is. */
  public record Words(String text) implements Part {}

  public Message {
    parts = List.copyOf(parts);
    settings = List.copyOf(settings);
    pipelines = List.copyOf(pipelines);
  }

  public static Message joining(List<Message> messages) {
    return new Message(
        messages.stream().flatMap(it -> it.parts().stream()).toList(),
        messages.stream().flatMap(it -> it.settings().stream()).toList(),
        messages.stream().flatMap(it -> it.pipelines().stream()).toList());
  }

  public List<Command> commands() {
    return parts.stream().filter(Command.class::isInstance).map(Command.class::cast).toList();
  }
}
