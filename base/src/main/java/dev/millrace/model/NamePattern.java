package dev.millrace.model;

import java.util.Collection;
import java.util.Objects;
import java.util.regex.Pattern;

/** Matches collection names against patterns in which {@code *} stands for any text. */
public final class NamePattern {
  private NamePattern() {}

  /** Whether the name contains the wildcard {@code *}. */
  public static boolean isPattern(String name) {
    return name.indexOf('*') >= 0;
  }

  /** Whether the name matches the pattern. A pattern without a wildcard must equal the name. */
  public static boolean matches(String pattern, String name) {
    return isPattern(pattern)
        ? Pattern.compile(regex(pattern), Pattern.DOTALL).matcher(name).find()
        : Objects.equals(pattern, name);
  }

  /** Whether one of the patterns {@link #matches} the name. */
  public static boolean matchesAny(Collection<String> patterns, String name) {
    for (String pattern : patterns) {
      if (matches(pattern, name)) {
        return true;
      }
    }
    return false;
  }

  /** Whether any name can match both patterns. */
  public static boolean meet(String one, String other) {
    boolean[][] rest = new boolean[one.length() + 1][other.length() + 1];
    for (int i = one.length(); i >= 0; i--) {
      for (int j = other.length(); j >= 0; j--) {
        boolean hasOne = i < one.length();
        boolean hasOther = j < other.length();
        if (hasOne && one.charAt(i) == '*') {
          rest[i][j] = rest[i + 1][j] || (hasOther && rest[i][j + 1]);
        } else if (hasOther && other.charAt(j) == '*') {
          rest[i][j] = rest[i][j + 1] || (hasOne && rest[i + 1][j]);
        } else {
          rest[i][j] =
              hasOne == hasOther
                  && (!hasOne || (one.charAt(i) == other.charAt(j) && rest[i + 1][j + 1]));
        }
      }
    }
    return rest[0][0];
  }

  /**
   * Converts the pattern to a regular expression that means the same in MongoDB's PCRE and Java.
   */
  public static String regex(String pattern) {
    StringBuilder regex = new StringBuilder("^");
    for (int i = 0; i < pattern.length(); i++) {
      char c = pattern.charAt(i);
      if (c == '*') {
        regex.append(".*");
      } else if (Character.isLetterOrDigit(c) || c == '_' || c > 127) {
        regex.append(c);
      } else {
        regex.append('\\').append(c);
      }
    }
    return regex.append("\\z").toString();
  }
}
