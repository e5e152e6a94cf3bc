package dev.millrace.writer.storage;

import dev.millrace.table.RowKey;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * A row of Millrace's own table {@code millrace_collections}, which records the target table of
 * each collection. A drop or rename is noted here before it begins, so that Millrace can finish it
 * after a crash.
 *
 * @param table the name of the collection's table
 * @param renameVersion the position in the change stream, as sortable text, of the rename event
 *     that gave the collection its name; empty if the collection was not renamed
 * @param pending the operation that may be unfinished: {@code "claim"} if the table name is only
 *     reserved, {@code "drop"} if the table is being dropped, or {@code "from x"} if table {@code
 *     x} is being renamed to {@code table}. Empty if there is none
 * @param owner the pipeline that last wrote the entry. Empty if the name is only reserved, or if an
 *     older release of Millrace wrote the entry
 */
public record TableEntry(String table, String renameVersion, String pending, String owner) {
  private static final String CLAIM = "claim";
  private static final String DROP = "drop";
  private static final String FROM = "from ";
  private static final int HASH_DIGITS = 16;

  public static TableEntry of(String table, String renameVersion) {
    return new TableEntry(table, renameVersion, "", "");
  }

  /** Returns an entry that reserves a table name, so that no other collection takes it. */
  public static TableEntry claim(String table) {
    return new TableEntry(table, "", CLAIM, "");
  }

  /** Returns an entry for the unfinished rename of table {@code from} to {@code table}. */
  public static TableEntry moving(String table, String renameVersion, String from) {
    return new TableEntry(table, renameVersion, FROM + from, "");
  }

  /** Returns this entry with a note that its table is being dropped. */
  public TableEntry dropping() {
    return new TableEntry(table, renameVersion, DROP, owner);
  }

  /** Returns this entry with its rename marked as finished. */
  public TableEntry moved() {
    return new TableEntry(table, renameVersion, "", owner);
  }

  public TableEntry ownedBy(String pipeline) {
    return new TableEntry(table, renameVersion, pending, pipeline);
  }

  /** Whether the table has this name, or had it before a rename that is still unfinished. */
  public boolean occupies(String name) {
    return table.equals(name) || pending.equals(FROM + name);
  }

  public boolean isClaim() {
    return pending.equals(CLAIM);
  }

  public boolean isPending() {
    return !pending.isEmpty();
  }

  public boolean isDropping() {
    return pending.equals(DROP);
  }

  /** Returns the table's old name during an unfinished rename, and otherwise an empty string. */
  public String movingFrom() {
    return pending.startsWith(FROM) ? pending.substring(FROM.length()) : "";
  }

  /** Whether the name has the prefix of Millrace's own tables. */
  public static boolean isReserved(String table) {
    return table.toLowerCase(Locale.ROOT).startsWith("millrace_");
  }

  /**
   * Shortens a table name that has more than {@code maxBytes} bytes of UTF-8. A shortened name ends
   * with a hash of {@code original}, so that long names with the same beginning stay distinct.
   *
   * @param original the name as it was before unsupported characters were replaced
   */
  public static String shortened(String name, String original, int maxBytes) {
    if (bytes(name) <= maxBytes) {
      return name;
    }
    int end = name.length();
    while (bytes(name.substring(0, end)) > maxBytes - HASH_DIGITS - 1) {
      end = name.offsetByCodePoints(end, -1);
    }
    return name.substring(0, end) + "_" + RowKey.sha256(original).substring(0, HASH_DIGITS);
  }

  private static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }
}
