package dev.millrace.targets.iceberg.commit;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.table.internal.rules.ChangeClock;
import dev.millrace.targets.iceberg.table.DataFileJson;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;

/**
 * Describes everything that one Millrace commit does to the Iceberg tables. It is stored before it
 * is applied, so that any instance can complete it after a crash. It names rows by id, not by file
 * position, and so stays valid if another program compacts a table.
 *
 * @param checkpoint the checkpoint from which the pipeline resumes after this commit, as JSON
 * @param contents the pipeline's tables and dead letters as they will be after the commit
 * @param drops the tables to drop
 */
public record PendingCommit(
    String id,
    String checkpoint,
    Contents contents,
    List<Contents.Entry> drops,
    List<Rename> renames,
    List<TableChange> changes) {

  /** The rename of a table that holds, or held, the rows of this collection. */
  public record Rename(Namespace collection, String tableId, String from, String to) {}

  /**
   * The changes of one table, applied in this order: {@code files}, {@code deletes}, {@code sweep}.
   * A <em>snapshot</em> here is a copy of all documents of the MongoDB collection, not an Iceberg
   * snapshot.
   *
   * @param previousCommit the id of the last commit to this table, which the table must still have
   *     in its property {@code TableLabel.COMMIT}
   * @param beginsSnapshot whether a new snapshot of the collection begins. It will replace all
   *     rows, so it does not matter if another program has changed them
   * @param softDeletes whether deleted rows stay in the table and are only marked as deleted
   * @param files the metadata of the new data files, as JSON. Each of their rows replaces all
   *     earlier rows with the same id
   * @param deletes maps the id of each row to delete to the version of that delete
   * @param sweep the limit for a sweep, which deletes all rows whose version is lower than this
   *     value. Empty if there is no sweep
   * @param sweepEndsSnapshot true if the sweep deletes the rows whose documents a snapshot did not
   *     find. Millrace checks such a sweep against MongoDB before it deletes. Null if the sweep
   *     follows a drop of the collection, or there is no sweep
   * @param widerTypes for each field with numbers that its column cannot hold, the types that could
   *     hold them, with the preferred one first
   */
  public record TableChange(
      Contents.Entry table,
      String previousCommit,
      boolean beginsSnapshot,
      boolean softDeletes,
      List<String> files,
      Map<String, String> deletes,
      String sweep,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean sweepEndsSnapshot,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, List<String>> widerTypes) {
    public TableChange {
      widerTypes = Objects.requireNonNullElse(widerTypes, Map.of());
    }

    List<DataFile> dataFiles(Table loaded) {
      return files.stream().map(json -> DataFileJson.read(json, loaded)).toList();
    }
  }

  /**
   * The time, in microseconds, for the column {@code changed_at} of the rows that this commit marks
   * as deleted, or copies into an existing table for a rename.
   */
  long changedAt() {
    return ChangeClock.latestOf(Checkpoint.ofJson(checkpoint));
  }

  boolean touchesTables() {
    return !drops.isEmpty() || !renames.isEmpty() || !changes.isEmpty();
  }

  /** Returns this commit without the dead letters that a user has discarded. */
  public PendingCommit without(Set<Contents.Rejected> discarded) {
    return new PendingCommit(id, checkpoint, contents.without(discarded), drops, renames, changes);
  }
}
