package dev.millrace.targets.crate.client;

import dev.millrace.model.Failure;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A server's name and version, such as {@code CrateDB 6.4.3}. */
public record ServerVersion(String text) {
  private static final Pattern NUMBERS = Pattern.compile("CrateDB (\\d{1,4})\\.(\\d{1,4})");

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

  public boolean isBefore(int major, int minor) {
    Matcher numbers = NUMBERS.matcher(text);
    if (!numbers.find()) {
      return false;
    }
    int ownMajor = Integer.parseInt(numbers.group(1));
    return ownMajor < major || (ownMajor == major && Integer.parseInt(numbers.group(2)) < minor);
  }
}
