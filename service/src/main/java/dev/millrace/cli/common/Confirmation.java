package dev.millrace.cli.common;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Asks the user to confirm before data is deleted. Without a terminal, it does not ask. An answer
 * can take hours, so the caller must then check that what it has shown is still true.
 */
public final class Confirmation {
  public static final Confirmation TERMINAL = new Confirmation(Confirmation::askInTerminal);

  private final Supplier<Optional<Boolean>> question;

  /**
   * @param question waits for the answer, and returns whether it is "yes"; empty without a terminal
   */
  public Confirmation(Supplier<Optional<Boolean>> question) {
    this.question = question;
  }

  /**
   * Prompts the user, and returns whether the answer is anything but "yes". Without a terminal, the
   * command continues. So use it only if no data is lost, or if the deletion is the command's
   * purpose.
   */
  public boolean isRefused() {
    return !question.get().orElse(true);
  }

  /** Prompts the user, and returns whether the answer is "yes". Without a terminal, it is not. */
  public boolean isGiven() {
    return question.get().orElse(false);
  }

  @SuppressWarnings("SystemConsoleNull") // Since Java 25, it is null again without a terminal.
  private static Optional<Boolean> askInTerminal() {
    // A user's options can select JLine as the console, which removes the JVM's handler of SIGINT.
    System.setProperty("jdk.console", "java.base");
    java.io.Console terminal = System.console();
    return terminal != null && terminal.isTerminal()
        ? Optional.of("yes".equalsIgnoreCase(terminal.readLine("Type yes to continue: ")))
        : Optional.empty();
  }
}
