package dev.millrace.targets.nats.connection;

import dev.millrace.internal.advice.Shell;

/**
 * Where a pipeline's messages are stored.
 *
 * @param prefix the start of each subject, without a dot at its end
 * @param domain the JetStream domain; empty for that of the connected server
 */
public record StreamAddress(String prefix, String name, String domain) {
  /** Returns the address of the stream that Millrace would create for these subjects. */
  public static StreamAddress of(String prefix, String domain) {
    return new StreamAddress(prefix, nameFor(prefix), domain);
  }

  /** Replaces the characters that a subject may have, but the name of a stream may not. */
  public static String nameFor(String prefix) {
    return prefix.replaceAll("[./]", "_");
  }

  /** Returns the subject of a call of the JetStream API, such as {@code STREAM.NAMES}. */
  public String api(String call) {
    return (domain.isEmpty() ? "$JS.API." : "$JS." + domain + ".API.") + call;
  }

  public String allSubjects() {
    return prefix + ".>";
  }

  /** The command that changes the stream's settings, for advice. */
  public String editCommand(String options) {
    return "nats stream edit %s %s%s"
        .formatted(
            Shell.word(name),
            options,
            domain.isEmpty() ? "" : " --js-domain " + Shell.word(domain));
  }
}
