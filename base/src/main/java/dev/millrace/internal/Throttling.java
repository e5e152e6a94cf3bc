package dev.millrace.internal;

/** Recognizes the errors by which a source or a target asks Millrace to slow down. */
public final class Throttling {
  private Throttling() {}

  /** Each kind of server has its own code, such as {@code MR-SEARCH-BUSY}. */
  public static boolean isCode(String code) {
    return code.endsWith("-BUSY");
  }
}
