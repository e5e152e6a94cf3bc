package dev.millrace.codes;

/**
 * An error or warning code, with its explanation for users.
 *
 * @param name the code with its prefix, such as {@code MR-FENCED}; it never changes after a release
 * @param reaction what Millrace does automatically
 * @param meaning what happened, in whole sentences
 * @param action what the user should do, in whole sentences
 */
public record Code(String name, Reaction reaction, String meaning, String action) {
  public static final String PREFIX = "MR-";

  /** The action of a code that requires nothing from the user. */
  static final String NO_ACTION = "Nothing.";

  public Code {
    if (!name.startsWith(PREFIX) || meaning.isBlank() || action.isBlank()) {
      throw new IllegalArgumentException("incomplete code " + name);
    }
  }
}
