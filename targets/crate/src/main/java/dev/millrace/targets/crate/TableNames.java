package dev.millrace.targets.crate;

import dev.millrace.table.RowKey;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Converts names to table names that CrateDB accepts. */
final class TableNames {
  /** CrateDB allows 255 bytes, including the schema. The rest is for that and for suffixes. */
  private static final int BYTES = 180;

  private static final int HASH_DIGITS = 16;
  private static final String REFUSED = "\"\\/*?<>|,#.";

  private TableNames() {}

  /** Replaces forbidden characters with underscores. A long name is cut and ends with a hash. */
  static String fitting(String name) {
    StringBuilder fitting = new StringBuilder(name.length());
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      boolean refused = REFUSED.indexOf(c) >= 0 || c <= ' ' || c == 0x7f;
      boolean refusedFirst = i == 0 && (c == '-' || c == '+');
      fitting.append(refused || refusedFirst ? '_' : c);
    }
    return shortened(fitting.toString(), name);
  }

  private static String shortened(String fitting, String name) {
    if (bytes(fitting) <= BYTES) {
      return fitting;
    }
    String hash = RowKey.sha256(name).substring(0, HASH_DIGITS);
    int end = fitting.length();
    while (bytes(fitting.substring(0, end)) > BYTES - HASH_DIGITS - 1) {
      end = fitting.offsetByCodePoints(end, -1);
    }
    return fitting.substring(0, end) + "_" + hash;
  }

  private static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /** Whether the name has the prefix of Millrace's own tables. */
  static boolean isReserved(String name) {
    return name.toLowerCase(Locale.ROOT).startsWith("millrace_");
  }
}
