package dev.millrace.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/** The text of a file as editors and shells save it: UTF-8, or UTF-16 with a byte-order mark. */
public final class SavedText {
  /** The limit for a configuration file. */
  public static final int MAX_CONFIG_MIB = 3;

  /** What messages call a file that {@link #of} refuses. */
  public static final String UNREADABLE = "neither UTF-8 nor UTF-16 with a byte-order mark";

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
   * Decodes the bytes of a file, and leaves out the byte-order mark.
   *
   * @throws CharacterCodingException if they are {@link #UNREADABLE}
   */
  public static String of(byte[] bytes) throws IOException {
    try (Reader reader = new YamlUnicodeReader(new ByteArrayInputStream(bytes))) {
      String text = reader.readAllAsString();
      // UTF-16 without a mark can pass as UTF-8, and would silently become another password or key.
      if (text.startsWith("\0") || text.startsWith("\0", 1)) {
        throw new CharacterCodingException();
      }
      // Some tools add a second mark, which must not become part of a secret.
      return text.replaceFirst("^\uFEFF+", "");
    }
  }

  /** Returns the number of the first line that is not text in UTF-8, counted from 1. */
  static long firstUnreadableLine(byte[] bytes) {
    Stream<String> lines = new String(bytes, StandardCharsets.UTF_8).lines();
    return lines.takeWhile(it -> !it.contains("\uFFFD") && !it.contains("\0")).count() + 1;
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
