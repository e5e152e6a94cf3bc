package dev.millrace.internal.log;

import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A text that knows which of its parts are names and figures. Phrases that differ only in these are
 * <em>alike</em>, and can share one text above a table.
 */
public record Phrase(List<Part> parts) {
  public static final Phrase EMPTY = new Phrase(List.of());

  private static final Pattern SLOT = Pattern.compile("\\{([a-z]*)}");

  /**
   * @param general what alike phrases have in common here: the heading of a name or figure, such as
   *     {@code FIELD}, or the words, in the plural
   */
  public record Part(String text, String general, boolean isValue) {}

  /**
   * Fills each slot with the next argument. A slot such as {@code {table}} takes a name or figure.
   * The slot <code>{}</code> takes another phrase, or words, such as a server's error or a script
   * to paste.
   */
  public static Phrase of(String template, @Nullable Object... arguments) {
    List<Part> parts = new ArrayList<>();
    Matcher slot = SLOT.matcher(template);
    int end = 0;
    for (int i = 0; i < arguments.length && slot.find(); i++) {
      parts.add(words(template.substring(end, slot.start())));
      String heading = slot.group(1).toUpperCase(Locale.ROOT);
      if (arguments[i] instanceof Phrase inner) {
        parts.addAll(inner.parts);
      } else {
        String text = String.valueOf(arguments[i]);
        parts.add(heading.isEmpty() ? words(text) : new Part(text, heading, true));
      }
      end = slot.end();
    }
    parts.add(words(template.substring(end)));
    parts.removeIf(words("")::equals);
    return new Phrase(List.copyOf(parts));
  }

  /** Returns "1 value" or "1,200 values", which are alike. */
  public static Phrase counted(long count, String noun) {
    String plural = " " + noun + "s";
    return new Phrase(
        List.of(
            new Part(String.format(Locale.ROOT, "%,d", count), "COUNT", true),
            new Part(count == 1 ? " " + noun : plural, plural, false)));
  }

  private static Part words(String text) {
    return new Part(text, text, false);
  }

  /** Marks a known name wherever words from elsewhere, such as a server's error, repeat it. */
  public Phrase naming(String slot, String name) {
    if (name.isEmpty() || parts.stream().noneMatch(it -> it.text.contains(name))) {
      return this;
    }
    Pattern wholeName = Pattern.compile("(?<!\\w)" + Pattern.quote(name) + "(?!\\w)");
    List<Part> marked = new ArrayList<>();
    for (Part part : parts) {
      if (!part.equals(words(part.text))) {
        marked.add(part);
        continue;
      }
      for (String piece : wholeName.splitWithDelimiters(part.text, -1)) {
        marked.addAll(of(piece.equals(name) ? "{" + slot + "}" : "{}", piece).parts);
      }
    }
    return new Phrase(List.copyOf(marked));
  }

  /** Marks the collection, and its last part, which is usually the name of its table. */
  public static Phrase about(Namespace collection, String text) {
    return of("{}", text)
        .naming("collection", collection.toString())
        .naming("name", collection.collection());
  }

  List<String> values() {
    return parts.stream().filter(Part::isValue).map(Part::text).toList();
  }

  public boolean isEmpty() {
    return parts.isEmpty();
  }

  public boolean includes(Phrase inner) {
    return Collections.indexOfSubList(parts, inner.parts) >= 0;
  }

  /** Equal for phrases that are alike. */
  public List<String> wording() {
    return parts.stream().map(Part::general).toList();
  }

  @Override
  public String toString() {
    return parts.stream().map(Part::text).collect(Collectors.joining());
  }
}
