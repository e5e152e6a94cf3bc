package dev.millrace.verify;

import dev.millrace.table.RowKey;

/**
 * Builds a text in little memory: each time it becomes long, a hash replaces what it has so far.
 */
final class CondensedText {
  private static final int LONGEST = 8_192;

  private final StringBuilder text = new StringBuilder();

  CondensedText add(char next) {
    // Half of a surrogate pair has no UTF-8.
    if (text.length() >= LONGEST && !Character.isLowSurrogate(next)) {
      String hash = RowKey.sha256(text.toString());
      text.setLength(0);
      text.append('#').append(hash);
    }
    text.append(next);
    return this;
  }

  CondensedText add(String more) {
    for (int i = 0; i < more.length(); i++) {
      add(more.charAt(i));
    }
    return this;
  }

  /** A condensed text is only its hash, so that it can be a part of another without ambiguity. */
  @Override
  public String toString() {
    return !text.isEmpty() && text.charAt(0) == '#'
        ? "#" + RowKey.sha256(text.toString())
        : text.toString();
  }
}
