package dev.millrace.wiring;

import dev.millrace.codes.Codes;
import dev.millrace.codes.Reaction;
import dev.millrace.config.LoginFiles.Server;
import dev.millrace.config.PipelineConfig;
import java.util.List;
import java.util.stream.Stream;

/** Recognizes refused logins by their error codes, for the source and all targets. */
public final class RefusedLogins {
  private RefusedLogins() {}

  /** Whether a server has refused the login itself. */
  public static boolean isRefusal(String code) {
    return Stream.of("-LOGIN", "-CREDENTIALS", "-ACCESS").anyMatch(code::endsWith);
  }

  /**
   * Whether the code means a refused login at a server whose credentials the pipeline reads from a
   * file. That can happen temporarily during a password rotation.
   */
  public static boolean isOfFile(String code, PipelineConfig pipeline) {
    return isRefusal(code) && suspects(code).stream().anyMatch(pipeline.logins()::has);
  }

  /**
   * Returns the servers for which a new login may fix this error. A replaced user can also show as
   * a missing privilege, and a replaced key as an unreadable file.
   */
  public static List<Server> suspects(String code) {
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
