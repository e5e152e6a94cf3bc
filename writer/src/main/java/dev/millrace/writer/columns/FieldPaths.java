package dev.millrace.writer.columns;

import dev.millrace.source.PrivateFields;
import dev.millrace.table.FieldRules;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares and splits field paths in the notation of {@link FieldRules}: dots separate the names,
 * as in {@code address.city}, and a backslash escapes a dot or a backslash inside a name.
 */
public final class FieldPaths {
  private static final Pattern DOT = Pattern.compile("\\.");
  private static final Pattern INDEX = Pattern.compile("\\d+");

  private FieldPaths() {}

  /** Returns the path of the enclosing object; null for a top-level field. */
  static @Nullable String parent(String path) {
    int dot = -1;
    boolean isEscaped = false;
    for (int i = 0; i < path.length(); i++) {
      if (!isEscaped && path.charAt(i) == '.') {
        dot = i;
      }
      isEscaped = !isEscaped && path.charAt(i) == '\\';
    }
    return dot < 0 ? null : path.substring(0, dot);
  }

  /**
   * Returns the paths of all enclosing objects: {@code a.b} and then {@code a} for {@code a.b.c}.
   */
  public static List<String> parents(String path) {
    List<String> parents = new ArrayList<>();
    for (String each = parent(path); each != null; each = parent(each)) {
      parents.add(each);
    }
    return parents;
  }

  /**
   * Whether the field at {@code path} is the field at {@code privatePath}, is inside it, or
   * contains it.
   *
   * <p>Private paths have neither escapes nor array indexes. So this method splits {@code path} at
   * every dot, even an escaped dot, and ignores its numeric parts: {@code cards.0.number} matches
   * {@code cards.number}. In a private path, {@code *} ({@code PrivateFields.EVERY}) matches any
   * name.
   */
  public static boolean overlaps(String path, String privatePath) {
    List<String> names =
        FieldRules.steps(path).stream()
            .flatMap(DOT::splitAsStream)
            .filter(name -> !INDEX.matcher(name).matches())
            .toList();
    List<String> privateNames = DOT.splitAsStream(privatePath).toList();
    return IntStream.range(0, Math.min(names.size(), privateNames.size()))
        .allMatch(i ->
            privateNames.get(i).equals(names.get(i))
                || privateNames.get(i).equals(PrivateFields.EVERY));
  }
}
