package dev.millrace.cli.common;

/** Asks the person at a terminal before data is deleted. A script is not asked. */
public final class Confirmation {
  private Confirmation() {}

  @SuppressWarnings("SystemConsoleNull") // Null without a terminal in Java 21.
  public static boolean isRefused() {
    java.io.Console terminal = System.console();
    return terminal != null
        && isTerminal(terminal)
        && !"yes".equalsIgnoreCase(terminal.readLine("Type yes to continue: "));
  }

  /** Java 22 added this method, together with consoles for redirected streams. */
  private static boolean isTerminal(java.io.Console console) {
    try {
      return Boolean.TRUE.equals(java.io.Console.class.getMethod("isTerminal").invoke(console));
    } catch (ReflectiveOperationException e) {
      return true;
    }
  }
}
