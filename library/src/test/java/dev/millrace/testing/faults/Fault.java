package dev.millrace.testing.faults;

/** What goes wrong with one request to a target. */
public sealed interface Fault {
  /**
   * The request is not executed, and gets an error that passes.
   *
   * @param error one of {@link FaultContractTest#passingErrors}
   */
  record Refused(String error) implements Fault {}

  /** The request is executed, and the connection ends before its answer. */
  record AnswerLost() implements Fault {}

  /** The request is executed, but a gateway or the server reports this error. */
  record AnswerReplaced(String error) implements Fault {}

  /** The request is neither executed nor answered, and its connection stays open. */
  record Hangs() implements Fault {}
}
