package dev.millrace.targets.nats.connection;

/** Compares NATS subjects, in which {@code *} matches one token and {@code >} all further ones. */
public final class SubjectPatterns {
  private SubjectPatterns() {}

  /** Whether {@code pattern} matches every subject that {@code other} matches. */
  public static boolean covers(String pattern, String other) {
    String[] wanted = pattern.split("\\.", -1);
    String[] tokens = other.split("\\.", -1);
    for (int i = 0; i < Math.min(wanted.length, tokens.length); i++) {
      if (wanted[i].equals(">")) {
        return true;
      }
      if (tokens[i].equals(">") || !(wanted[i].equals("*") || wanted[i].equals(tokens[i]))) {
        return false;
      }
    }
    return wanted.length == tokens.length;
  }

  /** Whether any subject matches both patterns. */
  public static boolean overlap(String one, String other) {
    String[] left = one.split("\\.", -1);
    String[] right = other.split("\\.", -1);
    for (int i = 0; i < Math.min(left.length, right.length); i++) {
      if (left[i].equals(">") || right[i].equals(">")) {
        return true;
      }
      if (!left[i].equals("*") && !right[i].equals("*") && !left[i].equals(right[i])) {
        return false;
      }
    }
    return left.length == right.length;
  }
}
