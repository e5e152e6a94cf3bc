package dev.millrace.targets.postgres.rows;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.Encoding;

/**
 * The characters that a database can store in text.
 *
 * @param narrow the encoding if it lacks some characters, as {@code LATIN1} does; empty for {@code
 *     UTF8} and for {@code SQL_ASCII}, which stores any bytes
 */
public record ServerEncoding(Optional<Charset> narrow) {
  public static final ServerEncoding UNICODE = new ServerEncoding(Optional.empty());

  /** What every database can store. */
  public static final ServerEncoding ASCII =
      new ServerEncoding(Optional.of(StandardCharsets.US_ASCII));

  private static final int HEX = 16;
  private static final Pattern ESCAPED = Pattern.compile("\\\\u([0-9a-f]{4})");

  /** Java's names for the encodings that the driver does not know. */
  private static final Map<String, String> CHARSETS =
      Map.of("KOI8R", "KOI8-R", "KOI8U", "KOI8-U", "WIN866", "IBM866");

  /**
   * @param name as the server reports it
   */
  public static ServerEncoding of(@Nullable String name) {
    if (name == null || name.equals("UTF8") || name.equals("SQL_ASCII")) {
      return UNICODE;
    }
    String usual =
        name.startsWith("WIN")
            ? "windows-" + name.substring("WIN".length())
            : Encoding.getDatabaseEncoding(name).name();
    return new ServerEncoding(Optional.of(Charset.forName(CHARSETS.getOrDefault(name, usual))));
  }

  public boolean canStore(String text) {
    return narrow.isEmpty() || isAscii(text) || narrow.get().newEncoder().canEncode(text);
  }

  /**
   * Returns the text unchanged if the database can store it. Otherwise replaces every non-ASCII
   * character with its JSON escape.
   *
   * @param text JSON, or plain text such as a name
   */
  public String storable(String text) {
    if (canStore(text)) {
      return text;
    }
    StringBuilder ascii = new StringBuilder(text.length() + 64);
    text.chars()
        .forEach(c -> {
          if (c < 0x80) {
            ascii.append((char) c);
          } else {
            ascii.append("\\u%04x".formatted(c));
          }
        });
    return ascii.toString();
  }

  /** Reverses {@link #storable} for a name. */
  public String original(String stored) {
    return narrow.isEmpty()
        ? stored
        : ESCAPED
            .matcher(stored)
            .replaceAll(escape ->
                Matcher.quoteReplacement(
                    Character.toString(Integer.parseInt(escape.group(1), HEX))));
  }

  private static boolean isAscii(String text) {
    return text.chars().allMatch(c -> c < 0x80);
  }
}
