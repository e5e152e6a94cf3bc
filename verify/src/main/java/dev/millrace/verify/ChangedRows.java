package dev.millrace.verify;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.model.ViewChanges;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.internal.views.NumberedId;
import dev.millrace.table.TableView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonValue;

/**
 * Finds in the change stream which suspected rows changed after a checkpoint. Reading a document
 * twice would not do: it may have changed and changed back in between.
 */
final class ChangedRows {
  /** The maximum number of change times that are kept per document. */
  private static final int MAX_TIMES = 100;

  private static final long POLL_MILLIS = 50;

  private final TableView tables;
  private final Map<RowId, HashComparison.Differs> asked;
  private final Map<RowId, List<Long>> rows = new HashMap<>();
  private final Set<Namespace> collections = new HashSet<>();
  private final Set<String> databases = new HashSet<>();

  /** The further rows of a view that share an id, which is the only one that changes name. */
  private final Map<RowId, List<RowId>> numbered = new HashMap<>();

  private ChangedRows(
      TableView tables, Map<RowId, HashComparison.Differs> asked, Map<RowId, BsonValue> ids) {
    ids.forEach((row, id) -> {
      NumberedId it = NumberedId.of(id);
      if (it.number() > 1) {
        numbered
            .computeIfAbsent(new RowId(row.namespace(), it.key()), any -> new ArrayList<>())
            .add(row);
      }
    });
    this.tables = tables;
    this.asked = asked;
  }

  static ChangedRows none(VerificationParts parts) {
    return new ChangedRows(parts.tables(), Map.of(), Map.of());
  }

  /**
   * Reads all changes after the checkpoint, up to a cluster time.
   *
   * @return empty if the time limit passed first
   * @throws dev.millrace.model.MillraceException with {@code PositionLost} if the oplog no longer
   *     has them
   */
  static Optional<ChangedRows> between(
      Checkpoint checkpoint,
      long until,
      VerificationParts parts,
      Map<RowId, HashComparison.Differs> asked,
      Map<RowId, BsonValue> ids,
      Backoff backoff) {
    ChangedRows changed = new ChangedRows(parts.tables(), asked, ids);
    if (checkpoint.position().isOfScan()) {
      return Optional.of(changed);
    }
    try (Source source =
        parts
            .opener()
            .open(Optional.of(checkpoint), new StartFrom.Now(), checkpoint.copy().edits())) {
      long reached = ClusterTime.NONE;
      while (!ClusterTime.isAfter(reached, until)) {
        if (backoff.isOver()) {
          return Optional.empty();
        }
        reached = ClusterTime.later(reached, changed.note(source.poll(POLL_MILLIS)));
      }
    }
    return Optional.of(changed);
  }

  /** Records the batch's changes, and returns the cluster time that the stream has reached. */
  private long note(Batch batch) {
    long reached = ClusterTime.NONE;
    for (Iterator<Change.Streamed> changes = batch.changes(); changes.hasNext(); ) {
      Change.Streamed change = changes.next();
      note(change);
      reached = ClusterTime.later(reached, change.event().clusterTime());
    }
    ViewChanges ofViews = batch.ofViews();
    if (ofViews != null) {
      collections.addAll(ofViews.outdated());
      for (Change.Renewed row : ofViews.rows()) {
        note(row, row.copiedAt());
        numbered
            .getOrDefault(new RowId(row.namespace(), CanonicalKey.of(row.id())), List.of())
            .forEach(it -> note(it, row.copiedAt()));
      }
    }
    return ClusterTime.later(reached, batch.frontier());
  }

  private void note(Change.OnDocument change, long time) {
    note(new RowId(change.namespace(), tables.key(change.id())), time);
  }

  private void note(RowId row, long time) {
    HashComparison.Differs differs = asked.get(row);
    if (differs != null) {
      List<Long> times = rows.computeIfAbsent(row, any -> new ArrayList<>());
      if (times.size() < MAX_TIMES && !ClusterTime.isAfter(differs.since(), time)) {
        times.add(time);
      }
    }
  }

  private void note(Change.Streamed change) {
    switch (change) {
      case Change.OnDocument document -> note(document, change.event().clusterTime());
      case Change.Created created -> collections.add(created.namespace());
      case Change.Dropped dropped -> {
        collections.add(dropped.namespace());
        dropped.renamedTo().ifPresent(collections::add);
      }
      case Change.Renamed renamed -> {
        collections.add(renamed.namespace());
        collections.add(renamed.to());
      }
      case Change.DatabaseDropped dropped -> databases.add(dropped.namespace().database());
    }
  }

  boolean has(RowId row) {
    return rows.containsKey(row)
        || collections.contains(row.namespace())
        || databases.contains(row.namespace().database());
  }

  /**
   * The first cluster times at which the document changed since the row's version. Drops and
   * renames are not included.
   */
  List<Long> times(RowId row) {
    return rows.getOrDefault(row, List.of());
  }
}
