package dev.millrace.start;

/**
 * The first class of the program. It is compiled for Java 8, so that an older Java prints a sentence
 * instead of an error about class versions.
 */
public final class Start {
  private static final int LEAST = 25;

  private Start() {}

  public static void main(String[] args) throws Exception {
    int version = feature(System.getProperty("java.specification.version"));
    if (version < LEAST) {
      System.err.println(
          "MR-JAVA: Millrace needs Java " + LEAST + " or newer, and this is Java " + version
              + ". Install one (Debian: apt install openjdk-25-jre-headless; others:"
              + " https://adoptium.net), or use the package that has its own");
      System.exit(2);
    }
    Class.forName("dev.millrace.cli.Main")
        .getMethod("main", String[].class)
        .invoke(null, (Object) args);
  }

  /** Java 8 calls itself 1.8. */
  private static int feature(String version) {
    return Integer.parseInt(version.startsWith("1.") ? version.substring(2) : version);
  }
}
