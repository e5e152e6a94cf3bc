package dev.millrace.views.query;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoExecutionTimeoutException;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.CanonicalKey;
import dev.millrace.json.FailedRow;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.protocol.ReadCommands;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.View;
import dev.millrace.views.plan.Way;
import dev.millrace.views.query.Parts.Answer;
import dev.millrace.views.query.Parts.Part;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Queries MongoDB for the rows that a view produces from given root documents. Thread-safe.
 *
 * <p>An {@code Answer} has one {@code Part} for each queried root document, with the rows of that
 * document.
 */
public final class ViewQueries {
  public static final int MAX_IDS = 1_000;
  private static final int INITIAL_IDS_PER_QUERY = 100;

  /** The reply size to aim for when choosing the number of ids for the next query. */
  private static final long REPLY_BYTES = 2 << 20;

  /**
   * After a timeout, the number of ids in a query is divided by this. The step is large, because
   * each further attempt that fails costs a whole timeout.
   */
  private static final int DIVISOR_AFTER_TIMEOUT = 10;

  private final Aggregations aggregations;
  private final boolean queriesViewsByName;

  /** How many ids the next query of each view takes. */
  private final Map<Namespace, Integer> idsPerQuery = new ConcurrentHashMap<>();

  /** The documents whose rows have exceeded the time limit. Each gets a query of its own. */
  private final Set<RootDocument> slow = ConcurrentHashMap.newKeySet();

  private record RootDocument(Namespace view, BsonValue id) {}

  /**
   * @param queriesViewsByName whether to query a view that is defined in MongoDB by its name,
   *     instead of running its stages on the root. It must be false if the rows are written to the
   *     target: a dropped view returns no rows and no error, so the rows would seem deleted.
   */
  public ViewQueries(Aggregations aggregations, boolean queriesViewsByName) {
    this.aggregations = aggregations;
    this.queriesViewsByName = queriesViewsByName;
  }

  /** Returns the duration of a query without the time that it spent in the network. */
  long workNanos(long elapsedNanos) {
    return aggregations.workNanos(elapsedNanos);
  }

  /**
   * Computes the rows of the root documents with these ids. It takes only as many ids, from the
   * start of the list, as fit into one reply. One failing or slow document fails a whole query, so
   * the query is repeated with fewer ids until that document is alone. The document then gets a
   * {@link FailedRow}, a placeholder that the target rejects.
   *
   * @param ids at least one
   * @param at the cluster time to read at
   * @param exact true to read exactly as of {@code at}; false if a later time is allowed too
   */
  public Answer rows(View view, List<BsonValue> ids, long at, boolean exact) {
    int allowed = idsPerQuery.getOrDefault(view.name(), INITIAL_IDS_PER_QUERY);
    long beforeSlow =
        ids.stream()
            .limit(allowed)
            .takeWhile(id -> !slow.contains(new RootDocument(view.name(), id)))
            .count();
    int wanted = (int) Math.max(1, beforeSlow);
    for (int count = wanted; ; ) {
      try {
        Answer answer = attempt(view, ids.subList(0, count), at, exact);
        if (answer != null) {
          long grown = count < wanted ? count : Math.max(allowed, 2L * count);
          long room = ViewMemory.OF_PROCESS.room(ViewMemory.Use.BUFFERS);
          long fitting = Math.min(REPLY_BYTES, room) * count / Math.max(1, answer.bytes());
          idsPerQuery.put(view.name(), Math.clamp(Math.min(grown, fitting), 1, MAX_IDS));
          return answer;
        }
        count /= 2;
      } catch (MongoExecutionTimeoutException e) {
        if (count == 1) {
          return tooSlow(view, ids.getFirst(), at, exact);
        }
        count = Math.max(1, count / DIVISOR_AFTER_TIMEOUT);
      }
    }
  }

