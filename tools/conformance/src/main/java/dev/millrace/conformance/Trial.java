package dev.millrace.conformance;

import java.util.function.Function;

/**
 * One runnable test.
 *
 * @param group the name of its file or suite
 * @param requirements the test is skipped if they are not met, whatever its body would do
 * @param body fails the test if it throws
 */
record Trial(
    String group, String name, Requirements requirements, Function<Deployment, Verdict> body) {
  Trial(String group, String name, Function<Deployment, Verdict> body) {
    this(group, name, Requirements.NONE, body);
  }

  /** Returns a failing test for an unreadable case, so that it is not skipped silently. */
  static Trial unreadable(
      String group, String name, Requirements requirements, RuntimeException e) {
    return new Trial(
        group,
        name,
        requirements,
        deployment -> {
          throw e;
        });
  }
}
