package dev.millrace.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text of a file as editors and shells save it: UTF-8 or UTF-16, with or without a byte-order
 * mark.
 */
public final class SavedText {
  /** The limit for a configuration file. */
  public static final int MAX_CONFIG_MIB = 3;

  private static final char MARK = '\uFEFF';

  /** The limit of reported lines with look-alike characters. */
  private static final int MAX_LINES = 5;

  /** Matches quoted strings and comments, in which look-alike characters do no harm. */
  private static final Pattern QUOTED_OR_COMMENT =
      Pattern.compile("(?<![^\\s\\[{,:])(?:\"(?:\\\\.|[^\"\\\\]++)*+\"|'[^']*+')|(?<!\\S)#.*");

  private static final Pattern INDENTED_BY_TAB = Pattern.compile("^ *\t");
  private static final Pattern STRANGE_SPACE =
      Pattern.compile("[\u00A0\u1680\u2000-\u200B\u202F\u205F\u3000\uFEFF]");
  private static final Pattern TYPOGRAPHIC =
      Pattern.compile("[\u2018-\u201F\u00AB\u00BB\u2039\u203A]");
  private static final Pattern IN_TYPOGRAPHIC =
      Pattern.compile(
          "[\u2018-\u201F\u00AB\u00BB\u2039\u203A].*[\u2018-\u201F\u00AB\u00BB\u2039\u203A]",
          Pattern.DOTALL);

  private SavedText() {}

  /** The file is larger than its limit. */
  public static final class TooLargeException extends IOException {
    private static final long serialVersionUID = 1L;

    TooLargeException(int maxMib) {
      super("the file is larger than " + maxMib + " MiB");
    }
  }

  /**
   * Reads a file up to a size limit, because it may be an endless pipe.
   *
   * @throws TooLargeException as soon as it exceeds the limit
   */
  public static byte[] bytesOf(Path file, int maxMib) throws IOException {
    int maxBytes = maxMib << 20;
    if (Files.size(file) <= maxBytes) {
      try (InputStream in = Files.newInputStream(file)) {
        byte[] bytes = in.readNBytes(maxBytes + 1);
        if (bytes.length <= maxBytes) {
          return bytes;
        }
      }
    }
    throw new TooLargeException(maxMib);
  }

  /**
   * Decodes the bytes of a file.
   *
   * @throws CharacterCodingException if they are neither UTF-8 nor UTF-16; {@link
   *     #firstUnreadableLine} finds the place
   */
  public static String of(byte[] bytes) throws CharacterCodingException {
    String text = charset(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    int from = 0;
    while (from < text.length() && text.charAt(from) == MARK) {
      from++;
    }
    return text.substring(from);
  }

  /**
   * Detects the encoding as YAML specifies: from the byte-order mark, or else from the position of
   * a zero byte in the first character.
   */
  private static Charset charset(byte[] bytes) {
    if (bytes.length < 2) {
      return StandardCharsets.UTF_8;
    }
    int first = bytes[0] & 0xFF;
    int second = bytes[1] & 0xFF;
    if ((first == 0xFF && second == 0xFE) || (first != 0 && second == 0)) {
      return StandardCharsets.UTF_16LE;
    }
    return (first == 0xFE && second == 0xFF) || (first == 0 && second != 0)
        ? StandardCharsets.UTF_16BE
        : StandardCharsets.UTF_8;
  }

  /** Returns the number of the first line that is not valid UTF-8, counted from 1. */
  static int firstUnreadableLine(byte[] bytes) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length + 1);
    CoderResult result = decoder.decode(in, out, true);
    int end = result.isError() ? in.position() : bytes.length;
    int line = 1;
    for (int i = 0; i < end; i++) {
      if (bytes[i] == '\n') {
        line++;
      }
    }
    return line;
  }

  /**
   * Whether the value is enclosed in typographic quotes, which YAML treats as part of the value.
   */
  static boolean isInTypographicQuotes(String value) {
    return IN_TYPOGRAPHIC.matcher(value).matches();
  }

  /** One character that looks like another. */
  record LookAlike(int line, String found, String expected) {}

  /**
   * Finds characters that only look like YAML syntax, as pasted from word processors and web pages.
   * Most are harmless, so report them only if the file has errors.
   */
  static List<LookAlike> lookAlikes(String text) {
    List<LookAlike> found = new ArrayList<>();
    int number = 0;
    for (String line : text.split("\\R", -1)) {
      number++;
      String bare = QUOTED_OR_COMMENT.matcher(line).replaceAll("");
      if (INDENTED_BY_TAB.matcher(bare).find()) {
        found.add(
            new LookAlike(
                number, "a tab in the indentation", "spaces (YAML does not allow tabs there)"));
      }
      int at = number;
      first(STRANGE_SPACE, bare)
          .ifPresent(it ->
              found.add(
                  new LookAlike(
                      at,
                      (it == '\u00A0' || it == '\u202F' ? "a no-break space" : "a special space")
                          + " (U+%04X)".formatted((int) it),
                      "an ordinary space")));
      first(TYPOGRAPHIC, bare)
          .ifPresent(it ->
              found.add(
                  new LookAlike(
                      at,
                      "the typographic quotation mark %c (U+%04X)".formatted(it, (int) it),
                      "\" or '")));
      if (found.size() >= MAX_LINES) {
        break;
      }
    }
    return found;
  }

  private static Optional<Character> first(Pattern pattern, String line) {
    Matcher matcher = pattern.matcher(line);
    return matcher.find() ? Optional.of(matcher.group().charAt(0)) : Optional.empty();
  }
}
