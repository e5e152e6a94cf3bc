package dev.millrace.progress;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Measures and shortens text in the columns of a terminal. */
public final class TerminalText {
  private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");
  private static final Pattern CONTROL_IN_LINES = Pattern.compile("(?!\\r?\\n|\\t)\\p{Cc}");
  private static final Pattern GRAPHEME = Pattern.compile("\\X");
  private static final int EMOJI_SELECTOR = 0xFE0F;

  private TerminalText() {}

  /** Replaces control characters, with which a collection's name could move the cursor. */
  public static String printable(String text) {
    return CONTROL.matcher(text).replaceAll("?");
  }

  /** As {@link #printable}, for a whole message, which keeps its line breaks and tabs. */
  public static String printableLines(String text) {
    return CONTROL_IN_LINES.matcher(text).replaceAll("?");
  }

  public static int width(String text) {
    return text.codePoints().map(TerminalText::columnsOf).sum();
  }

  /**
   * Java does not know Unicode's East Asian Width. So all blocks from the first wide one count as
   * wide, except for those from Ethiopic to the CJK radicals, and the half-width forms.
   */
  private static int columnsOf(int character) {
    if (Character.getType(character) == Character.NON_SPACING_MARK) {
      // The selector widens the character before it.
      return character == EMOJI_SELECTOR ? 1 : 0;
    }
    boolean isInNarrowBlock =
        character < 0x1100
            || (character >= 0x1200 && character < 0x2E80)
            || (character >= 0xFF61 && character < 0xFFE0);
    return isInNarrowBlock && !Character.isEmojiPresentation(character) ? 1 : 2;
  }

  /** Keeps more of the end, in which the names of one database differ. The result is printable. */
  static String shortened(String name, int width) {
    String text = printable(name);
    if (width(text) <= width) {
      return text;
    }
    if (width < 1) {
      return "";
    }
    List<String> graphemes = GRAPHEME.matcher(text).results().map(MatchResult::group).toList();
    String start = String.join("", first(graphemes, width / 4)) + "…";
    return start + String.join("", first(graphemes.reversed(), width - width(start)).reversed());
  }

  private static List<String> first(List<String> graphemes, int width) {
    int used = 0;
    for (int i = 0; i < graphemes.size(); i++) {
      used += width(graphemes.get(i));
      if (used > width) {
        return graphemes.subList(0, i);
      }
    }
    return graphemes;
  }
}