  /**
   * Runs one query. Returns null if the caller must retry with fewer ids, because the rows exceed
   * one reply, or because the query has failed and any of several documents may be the cause.
   */
  private @Nullable Answer attempt(View view, List<BsonValue> ids, long at, boolean exact) {
    try {
      return query(view, ids, at, exact).orElse(null);
    } catch (MongoCommandException e) {
      if (MongoFailures.isTransient(e)
          || MongoFailures.isNotAtThatTime(e)
          || MongoRefusals.isRefusal(e)) {
        throw e;
      }
      return ids.size() == 1 ? failed(view, ids.getFirst(), at, exact) : null;
    }
  }

  private Answer tooSlow(View view, BsonValue id, long at, boolean exact) {
    Answer failed = failed(view, id, at, exact);
    if (slow.add(new RootDocument(view.name(), id))) {
      Warning.of(
              "MR-VIEW-SLOW",
              "the row of view {view} for _id {id} gets no changes, because MongoDB needs more than {} s for it",
              view.name(),
              CanonicalKey.of(id),
              aggregations.limit().toSeconds())
          .advice("Run `millrace check`, and create the indexes that it names")
          .log(ViewQueries.class);
    }
    return failed;
  }

  /** Returns an answer with a {@code FailedRow} for a document whose query has failed. */
  private Answer failed(View view, BsonValue id, long at, boolean exact) {
    // Run the query without any id. If that fails too, this document is not the cause, and the
    // error is thrown.
    long readAt = query(view, List.of(), at, exact).orElseThrow().readAt();
    return new Answer(
        List.of(new Part(id, List.of(new Row(RawValue.of(id), FailedRow.of(id))))), readAt);
  }

  /** Returns empty if there are several ids, and their rows do not fit into one reply. */
  private Optional<Answer> query(View view, List<BsonValue> ids, long at, boolean exact) {
    return exact
        ? run(view, ids, ReadCommands.concern(at, true))
        : aggregations.after(at, concern -> run(view, ids, concern));
  }

  private Optional<Answer> run(View view, List<BsonValue> ids, BsonDocument concern) {
    // answersByName: querying the view itself for these ids gives the same rows as running its
    // stages on the root.
    boolean byName = queriesViewsByName && view.query().answersByName();
    List<BsonDocument> pipeline = new ArrayList<>(List.of(Bson.of("$match", withIds(ids))));
    pipeline.addAll(byName ? List.of() : view.query().pipeline());
    RowIds rowIds = aggregations.rowIds(view);
    Map<String, List<Row>> byRoot = new HashMap<>();
    Aggregations.Read read =
        aggregations.run(
            byName ? view.name() : view.root(),
            pipeline,
            concern,
            /* readsAll= */ ids.size() < 2,
            document -> {
              RowIds.Identified it = rowIds.of(document);
              byRoot
                  .computeIfAbsent(CanonicalKey.of(it.part()), any -> new ArrayList<>(1))
                  .add(it.row());
            });
    List<Part> parts =
        ids.stream()
            .map(id ->
                new Part(id, inOrder(view, byRoot.getOrDefault(CanonicalKey.of(id), List.of()))))
            .toList();
    return Optional.of(new Answer(parts, read.readAt())).filter(any -> read.isComplete());
  }

  /**
   * Puts the rows of one root document into a repeatable order. Their ids in the target are
   * numbered in this order ({@code x}, {@code x#row2}, and so on), so every query must give the
   * same order. If MongoDB does not guarantee that, the rows are sorted by their contents. The
   * first field in which they differ is usually the id of a joined document, so a change of other
   * fields rarely renumbers them.
   */
  private static List<Row> inOrder(View view, List<Row> rows) {
    if (rows.size() < 2 || (view.way() instanceof Way.ByRow way && way.hasOrder())) {
      return rows;
    }
    return rows.stream()
        .map(row -> Map.entry(CanonicalKey.of(row.document()), row))
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  public static BsonDocument withIds(List<BsonValue> ids) {
    return Bson.of("_id", Bson.of("$in", new BsonArray(ids)));
  }
}
