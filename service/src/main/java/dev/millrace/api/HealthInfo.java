package dev.millrace.api;

/**
 * A pipeline's verdict.
 *
 * @param verdict one of the three constants
 * @param reason the main reason; empty if all is well
 * @param advice what to do; may be empty
 */
public record HealthInfo(String verdict, String reason, String advice) {
  public static final String WELL = "well";
  public static final String BEHIND = "behind";
  public static final String NEEDS_YOU = "needs_you";

  /** The verdict as people read it. */
  public String label() {
    return verdict.replace('_', ' ');
  }
}
