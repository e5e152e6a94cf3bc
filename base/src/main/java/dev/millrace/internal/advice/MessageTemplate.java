package dev.millrace.internal.advice;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The wording of a message, with a slot for each command or name in it. For example, "Continue it
 * with %s and its file" has one slot, for the command {@code millrace run}.
 *
 * <p>The command line completes each command that a message advises, for example with the user's
 * configuration file. For that it must know the message's commands, settings and pipelines. But
 * errors, the log and the HTTP API carry only strings. So a template works in both directions:
 * {@code text} writes the string, and {@code findIn} recognizes that string and recovers the values
 * of its slots.
 */
public final class MessageTemplate {

  /** What stands for one {@code %s} of the wording. */
  public sealed interface Slot permits Command, Blank {}

  /** A slot that an argument of {@link MessageTemplate#text} fills. */
  public enum Blank implements Slot {
    /** The pipeline that the message is about, and that its advised commands select. */
    PIPELINE("([\\w-]+)"),
    /** The key of a setting. The text has it in backticks. */
    SETTING("`([\\w.]+)`"),
    /** Any other name without spaces. It does not affect how commands are printed. */
    NAME("([^\\s`]+)");

    private final String regex;

    Blank(String regex) {
      this.regex = regex;
    }

    private String text(String value) {
      return this == SETTING ? "`" + value + "`" : value;
    }
  }

  /** A message, and its place in a longer text. The end is exclusive. */
  public record Found(int start, int end, Message message) {}

  /** The words before each slot, and those after the last one. */
  private final List<String> words;

  private final List<Slot> slots;
  private final Pattern pattern;

  /**
   * @param wording the text, with one {@code %s} for each slot. No other message may contain this
   *     text, or {@code findIn} would mistake that message for this one
   */
  public MessageTemplate(String wording, List<Slot> slots) {
    this.words = List.of(wording.split("%s", -1));
    this.slots = List.copyOf(slots);
    if (words.size() != slots.size() + 1 || wording.contains("`")) {
      throw new IllegalArgumentException(
          "expected %d placeholders and no backticks in: %s".formatted(slots.size(), wording));
    }
    StringBuilder regex = new StringBuilder(Pattern.quote(words.getFirst()));
    for (int i = 0; i < slots.size(); i++) {
      regex.append(regexOf(slots.get(i))).append(Pattern.quote(words.get(i + 1)));
    }
    this.pattern = Pattern.compile(regex.toString());
  }

  /** Returns a regex with exactly one capturing group, so that slot i matches group i + 1. */
  private static String regexOf(Slot slot) {
    return switch (slot) {
      case Command command -> "(" + Pattern.quote(command.text()) + ")";
      case Blank blank -> blank.regex;
    };
  }

  public List<Slot> slots() {
    return slots;
  }

  /** Returns the plain text, with one value for each {@link Blank}. */
  public String text(String... values) {
    if (values.length != slots.stream().filter(Blank.class::isInstance).count()) {
      throw new IllegalArgumentException("expected one value for each blank of " + slots);
    }
    StringBuilder text = new StringBuilder(words.getFirst());
    int next = 0;
    for (int i = 0; i < slots.size(); i++) {
      switch (slots.get(i)) {
        case Command command -> text.append(command.text());
        case Blank blank -> text.append(blank.text(values[next++]));
      }
      text.append(words.get(i + 1));
    }
    return text.toString();
  }

  /** Finds each result of {@link #text} in a longer text, also if another process wrote it. */
  public Stream<Found> findIn(String text) {
    return pattern.matcher(text).results().map(it -> new Found(it.start(), it.end(), message(it)));
  }

  private Message message(MatchResult match) {
    List<Message.Part> parts = new ArrayList<>();
    parts.add(new Message.Words(words.getFirst()));
    for (int i = 0; i < slots.size(); i++) {
      switch (slots.get(i)) {
        case Command command -> parts.add(command);
        case Blank blank -> parts.add(new Message.Words(blank.text(match.group(i + 1))));
      }
      parts.add(new Message.Words(words.get(i + 1)));
    }
    return new Message(parts, values(Blank.SETTING, match), values(Blank.PIPELINE, match));
  }

  private List<String> values(Blank kind, MatchResult match) {
    List<String> values = new ArrayList<>();
    for (int i = 0; i < slots.size(); i++) {
      if (slots.get(i).equals(kind)) {
        values.add(match.group(i + 1));
      }
    }
    return values;
  }
}
