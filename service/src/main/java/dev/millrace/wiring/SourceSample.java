package dev.millrace.wiring;

import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.FailedRow;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.owner.OwnSource;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Chunk;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.CopySource.Span;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;

/**
 * What a check has read of the source, as a snapshot would read it.
 *
 * @param uuids those of all collections that a snapshot can read
 * @param documents the first one of some collections
 * @param refusals of the collections that cannot be read
 */
public record SourceSample(
    Map<Namespace, UUID> uuids, List<Change.Read> documents, List<Finding> refusals) {
  static final SourceSample NONE = new SourceSample(Map.of(), List.of(), List.of());

  private static final int MAX_DOCUMENTS = 500;
  private static final long MAX_BYTES = 32 << 20;

  /** How far to look for a row if a filter or a view leaves out the first document. */
  private static final int SEARCHED_DOCUMENTS = 100;

  /**
   * @param progress the collections that it has as complete are only listed
   * @param tolerated the collections that get no entry in {@code refusals}
   */
  static SourceSample read(CopySource source, CopyState progress, Set<Namespace> tolerated) {
    Map<Namespace, UUID> copied = new HashMap<>();
    progress
        .collections()
        .forEach((name, it) -> {
          if (it.status() == CollectionCopy.Status.DONE && it.uuid() != null) {
            copied.put(name, it.uuid());
          }
        });
    CopySource.Listing listing = source.list(ClusterTime.NONE, copied);
    Map<Namespace, Entry.Copyable> unread = listing.copyable();
    SourceSample sample =
        new SourceSample(
            new TreeMap<>(OwnSource.uuidsIn(listing)), new ArrayList<>(), new ArrayList<>());
    unread.keySet().removeAll(copied.keySet());
    if (!unread.isEmpty()) {
      sample.addFirstDocuments(source, unread, tolerated);
    }
    return sample;
  }

  public Set<Namespace> collections() {
    return uuids.keySet();
  }

  private void addFirstDocuments(
      CopySource source, Map<Namespace, Entry.Copyable> unread, Set<Namespace> tolerated) {
    long now = source.now();
    long bytes = 0;
    for (Map.Entry<Namespace, Entry.Copyable> each : unread.entrySet()) {
      if (documents.size() == MAX_DOCUMENTS || bytes > MAX_BYTES) {
        return;
      }
      Namespace name = each.getKey();
      Entry.Copyable entry = each.getValue();
      IntFunction<Outcome> readFirst =
          count ->
              source.read(
                  new Chunk(
                      name, entry.uuid(), new Span(null, null, null), now, entry.exact(), count));
      Outcome outcome = readFirst.apply(1);
      if (outcome instanceof Outcome.Rows first
          && !first.rows().iterator().hasNext()
          && !first.complete()) {
        outcome = readFirst.apply(SEARCHED_DOCUMENTS);
      }
      if (outcome instanceof Outcome.Refused refused && !tolerated.contains(name)) {
        refusals.add(
            Warning.of(
                    "MR-CHECK-READ",
                    "collection {collection} cannot be read: {}",
                    name,
                    Phrase.about(name, refused.reason()))
                .finding(Finding.Level.FAULT));
      } else if (outcome instanceof Outcome.Rows rows) {
        for (Row row : rows.rows()) {
          if (!FailedRow.is(row.document())) {
            documents.add(
                new Change.Read(
                    name, row.id(), row.document(), new Generation("check", now), rows.readAt()));
            bytes += rows.bytes();
            break;
          }
        }
      }
    }
  }
}
