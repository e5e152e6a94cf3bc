package dev.millrace.model;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Guesses which known word a misspelt one was meant to be. */
public final class Nearest {
  private Nearest() {}

  public static Optional<String> to(String word, Collection<String> known) {
    return known.stream()
        .min(Comparator.<String>comparingInt(k -> distance(word, k)).thenComparing(k -> k))
        .filter(k -> distance(word, k) <= Math.max(1, Math.min(word.length(), k.length()) / 2));
  }

  /**
   * As {@link #to}, for a word that may be right although it is unknown. Apart from letter case and
   * separators, only one letter may differ, or two in a long word. So {@code deletedAt} does not
   * suggest {@code createdAt}.
   */
  public static Optional<String> byTypo(String word, Collection<String> known) {
    String plain = plain(word);
    int allowed = plain.length() < 3 ? 0 : plain.length() < 8 ? 1 : 2;
    return known.stream()
        .filter(k -> Math.abs(plain(k).length() - plain.length()) <= allowed)
        .filter(k -> distance(plain, plain(k)) <= allowed)
        .min(Comparator.<String>comparingInt(k -> distance(plain, plain(k))).thenComparing(k -> k));
  }

  private static String plain(String word) {
    return word.toLowerCase(Locale.ROOT).replace("_", "").replace("-", "");
  }

  /**
   * The edit distance: letters to insert, delete or replace. Swapping two neighbours counts as one.
   */
  public static int distance(String a, String b) {
    int[][] d = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          d[i][j] = i + j;
          continue;
        }
        int change = a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1;
        d[i][j] = Math.min(Math.min(d[i - 1][j] + 1, d[i][j - 1] + 1), d[i - 1][j - 1] + change);
        boolean swapped =
            i > 1
                && j > 1
                && a.charAt(i - 1) == b.charAt(j - 2)
                && a.charAt(i - 2) == b.charAt(j - 1);
        if (swapped) {
          d[i][j] = Math.min(d[i][j], d[i - 2][j - 2] + 1);
        }
      }
    }
    return d[a.length()][b.length()];
  }
}
