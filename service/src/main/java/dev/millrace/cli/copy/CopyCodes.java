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
            "The target has data of another program, source or configuration, which `copy` would replace or delete. Or an earlier run has hidden fields that this one would show.",
            "Choose another target, or other names in it with `--set`. If you do not need that data, follow the message. For hidden fields, give the options that the message names."),
        new Code(
            INCOMPLETE,
            Reaction.REPORTS,
            "Some documents or collections have not arrived. The summary names them, with the reasons.",
            "Remove the cause, and run the same command again."),
        new Code(
            SECRETS,
            Reaction.REPORTS,
            "Fields of sampled documents look like passwords or tokens, and the target gets their values.",
            "Hide them with `--mask`, `--hash` or `--omit` as the message shows, or leave out their collections with `--exclude`."),
        new Code(
            IN_DOCUMENT,
            Reaction.REPORTS,
            "`exclude` or `include` gives a field no column, but the column `document` still has its values.",
            "If the values must not reach the target, name the field in `--omit`, `--mask` or `--hash`. Otherwise nothing."));
  }
}
