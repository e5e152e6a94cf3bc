package dev.millrace.views.query;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoExecutionTimeoutException;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.FieldPath;
import dev.millrace.views.plan.Fields;
import dev.millrace.views.plan.Input;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonMaximumSizeExceededException;
import org.bson.BsonValue;

/**
 * Finds the documents that an {@linkplain Input#filters input's filters} exclude before and after
 * each of their events, which therefore change no row. MongoDB tests each state. A document with an
 * unknown state is not excluded.
 */
final class ExcludedDocuments {
  private static final long IMAGE_BYTES_PER_QUERY = 1 << 20;

  private final Input input;
  private final Fields filtered;
  private final KeyReads reads;
  private final Set<String> excluded = new HashSet<>();

  /** The states that inserts and replacements bring. */
  private final List<BsonDocument> images = new ArrayList<>();

  /** The other states, as the ids to look up at each cluster time. */
  private final Map<Long, Set<BsonValue>> lookups = new HashMap<>();

  private ExcludedDocuments(Input input, KeyReads reads) {
    this.input = input;
    this.filtered = input.filteredFields();
    this.reads = reads;
  }

  /**
   * Returns the events of the documents that are not excluded.
   *
   * @param events consecutive changes of the input's documents
   */
  static List<Change.Streamed> removeFrom(
      List<Change.Streamed> events, Input input, KeyReads reads) {
    if (input.filters.isEmpty() || events.isEmpty()) {
      return events;
    }
    Set<String> excluded = new ExcludedDocuments(input, reads).among(events);
    return events.stream().filter(it -> !excluded.contains(CanonicalKey.of(idOf(it)))).toList();
  }

  private static RawValue idOf(Change.Streamed event) {
    return ((Change.OnDocument) event).id();
  }

  private Set<String> among(List<Change.Streamed> events) {
    long first = events.getFirst().event().clusterTime();
    long last = events.getLast().event().clusterTime();
    events.stream()
        .collect(Collectors.groupingBy(it -> CanonicalKey.of(idOf(it))))
        .forEach((id, own) -> {
          if (addStates(own, first, last)) {
            excluded.add(id);
          }
        });
    try {
      testImages();
      lookups.forEach(this::lookUp);
      return excluded;
    } catch (AffectedRowsUnknownException | BsonMaximumSizeExceededException e) {
      return Set.of();
    } catch (MongoCommandException | MongoExecutionTimeoutException e) {
      // The filter fails for a document. The view's own query will report that.
      if (e.getCode() != Aggregations.PLAN_KILLED) {
        MongoFailures.throwIfWorthRetrying(e);
      }
      return Set.of();
    }
  }

  /** Plans the tests of one document, and returns whether they cover all its states. */
  private boolean addStates(List<Change.Streamed> events, long first, long last) {
    if (!reads.knowsPast() && !events.stream().allMatch(ExcludedDocuments::isInsert)) {
      return false;
    }
    Set<Long> times = new HashSet<>();
    if (!isInsert(events.getFirst())) {
      // The first transaction may have begun before these events, so the state before it does not
      // tell the state after it.
      events.forEach(
          it -> times.add(it.event().clusterTime() == first ? ClusterTime.before(first) : first));
    }
    boolean isUpdated = false;
    for (Change.Streamed event : events) {
      if (InputChanges.written(event).stream().noneMatch(filtered::isChangedAt)) {
        continue;
      }
      if (isUpdated) {
        // No lookup shows the state between that update and this event.
        return false;
      }
      isUpdated = event.event().operation() == Operation.UPDATE;
      if (isUpdated) {
        times.add(last);
      } else if (InputChanges.bodyOf(event).get("fullDocument") instanceof BsonDocument image) {
        images.add(image);
      } else if (event.event().operation() != Operation.DELETE) {
        return false;
      }
    }
    BsonValue id = ExactBson.value(idOf(events.getFirst()));
    times.forEach(at -> lookups.computeIfAbsent(at, any -> new HashSet<>()).add(id));
    return true;
  }

  private static boolean isInsert(Change.Streamed event) {
    return event.event().operation() == Operation.INSERT;
  }

  private void testImages() {
    Set<String> tested = filtered.with(FieldPath.ID, Fields.ALL).topLevel();
    for (Iterator<BsonDocument> all = images.iterator(); all.hasNext(); ) {
      BsonArray batch = new BsonArray();
      for (long bytes = 0; all.hasNext() && bytes < IMAGE_BYTES_PER_QUERY; ) {
        BsonDocument image = Bson.copy(ExactBson.document(RawValue.of(all.next())));
        image.keySet().retainAll(tested);
        batch.add(image);
        bytes += RawValue.of(image).length();
      }
      reads.matching(batch, Bson.of("$and", new BsonArray(input.filters))).forEach(this::include);
    }
  }

  private void lookUp(long at, Set<BsonValue> wanted) {
    List<BsonValue> ids =
        wanted.stream().filter(it -> excluded.contains(CanonicalKey.of(it))).toList();
    for (int from = 0; from < ids.size(); from += ViewQueries.MAX_IDS) {
      BsonArray conditions = new BsonArray(input.filters);
      conditions.add(
          ViewQueries.withIds(ids.subList(from, Math.min(ids.size(), from + ViewQueries.MAX_IDS))));
      reads.past(input, Bson.of("$and", conditions), at).forEach(this::include);
    }
  }

  private void include(BsonDocument document) {
    excluded.remove(CanonicalKey.of(Objects.requireNonNull(document.get("_id"))));
  }
}
