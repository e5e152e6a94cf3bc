package dev.millrace.cli.common;

import dev.millrace.model.Failure;
import java.util.Set;

/** The exit codes of all commands. The constants that begin with HELP are their help texts. */
public final class ExitCode {
  public static final int OK = 0;

  /** The command failed, or a comparison found differences. */
  public static final int FAILED = 1;

  /** Wrong arguments or configuration; the command has not started its work. */
  public static final int USAGE = 2;

  /** Refused because the pipeline is running. */
  public static final int RUNNING = 3;

  /**
   * Only commands that run pipelines use this. It equals the exit code of the JVM's {@code
   * ExitOnOutOfMemoryError}.
   */
  public static final int OUT_OF_MEMORY = 3;

  /** A server that was needed cannot be reached. */
  public static final int UNREACHABLE = 4;

  public static final String HELP_OK = "0:success";
  public static final String HELP_FAILED = "1:failed";
  public static final String HELP_USAGE = "2:wrong arguments or configuration";
  public static final String HELP_RUNNING = "3:refused because the pipeline is running";
  public static final String HELP_OUT_OF_MEMORY = "3:out of memory";
  public static final String HELP_UNREACHABLE = "4:cannot connect to a server";
  public static final String HELP_REQUEST_REFUSED =
      "1:the running instance refused; the error message has the reason";
  public static final String HELP_REQUEST_USAGE =
      "2:wrong arguments, configuration or token; or no access to the token file";
  public static final String HELP_NO_INSTANCE = "4:no running instance answers";
  public static final String HELP_SIGNAL =
      "130, 143:stopped by Ctrl-C (SIGINT) or SIGTERM after an orderly shutdown";

  private static final Set<String> USAGE_CODES =
      Set.of(
          "MR-CONFIG",
          OwnerSettings.CODE,
          "MR-CONFORMANCE-COMMANDS",
          "MR-CONFORMANCE-DATABASES",
          "MR-CONFORMANCE-URI",
          "MR-HTTP-PORT",
          "MR-HTTP-TLS",
          "MR-VERIFY-LOG",
          "MR-VERIFY-NOTHING",
          "MR-VERIFY-SCOPE");

  private ExitCode() {}

  /** Returns the exit code for the HTTP status with which an instance refused a request. */
  public static int ofHttp(int status) {
    return switch (status) {
      case 400, 401, 403, 404 -> USAGE;
      default -> FAILED;
    };
  }

  public static int of(Failure failure) {
    return switch (failure) {
      case Failure.Transient t -> UNREACHABLE;
      case Failure.Fenced f -> RUNNING;
      case Failure.Again a -> FAILED;
      case Failure.PositionLost p -> FAILED;
      case Failure.Outdated o -> FAILED;
      case Failure.Fatal f -> USAGE_CODES.contains(f.code()) ? USAGE : FAILED;
    };
  }
}
