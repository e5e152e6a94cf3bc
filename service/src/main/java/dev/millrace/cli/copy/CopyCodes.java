package dev.millrace.cli.copy;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/** The codes of {@code millrace copy}. */
public final class CopyCodes implements CodeSection {
  static final String NOTHING = "MR-COPY-NOTHING";
  static final String OCCUPIED = "MR-COPY-OCCUPIED";
  static final String INCOMPLETE = "MR-COPY-INCOMPLETE";
  static final String SECRETS = "MR-COPY-SECRETS";
  static final String IN_DOCUMENT = "MR-COPY-IN-DOCUMENT";

  @Override
  public String title() {
    return "The copy command";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            NOTHING,
            Reaction.REFUSES,
            "The database has no collection to copy, or a name in `--collections` matches none.",
            "Correct the database, `--collections` or `--exclude`."),
        new Code(
            OCCUPIED,
            Reaction.REFUSES,
            "`copy` would replace or delete data of another program, source or configuration. Or it would show fields that an earlier run has hidden.",
            "Choose another target, or other names with `--set`. To replace the data, or keep the fields hidden, follow the message."),
        new Code(
            INCOMPLETE,
            Reaction.REPORTS,
            "Some documents or collections have not arrived. The summary has the reasons.",
            "Remove the cause, and repeat the command."),
        new Code(
            SECRETS,
            Reaction.REPORTS,
            "The target gets fields that look like passwords or tokens in a sample.",
            "Hide them with `--mask`, `--hash` or `--omit`, or leave out their collections with `--exclude`."),
        new Code(
            IN_DOCUMENT,
            Reaction.REPORTS,
            "`exclude` or `include` gives a field no column, but `document` still has its values.",
            "To hide them, use `--omit`, `--mask` or `--hash`."));
  }
}
