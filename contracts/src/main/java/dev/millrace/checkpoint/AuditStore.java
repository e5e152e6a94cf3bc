package dev.millrace.checkpoint;

import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link CheckpointStore} that stores the progress of the audit, which compares the
 * target with the source: one JSON text for each collection. The texts are stored separately from
 * the checkpoint, so writing them never conflicts with a batch, and versions of Millrace without an
 * audit do not see them.
 *
 * <p>With a store that lacks this ability, the audit begins again at each start.
 */
public interface AuditStore {
  /** Reads the texts of all collections, without creating anything. */
  Map<Namespace, String> readAudit();

  /**
   * Replaces the text of a collection. A former leader may still write just after a failover; the
   * audit then repeats some work.
   *
   * @param text null deletes it
   * @throws MillraceException {@code Fenced} if a newer term exists
   */
  void saveAudit(Term term, Namespace collection, @Nullable String text);
}
