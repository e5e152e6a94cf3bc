package dev.millrace.targets.postgres.types;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Escapes the character U+0000, which MongoDB allows in strings but not in field names. {@code
 * jsonb} would reject the whole document.
 *
 * <p>Such a string becomes an object whose field {@code $escaped} holds the string's JSON notation.
 * For example, {@code a}, U+0000, {@code b} becomes <code>{"$escaped": "a\\u0000b"}</code>.
 */
public final class PostgresJson {
  private static final byte[] NUL = "\\u0000".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] OPEN = "{\"$escaped\": \"".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] CLOSE = "\"}".getBytes(StandardCharsets.US_ASCII);

  private PostgresJson() {}

  /** Returns UTF-8 JSON that PostgreSQL accepts; the same array if nothing needs escaping. */
  public static byte[] escapeNul(byte[] json) {
    return containsNulEscape(json, 0, json.length) ? escaped(json) : json;
  }

  /**
   * Whether the range contains the six characters of the JSON escape for U+0000. It also matches if
   * their backslash is itself escaped.
   */
  private static boolean containsNulEscape(byte[] json, int from, int to) {
    int i = from;
    while (i <= to - NUL.length) {
      // Test the last character first. Most characters rule out six start positions at once.
      byte last = json[i + NUL.length - 1];
      if (last == '0') {
        if (Arrays.equals(json, i, i + NUL.length, NUL, 0, NUL.length)) {
          return true;
        }
        i++;
      } else {
        i += last == '\\' ? NUL.length - 1 : last == 'u' ? NUL.length - 2 : NUL.length;
      }
    }
    return false;
  }

  private static byte[] escaped(byte[] json) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(json.length + 64);
    int at = 0;
    while (at < json.length) {
      if (json[at] != '"') {
        out.write(json[at++]);
        continue;
      }
      int end = endOfString(json, at + 1);
      if (hasNul(json, at + 1, end)) {
        out.writeBytes(OPEN);
        for (int i = at + 1; i < end; i++) {
          if (json[i] == '\\' || json[i] == '"') {
            out.write('\\');
          }
          out.write(json[i]);
        }
        out.writeBytes(CLOSE);
      } else {
        out.write(json, at, end + 1 - at);
      }
      at = end + 1;
    }
    return out.toByteArray();
  }

  /** Returns the index of the string's closing quote. */
  private static int endOfString(byte[] json, int from) {
    int at = from;
    while (json[at] != '"') {
      at += json[at] == '\\' ? 2 : 1;
    }
    return at;
  }

  private static boolean hasNul(byte[] json, int from, int end) {
    for (int at = from; at < end; at++) {
      if (json[at] == '\\') {
        if (containsNulEscape(json, at, Math.min(end, at + NUL.length))) {
          return true;
        }
        at++;
      }
    }
    return false;
  }
}
