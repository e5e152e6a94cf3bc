package dev.millrace.targets.crate.values;

import dev.millrace.json.JsonBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Replaces escaped surrogate pairs, such as emoji, with UTF-8. If a field name contains such an
 * escape, CrateDB cannot parse the request, and all its rows fail.
 */
public final class SurrogatePairs {
  private static final int PAIR = 12;

  private SurrogatePairs() {}

  /** Returns the JSON with surrogate pairs in UTF-8; the same array if it has none. */
  public static byte[] inUtf8(byte[] json) {
    int at = find(json, 0);
    if (at < 0) {
      return json;
    }
    JsonBuffer out = new JsonBuffer(json.length);
    int from = 0;
    while (at >= 0) {
      out.raw(json, from, at - from);
      char[] pair = {(char) unit(json, at), (char) unit(json, at + PAIR / 2)};
      out.raw(new String(pair).getBytes(StandardCharsets.UTF_8));
      from = at + PAIR;
      at = find(json, from);
    }
    return out.raw(json, from, json.length - from).toByteArray();
  }

  /** Returns the index of the next escaped pair, or -1. */
  private static int find(byte[] json, int from) {
    int at = from;
    while (at <= json.length - PAIR) {
      if (Character.isHighSurrogate((char) unit(json, at))
          && Character.isLowSurrogate((char) unit(json, at + PAIR / 2))) {
        return at;
      }
      // Skip the escaped character, which may be another backslash.
      at += json[at] == '\\' ? 2 : 1;
    }
    return -1;
  }

  /** Returns the UTF-16 unit of the escape at this index, or 0 if there is none. */
  private static int unit(byte[] json, int at) {
    if (json[at] != '\\' || json[at + 1] != 'u') {
      return 0;
    }
    int unit = 0;
    for (int i = at + 2; i < at + PAIR / 2; i++) {
      unit = unit << 4 | Character.digit(json[i], 16);
    }
    return unit;
  }
}
