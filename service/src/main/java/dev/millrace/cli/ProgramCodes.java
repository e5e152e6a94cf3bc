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
            "The configuration has errors. Each is listed with its location, the value "
                + "found and the value expected.",
            "Correct them, and run `millrace check`."),
        new Code(
            "MR-SETTING-IGNORED",
            Reaction.REPORTS,
            "A setting, or a part of an address, has no effect. The pipeline runs without it.",
            "Remove it, or do what the message says."),
        new Code(
            "MR-SETTINGS-DIFFER",
            Reaction.REFUSES,
            "A setting that shapes rows, such as `soft_deletes` or `flatten`, differs from the pipeline's last start, or an earlier release did not record it.",
            "Give the same options or file as then. To change a setting, start the pipeline with the new file, or give `copy` the new value with `--set`."),
        new Code(
            "MR-SETTING-CHANGED",
            Reaction.REPORTS,
            "A setting has changed since the first start, and does not apply to what the target already has.",
            "Do what the message says. With `millrace copy`, `--overwrite` takes the new snapshot."),
        new Code(
            "MR-USAGE",
            Reaction.REFUSES,
            "The command has wrong arguments.",
            "Add `--help` to the command."),
        new Code(
            "MR-CHECK-READ",
            Reaction.REPORTS,
            "`check` cannot read a collection as a snapshot does.",
            "Grant the role `read` on the database to the user of the URI."),
        new Code(
            "MR-CHECK-WRITE",
            Reaction.REPORTS,
            "The target rejects the documents of a collection, whatever is in them.",
            "Do what the message says, then check again."),
        new Code(
            "MR-RUNNING",
            Reaction.REFUSES,
            "The pipeline, or the member of the cluster, is running, but the command requires that it is stopped. This also happens if the pipeline starts after the command has begun, for example while the command waits for your confirmation.",
            "Stop the pipeline with `millrace stop`, or end the process of the member. Then run the command again."),
        new Code(
            "MR-JAVA",
            Reaction.REFUSES,
            "There is no JDK 25 or newer on this machine.",
            "Install one, or set `JAVA_HOME`."),
        new Code(
            "MR-BUILD",
            Reaction.REFUSES,
            "The first build of the program failed.",
            "Read Maven's messages above the error."),
        new Code(
            "MR-WORKLOAD-PRIVILEGE",
            Reaction.REFUSES,
            "`db-workload` may not write to the collection.",
            "Grant the role that the message names."),
        new Code(
            "MR-WORKLOAD-DUPLICATE",
            Reaction.REFUSES,
            "Another `db-workload` with the same seed is running, or a unique index "
                + "rejects a document.",
            "Choose another `--seed` or `--collection`."),
        new Code(
            "MR-LAB-01",
            Reaction.REFUSES,
            "A server or Python package for the demo or the tests was not found and not"
                + " downloaded.",
            "Set the environment variable that the message names to an installed one."),
        new Code(
            "MR-LAB-02",
            Reaction.REFUSES,
            "A downloaded package does not have the expected checksum.",
            "Try again. Check the proxy between this machine and the package index."),
        new Code(
            "MR-LAB-03",
            Reaction.REFUSES,
            "A server for the demo or the tests did not start.",
            "Read the end of its log below the error."));
  }
}
