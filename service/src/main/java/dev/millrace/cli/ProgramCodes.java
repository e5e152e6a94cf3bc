package dev.millrace.cli;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/** The codes of the command line, its launcher and its test servers. */
public final class ProgramCodes implements CodeSection {
  @Override
  public String title() {
    return "The program";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-CONFIG",
            Reaction.REFUSES,
            "The configuration has errors.",
            "Correct them, and run `millrace check`."),
        new Code(
            "MR-SETTING-IGNORED",
            Reaction.REPORTS,
            "A setting, or a part of an address, has no effect.",
            "Remove it, or follow the message."),
        new Code(
            "MR-SETTINGS-DIFFER",
            Reaction.REFUSES,
            "A setting that shapes rows, such as `flatten`, differs from the pipeline's last start, or that start did not record it.",
            "Use the options or file of that start. To change a setting, start the pipeline with the new file, or give `copy` the value with `--set`."),
        new Code(
            "MR-SETTING-CHANGED",
            Reaction.REPORTS,
            "A changed setting does not apply to the data that the target already has.",
            "Follow the message. With `millrace copy`, `--overwrite` takes a new snapshot."),
        new Code(
            "MR-USAGE",
            Reaction.REFUSES,
            "The command has wrong arguments.",
            "Add `--help` to the command."),
        new Code(
            "MR-CHECK-READ",
            Reaction.REPORTS,
            "`check` cannot read a collection.",
            "Grant the role `read` on its database."),
        new Code(
            "MR-CHECK-WRITE",
            Reaction.REPORTS,
            "The target rejects every document of a collection.",
            "Follow the message."),
        new Code(
            "MR-RUNNING",
            Reaction.REFUSES,
            "The command requires a stopped pipeline or cluster member, but it runs, or has started meanwhile.",
            "Run `millrace stop`, or end the member's process. Then repeat the command."),
        new Code(
            "MR-JAVA",
            Reaction.REFUSES,
            "Millrace finds no JDK 25 or newer.",
            "Install one, or set `JAVA_HOME`."),
        new Code(
            "MR-BUILD",
            Reaction.REFUSES,
            "The build failed, or Maven is missing.",
            "Install Maven 3.10 or newer, or read its errors above."),
        new Code(
            "MR-WORKLOAD-PRIVILEGE",
            Reaction.REFUSES,
            "`db-workload` may not write to the collection.",
            "Grant the role that the message names."),
        new Code(
            "MR-WORKLOAD-DUPLICATE",
            Reaction.REFUSES,
            "Another `db-workload` uses the same seed, or a unique index rejects a document.",
            "Choose another `--seed` or `--collection`."),
        new Code(
            "MR-LAB-01",
            Reaction.REFUSES,
            "A server or Python package for the demo or the tests is missing.",
            "Install it, and set the variable that the message names."),
        new Code(
            "MR-LAB-02",
            Reaction.REFUSES,
            "A downloaded package has a wrong checksum.",
            "Try again, and check the proxy."),
        new Code(
            "MR-LAB-03",
            Reaction.REFUSES,
            "A server for the demo or the tests did not start.",
            "Read its log below the error."));
  }
}
