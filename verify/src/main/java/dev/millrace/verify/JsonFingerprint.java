package dev.millrace.verify;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.OptionalLong;

/**
 * Hashes JSON in one pass, regardless of spaces, the order of fields, and escapes beyond ASCII.
 * That is all that PostgreSQL changes in most documents, so they need no {@link JsonValue}, which
 * is much slower. Numbers count as they are spelled: different fingerprints prove no difference.
 */
final class JsonFingerprint {
  private static final int MAX_DEPTH = 200;
  private static final int NONE = -1;
  private static final int ESCAPE_BYTES = 6;
  private static final long FNV_PRIME = 0x100000001b3L;

  private final byte[] json;
  private final int end;
  private int at;
  private boolean isInvalid;

  private JsonFingerprint(byte[] json, int end) {
    this.json = json;
    this.end = end;
  }

  /** Empty if brackets or separators are wrong, or the nesting is very deep. */
  static OptionalLong of(byte[] json, int length) {
    JsonFingerprint reader = new JsonFingerprint(json, length);
    long hash = reader.value(0);
    reader.skipSpaces();
    return reader.isInvalid || reader.at != length ? OptionalLong.empty() : OptionalLong.of(hash);
  }

  private long value(int depth) {
    if (depth > MAX_DEPTH) {
      isInvalid = true;
      return 0;
    }
    if (take('{')) {
      return object(depth);
    }
    if (take('[')) {
      return array(depth);
    }
    return take('"') ? string() : literal();
  }

  private long object(int depth) {
    long sum = '{';
    if (!take('}')) {
      do {
        expect('"');
        long name = string();
        expect(':');
        sum += mix(name * FNV_PRIME + value(depth + 1));
      } while (!isInvalid && take(','));
      expect('}');
    }
    return mix(sum);
  }

  private long array(int depth) {
    long hash = '[';
    if (!take(']')) {
      do {
        hash = mix(hash * FNV_PRIME + value(depth + 1));
      } while (!isInvalid && take(','));
      expect(']');
    }
    return mix(hash);
  }

  private long string() {
    long hash = mix('"');
    while (true) {
      hash = addPlainBytes(hash);
      if (at == end) {
        isInvalid = true;
        return 0;
      }
      if (json[at++] == '"') {
        return mix(hash);
      }
      hash = addEscape(hash);
    }
  }

  /** Consumes the bytes before the next quote or backslash. */
  private long addPlainBytes(long hash) {
    int next = at;
    for (; next < end && json[next] != '"' && json[next] != '\\'; next++) {
      hash = add(hash, json[next]);
    }
    at = next;
    return hash;
  }

  /** Consumes what follows a backslash. */
  private long addEscape(long hash) {
    int character = escapedBeyondAscii();
    if (character == NONE) {
      return at == end ? hash : add(add(hash, (byte) '\\'), json[at++]);
    }
    for (byte each : Character.toString(character).getBytes(StandardCharsets.UTF_8)) {
      hash = add(hash, each);
    }
    return hash;
  }

  private static long add(long hash, byte next) {
    return (hash ^ next) * FNV_PRIME;
  }

  /** After a backslash: consumes and returns a character that PostgreSQL shows unescaped. */
  private int escapedBeyondAscii() {
    int first = unitAt(at - 1);
    if (first >= 0x80 && !Character.isSurrogate((char) first)) {
      at += ESCAPE_BYTES - 1;
      return first;
    }
    int second = first == NONE ? NONE : unitAt(at - 1 + ESCAPE_BYTES);
    if (second != NONE && Character.isSurrogatePair((char) first, (char) second)) {
      at += 2 * ESCAPE_BYTES - 1;
      return Character.toCodePoint((char) first, (char) second);
    }
    return NONE;
  }

  private int unitAt(int from) {
    if (from + ESCAPE_BYTES > end || json[from] != '\\' || json[from + 1] != 'u') {
      return NONE;
    }
    int unit = 0;
    for (int i = from + 2; i < from + ESCAPE_BYTES; i++) {
      if (!HexFormat.isHexDigit(json[i])) {
        return NONE;
      }
      unit = unit << 4 | HexFormat.fromHexDigit(json[i]);
    }
    return unit;
  }

  private long literal() {
    long hash = mix('0');
    for (; at < end && !endsLiteral(json[at]); at++) {
      hash = add(hash, json[at]);
    }
    return mix(hash);
  }

  private static boolean endsLiteral(byte next) {
    return next == ',' || next == '}' || next == ']' || next == ' ';
  }

  private void expect(char wanted) {
    isInvalid |= !take(wanted);
  }

  private boolean take(char wanted) {
    skipSpaces();
    boolean isThere = at < end && json[at] == wanted;
    at += isThere ? 1 : 0;
    return isThere;
  }

  private void skipSpaces() {
    while (at < end && json[at] == ' ') {
      at++;
    }
  }

  /** The finalizer of SplitMix64: each bit of the value affects all bits of the result. */
  private static long mix(long value) {
    long mixed = (value ^ value >>> 30) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
    return mixed ^ mixed >>> 31;
  }
}
