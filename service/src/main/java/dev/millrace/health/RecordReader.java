package dev.millrace.health;

import dev.millrace.model.Namespace;
import dev.millrace.verify.RowId;
import dev.millrace.verify.record.VerifyRecord;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.bson.BsonValue;

/**
 * A {@link RecordWatch}'s access to the servers. Each call opens its own connections, closes them,
 * and throws {@code MillraceException} if a server fails. Calls come one at a time.
 */
public interface RecordReader {
  /**
   * @param canKeepVerified false if the checkpoint store has no place for a {@link VerifyRecord}
   * @param isEmpty whether the checkpoint store does not know the pipeline
   * @param scope the collections that the pipeline replicates
   */
  record Reading(
      StoredRecords records,
      VerifyRecord verified,
      boolean canKeepVerified,
      boolean isEmpty,
      Predicate<Namespace> scope) {}

  /**
   * @param isRunning whether the pipeline runs. It then counts its dead letters itself
   */
  Reading read(boolean isRunning);

  /** See {@link dev.millrace.verify.Verification#resolved}. */
  Set<RowId> resolved(Map<RowId, BsonValue> rows);

  /** Does nothing if the checkpoint store cannot keep the record. */
  void save(VerifyRecord record);
}
