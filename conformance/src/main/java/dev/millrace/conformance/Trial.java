package dev.millrace.conformance;

import java.util.function.Function;

/**
 * Something that is tried on a deployment.
 *
 * @param group of those that belong together: a file's name
 * @param body may throw; then it failed
 */
record Trial(String group, String name, Function<Deployment, Verdict> body) {
  /** One that cannot be read fails as such, rather than to be missed by nobody. */
  static Trial unreadable(String group, String name, RuntimeException e) {
    return new Trial(
        group,
        name,
        deployment -> {
          throw e;
        });
  }
}
