package dev.millrace.targets.crate.tables;

import dev.millrace.table.RowKey;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Converts names to table names that CrateDB accepts. */
public final class TableNames {
  /**
   * CrateDB allows 255 bytes for schema and table name together. This leaves room for the schema
   * and for suffixes.
   */
  private static final int MAX_BYTES = 180;

  private static final int HASH_DIGITS = 16;
  private static final String FORBIDDEN = "\"\\/*?<>|,#.";

  private TableNames() {}

  /** Replaces forbidden characters with underscores. A long name is cut and ends with a hash. */
  public static String sanitized(String name) {
    StringBuilder sanitized = new StringBuilder(name.length());
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      boolean refused = FORBIDDEN.indexOf(c) >= 0 || c <= ' ' || c == 0x7f;
      boolean refusedFirst = i == 0 && (c == '-' || c == '+');
      sanitized.append(refused || refusedFirst ? '_' : c);
    }
    return shortened(sanitized.toString(), name);
  }

  private static String shortened(String sanitized, String name) {
    if (bytes(sanitized) <= MAX_BYTES) {
      return sanitized;
    }
    String hash = RowKey.sha256(name).substring(0, HASH_DIGITS);
    int end = sanitized.length();
    while (bytes(sanitized.substring(0, end)) > MAX_BYTES - HASH_DIGITS - 1) {
      end = sanitized.offsetByCodePoints(end, -1);
    }
    return sanitized.substring(0, end) + "_" + hash;
  }

  private static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /** Whether the name has the prefix of Millrace's own tables. */
  public static boolean isReserved(String name) {
    return name.toLowerCase(Locale.ROOT).startsWith("millrace_");
  }
}
