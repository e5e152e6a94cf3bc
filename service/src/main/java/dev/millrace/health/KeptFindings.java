package dev.millrace.health;

import dev.millrace.health.RecordReader.Reading;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.verify.RetypedFields;
import dev.millrace.verify.RowId;
import dev.millrace.verify.record.VerifyRecord;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonValue;

/**
 * The findings that only Millrace's own record keeps: those of {@code verify}, and the missing
 * values of tables that cannot be counted again. Thread-safe, but one review at a time.
 */
final class KeptFindings {
  private final RecordReader reader;

  /** Without the counts of the present run, which fall again if a document is corrected. */
  private VerifyRecord findings = VerifyRecord.NONE;

  /** Whether {@link #findings} has a result that is not stored. */
  private boolean isUnsaved;

  private volatile VerifyRecord stored = VerifyRecord.NONE;

  KeptFindings(RecordReader reader) {
    this.reader = reader;
  }

  synchronized VerifyRecord findings() {
    return findings;
  }

  synchronized Optional<VerifyRecord> unsaved() {
    return isUnsaved ? Optional.of(findings) : Optional.empty();
  }

  VerifyRecord stored() {
    return stored;
  }

  synchronized void add(VerifyRecord result) {
    findings = findings.then(result);
    isUnsaved = true;
  }

  /**
   * Takes over a reading, and returns the findings that remain.
   *
   * @param continuesRun whether the reading before was in the same run. The stored record then has
   *     nothing new
   */
  synchronized VerifyRecord adopt(Reading reading, RetypedFields retyped, boolean continuesRun) {
    StoredRecords records = reading.records();
    stored = reading.verified();
    VerifyRecord newest = isUnsaved || continuesRun ? findings : stored;
    findings =
        records
            .checkpoint()
            .map(it ->
                newest
                    .after(it.copy())
                    .within(reading.scope())
                    .withoutRetyped(retyped)
                    .withoutCounted(records.missingValues()))
            .orElse(VerifyRecord.NONE);
    return findings;
  }

  /**
   * Checks the rows of the adopted findings again, and stores what remains.
   *
   * @param ofRun the missing values that would be forgotten with the present run
   */
  void review(
      VerifyRecord adopted,
      Reading reading,
      Map<Namespace, Map<MissingField, Long>> ofRun,
      RetypedFields retyped) {
    // Store new findings first, because the recheck also needs the source.
    save(adopted, reading, ofRun, retyped);
    Map<RowId, BsonValue> noted = adopted.notedRows();
    VerifyRecord left = noted.isEmpty() ? adopted : adopted.without(reader.resolved(noted));
    save(left, reading, ofRun, retyped);
    synchronized (this) {
      // A comparison that has ended meanwhile knows better, and has asked for the next reading.
      if (findings.equals(adopted)) {
        findings = left;
        isUnsaved &= !reading.canKeepVerified();
      }
    }
  }

  private void save(
      VerifyRecord found,
      Reading reading,
      Map<Namespace, Map<MissingField, Long>> ofRun,
      RetypedFields retyped) {
    VerifyRecord next =
        reading
            .records()
            .checkpoint()
            .map(Checkpoint::copy)
            .map(found.withMissingValues(ofRun, retyped)::after)
            .orElse(found);
    if (reading.canKeepVerified() && !next.equals(stored)) {
      reader.save(next);
    }
    stored = next;
  }
}
