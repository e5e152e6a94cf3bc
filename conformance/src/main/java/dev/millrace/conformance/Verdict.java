package dev.millrace.conformance;

import java.util.List;

/** What came of a trial. */
sealed interface Verdict {
  /**
   * @param unchecked what was expected as well, and this driver does not tell; empty if nothing
   */
  record Passed(String unchecked) implements Verdict {}

  /** It passed, and its fail point never fired: nothing was shown. */
  record Vacuous() implements Verdict {}

  /** This deployment is none that it is made for. */
  record Skipped(String reason) implements Verdict {}

  /**
   * @param reason with what was expected and what came instead, over several lines
   * @param commands that the clients of the trial sent, and what came of them, in order
   */
  record Failed(String reason, List<String> commands) implements Verdict {}
}
