package dev.millrace.cli.verify;

import dev.millrace.cli.common.ExitCode;
import dev.millrace.lab.Ports;
import dev.millrace.testing.SystemTest;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** How {@code verify} reports that it cannot compare. */
@SystemTest
class VerifyRefusalTest extends VerifyFixture {
  @Test
  void refusesPipelinesThatCannotBeCompared() throws Exception {
    configure("{type: nats, url: \"nats://127.0.0.1:" + Ports.free() + "\", stream: s}");
    assertRefused(ExitCode.USAGE, 1, "MR-VERIFY-LOG: pipeline rows cannot be verified: ");

    configure(Target.SQLITE);
    assertRefused(ExitCode.USAGE, 2, "MR-VERIFY-NOTHING: file ");

    configure(Target.POSTGRES);
    assertRefused(ExitCode.USAGE, 2, "MR-VERIFY-NOTHING: the pipeline never ran");

    configure("{type: postgres, url: \"postgresql://127.0.0.1:" + Ports.free() + "/x\"}");
    assertRefused(ExitCode.UNREACHABLE, 2, "MR-POSTGRES-AWAY: ");
  }

  @Test
  void unreachableSourceIsReported() throws Exception {
    configure(Target.SQLITE);
    copyAndStop();
    Files.writeString(
        file(),
        Files.readString(file())
            .replaceFirst(
                "mongodb://[^\"]*",
                "mongodb://127.0.0.1:"
                    + Ports.free()
                    + "/"
                    + database
                    + "?serverSelectionTimeoutMS=200"));
    assertRefused(ExitCode.UNREACHABLE, 2, "MR-SOURCE-UNAVAILABLE: ");
  }
}
