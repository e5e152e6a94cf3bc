package dev.millrace.targets.crate.values;

import dev.millrace.targets.crate.client.Reply;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads field names from JSON, and quotes names for SQL. */
public final class Names {
  private static final Set<String> WRAPPERS =
      Set.of(
          "$binary",
          "$code",
          "$date",
          "$dbPointer",
          "$maxKey",
          "$minKey",
          "$numberDecimal",
          "$numberDouble",
          "$numberInt",
          "$numberLong",
          "$oid",
          "$regularExpression",
          "$scope",
          "$symbol",
          "$timestamp",
          "$undefined");

  private Names() {}

  /**
   * Whether the name is a type marker of Extended JSON, such as {@code $date}. A leading dollar
   * sign does not prove that, because ordinary field names can have one too.
   */
  public static boolean isWrapper(String name) {
    return WRAPPERS.contains(name);
  }

  /** Decodes the JSON string in this range, which includes its quotes. */
  static String of(byte[] json, int start, int end) {
    boolean ascii = true;
    for (int i = start + 1; i < end - 1; i++) {
      if (json[i] == '\\') {
        return Reply.JSON.readValue(json, start, end - start, String.class);
      }
      ascii &= json[i] >= 0;
    }
    return new String(
        json,
        start + 1,
        end - start - 2,
        ascii ? StandardCharsets.ISO_8859_1 : StandardCharsets.UTF_8);
  }

  /** Quotes a SQL identifier. */
  public static String quoted(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /** Returns a path of nested columns as SQL, such as {@code ['a']['b']}. */
  public static String subscripts(List<String> path) {
    return path.stream()
        .map(name -> "['" + name.replace("'", "''") + "']")
        .collect(Collectors.joining());
  }

  public static List<String> append(List<String> path, String name) {
    return Stream.concat(path.stream(), Stream.of(name)).toList();
  }
}
