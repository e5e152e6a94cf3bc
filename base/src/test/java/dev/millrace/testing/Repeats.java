package dev.millrace.testing;

/**
 * How often a test repeats one case: a few times in the build, often in {@code bench/soak tests}.
 */
public final class Repeats {
  private static final boolean SOAK = Boolean.getBoolean("soak");

  private Repeats() {}

  /** Gives another JVM the same numbers. */
  public static String jvmOption() {
    return "-Dsoak=" + SOAK;
  }

  /** The number of rounds, seeds or documents for this run. */
  public static int of(int inBuild, int inSoak) {
    return SOAK ? inSoak : inBuild;
  }

  /** As {@link #of(int, int)}, with a smaller number for builds that skip {@link Repetition}s. */
  public static int of(int withoutRepetitions, int inFull, int inSoak) {
    return skipsRepetitions() ? withoutRepetitions : of(inFull, inSoak);
  }

  static boolean skipsRepetitions() {
    return !SOAK && "skip".equals(System.getProperty("repetitions"));
  }
}
