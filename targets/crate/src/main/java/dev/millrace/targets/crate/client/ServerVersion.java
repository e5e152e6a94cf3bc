package dev.millrace.targets.crate.client;

import dev.millrace.model.Failure;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A server's name and version, such as {@code CrateDB 6.4.3}. */
public record ServerVersion(String text) {
  private static final Pattern NUMBERS =
      Pattern.compile("CrateDB (\\d{1,4})\\.(\\d{1,4})\\.?(\\d{0,4})");

  /** Asks the server, and throws if it is too old. */
  public static ServerVersion requireSupported(CrateClient client) {
    Reply reply = client.run("checking", client.name(), "SELECT version()");
    ServerVersion version =
        new ServerVersion(reply.rows().path(0).path(0).asString("").split(" \\(", 2)[0]);
    if (version.isBefore(5, 7)) {
      throw Failure.fatal(
          "MR-CRATE-VERSION",
          "cannot write to %s: the server is %s, and Millrace requires 5.7 or newer. Upgrade CrateDB"
              .formatted(client.name(), version.text()));
    }
    return version;
  }

  /**
   * CrateDB stores {@code NUMERIC} since 5.9, but {@code min} and {@code max} compared it as text
   * until 5.9.10 and 5.10.1.
   */
  public boolean hasNumeric() {
    return !isBefore(5, 9, 10) && (isBefore(5, 10) || !isBefore(5, 10, 1));
  }

  public boolean isBefore(int major, int minor) {
    return isBefore(major, minor, 0);
  }

  private boolean isBefore(int major, int minor, int patch) {
    Matcher numbers = NUMBERS.matcher(text);
    if (!numbers.find()) {
      return false;
    }
    int[] own =
        IntStream.rangeClosed(1, 3).map(it -> Integer.parseInt("0" + numbers.group(it))).toArray();
    return Arrays.compare(own, new int[] {major, minor, patch}) < 0;
  }
}
