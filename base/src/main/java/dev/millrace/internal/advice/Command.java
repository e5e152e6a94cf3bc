package dev.millrace.internal.advice;

/**
 * A command of Millrace in a message.
 *
 * @param line what follows the program's name, quoted for a shell
 * @param takesUserArguments whether it is printed with the file or addresses that the user gave
 */
public record Command(String line, boolean takesUserArguments)
    implements Message.Part, MessageTemplate.Slot {

  /** The name of the program in stored and transmitted text. */
  public static final String PROGRAM = "millrace";

  /** A command that the user should run with the present configuration. */
  public static Command advised(String line) {
    return new Command(line, true);
  }

  /** A command that has already run, or that needs another configuration than the present one. */
  public static Command mentioned(String line) {
    return new Command(line, false);
  }

  /** Returns the first word of the line. */
  public String name() {
    return line.split(" ", 2)[0];
  }

  @Override
  public String text() {
    return "`%s %s`".formatted(PROGRAM, line);
  }
}
