package dev.millrace.verify.audit;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/** The codes of the audit. */
public final class AuditCodes implements CodeSection {
  @Override
  public String title() {
    return "The audit";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-AUDIT-DIFFERENCE",
            Reaction.CONTINUES,
            "Rows differ from their documents, although no change is waiting. Usually another program or a person wrote to the target.",
            "The web page shows the `_id`s and fields. Find the writer. Without `audit.repair`, run `millrace verify PIPELINE --repair -f FILE`."),
        new Code(
            "MR-AUDIT-DELETES",
            Reaction.CONTINUES,
            "A repair would delete more than `audit.max_deletes` rows of a collection, so the audit deletes none.",
            "Check that the source is the right one and has lost no documents. To delete the rows, run `millrace verify PIPELINE --repair -f FILE`; for more than 100,000, `millrace snapshot COLLECTION -f FILE`."),
        new Code(
            "MR-AUDIT-FAILED",
            Reaction.CONTINUES,
            "The audit cannot read or repair rows, or save its progress. It tries again, with growing pauses.",
            "Follow the code in the message."));
  }
}
