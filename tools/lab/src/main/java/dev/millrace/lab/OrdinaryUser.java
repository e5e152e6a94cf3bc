package dev.millrace.lab;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Starts the servers that refuse to run as root. They get another user id but keep root's access to
 * files, because their programs and folders lie where only root may look.
 */
public final class OrdinaryUser {
  private static final Duration PROBE_DEADLINE = Duration.ofMinutes(1);

  /** The new IPC namespace frees the System V shared memory of a killed server. */
  private static final List<String> IN_NAMESPACE = List.of("unshare", "-U", "-i");

  /**
   * For containers, which forbid user namespaces by default. Without the secure bit, {@code
   * access(2)} would ignore the capability, and PostgreSQL would not find its own programs.
   */
  private static final List<String> WITH_CAPABILITY =
      List.of(
          "setpriv",
          "--reuid=65534",
          "--regid=65534",
          "--clear-groups",
          "--securebits=+no_setuid_fixup",
          "--inh-caps=+dac_override",
          "--ambient-caps=+dac_override");

  private OrdinaryUser() {}

  /**
   * The words to put before the server's command.
   *
   * @throws ServerUnavailable if this is root, and root cannot become another user
   */
  public static List<String> prefix(String server, String... unshareOptions) throws IOException {
    boolean isRoot = Processes.run(List.of("id", "-u"), PROBE_DEADLINE).output().equals("0");
    List<String> inNamespace =
        Stream.concat(IN_NAMESPACE.stream(), Stream.of(unshareOptions)).toList();
    return isRoot ? firstThatWorks(server, List.of(inNamespace, WITH_CAPABILITY)) : List.of();
  }

  static List<String> firstThatWorks(String server, List<List<String>> prefixes) {
    List<String> reasons = new ArrayList<>();
    for (List<String> prefix : prefixes) {
      try {
        Processes.run(Stream.concat(prefix.stream(), Stream.of("true")).toList(), PROBE_DEADLINE)
            .requireSuccess(prefix.getFirst());
        return prefix;
      } catch (IOException e) {
        reasons.add(e.getMessage());
      }
    }
    throw new ServerUnavailable(
        ServerUnavailable.NOT_STARTED,
        "%s refuses to run as root, and Millrace cannot start it as another user (%s). Run this as an ordinary user, or install util-linux and give the container the capabilities SETUID, SETGID, SETPCAP, KILL and DAC_OVERRIDE."
            .formatted(server, String.join("; ", reasons)));
  }
}
