package dev.millrace.targets.nats.message;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Percent-encodes any text as one token of a NATS subject.
 *
 * <p>Printable ASCII stays unchanged, except the space, {@code .}, {@code *}, {@code >} and {@code
 * %}. Each UTF-8 byte of any other character becomes {@code %} and two upper-case hexadecimal
 * digits. A leading {@code $} is encoded too, because Millrace reserves such tokens. The empty text
 * becomes a single {@code %}.
 *
 * <p>A token can be three times as long as its text in UTF-8. By default, NATS allows 4,096 bytes
 * for the protocol line with the subject. So a caller that builds a subject from a long key must
 * check its length.
 */
public final class SubjectToken {
  private static final String EMPTY = "%";

  private SubjectToken() {}

  /**
   * The token for a text; the text itself when nothing needs encoding.
   *
   * @throws IllegalArgumentException for an unpaired surrogate, which UTF-8 cannot encode
   */
  public static String encode(String text) {
    if (text.isEmpty()) {
      return EMPTY;
    }
    if (text.charAt(0) != '$' && needsNoEncoding(text)) {
      return text;
    }
    ByteBuffer utf8;
    try {
      utf8 = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          "The text for a subject contains half of a surrogate pair", e);
    }
    StringBuilder token = new StringBuilder(text.length() + 16);
    while (utf8.hasRemaining()) {
      byte b = utf8.get();
      if (needsNoEncoding((char) (b & 0xff)) && !(b == '$' && token.isEmpty())) {
        token.append((char) b);
      } else {
        token.append('%').append(hexDigit(b >> 4)).append(hexDigit(b));
      }
    }
    return token.toString();
  }

  private static boolean needsNoEncoding(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (!needsNoEncoding(text.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean needsNoEncoding(char c) {
    return c > ' ' && c < 0x7f && c != '.' && c != '*' && c != '>' && c != '%';
  }

  private static char hexDigit(int value) {
    return "0123456789ABCDEF".charAt(value & 0xf);
  }
}
