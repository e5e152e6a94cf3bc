package dev.millrace.conformance;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

public final class ConformanceCodes implements CodeSection {
  @Override
  public String title() {
    return "`conformance`";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-CONFORMANCE-COMMANDS",
            Reaction.REFUSES,
            "The server has no test commands.",
            "Start every member with `--setParameter enableTestCommands=1`, but never in production."),
        new Code(
            "MR-CONFORMANCE-DATABASES",
            Reaction.REFUSES,
            "The deployment contains databases that the test did not create.",
            "Use another deployment, or add `--yes`."),
        new Code(
            "MR-CONFORMANCE-URI",
            Reaction.REFUSES,
            "The URI is not valid, or sets `timeoutMS`, which hides retries.",
            "Correct the URI."),
        new Code(
            "MR-CONFORMANCE-AWAY",
            Reaction.REFUSES,
            "The deployment does not answer, or rejects the user.",
            "Check the servers and the URI."),
        new Code(
            "MR-CONFORMANCE-NOTHING",
            Reaction.REFUSES,
            "No test ran: all were skipped, or `--only` matches none.",
            "Correct `--only`, or use a deployment that meets the tests' requirements."));
  }
}
