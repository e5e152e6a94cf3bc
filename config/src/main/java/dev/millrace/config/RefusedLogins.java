package dev.millrace.config;

import dev.millrace.codes.Codes;
import dev.millrace.codes.Reaction;
import dev.millrace.config.LoginFiles.Server;
import java.util.List;
import java.util.stream.Stream;

/** Recognizes refused logins by their error codes, for the source and all targets. */
public final class RefusedLogins {
  private RefusedLogins() {}

  /** Whether the code means that a server has rejected the credentials. */
  public static boolean isRefusal(String code) {
    return Stream.of("-LOGIN", "-CREDENTIALS", "-ACCESS").anyMatch(code::endsWith);
  }

  /**
   * Whether the code means that a server has rejected credentials that the pipeline reads from a
   * file. Such an error can be temporary: during a password rotation, the file and the server do
   * not change at the same moment.
   */
  public static boolean isRefusalOfFileLogin(String code, PipelineConfig pipeline) {
    return isRefusal(code) && suspects(code).stream().anyMatch(pipeline.logins()::has);
  }

  /**
   * Returns the servers (source, target or both) for which new credentials may fix this error. This
   * covers more errors than {@code isRefusal}. After a rotation, the old user may still log in but
   * lack its privileges, or the old key file may be unreadable.
   */
  public static List<Server> suspects(String code) {
    // Errors of logins, privileges and certificates have this reaction in the catalog of codes:
    // they stop a pipeline at its first start, and are retried if it has run before.
    boolean isAboutAccess =
        Codes.all()
            .find(code)
            .filter(it -> it.reaction() == Reaction.STOPS_AT_FIRST_START)
            .isPresent();
    if (!isAboutAccess) {
      return List.of();
    }
    if (code.startsWith("MR-TLS-")) {
      return List.of(Server.values());
    }
    return List.of(code.startsWith("MR-SOURCE-") ? Server.SOURCE : Server.TARGET);
  }
}
