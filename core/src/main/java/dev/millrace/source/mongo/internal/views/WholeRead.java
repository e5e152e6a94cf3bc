package dev.millrace.source.mongo.internal.views;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.internal.connection.MongoFailures;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.function.Consumer;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** Reads all rows of one view into its {@link RowStore}. */
final class WholeRead {
  private final View view;
  private final ResolvedViews views;
  private final MongoClient client;
  private final Aggregations aggregations;
  private final ViewQueries ofRoots;
  private final @Nullable RangeTotals totals;

  /**
   * @param client must wait longer for a reply than {@code limit}
   */
  WholeRead(View view, ResolvedViews views, MongoClient client, Duration limit, ViewRules rules) {
    this.view = view;
    this.views = views;
    this.client = client;
    this.aggregations = new Aggregations(client, views, limit);
    this.ofRoots = new ViewQueries(new Aggregations(client, views, rules.queryLimit()), false);
    this.totals =
        view.way() instanceof Way.ByRanges way
            ? new RangeTotals(view, way, aggregations, rules)
            : null;
  }

  /**
   * Leaves the store as it was if it fails.
   *
   * @param after the cluster time at or after which to read
   * @throws UnreadableViewException if MongoDB cannot compute the view
   */
  Aggregations.Read into(RowStore store, long after, boolean notesChanges) {
    try {
      return aggregations.after(
          after,
          concern -> {
            try (RowStore.Load load = store.new Load()) {
              Aggregations.Read read =
                  view.way() instanceof Way.ByRow ? byRoots(load, after) : atOnce(load, concern);
              // A joined view that was dropped reads as empty, and a new one can have private
              // values.
              views.requireCurrent(client);
              load.commit(notesChanges);
              return read;
            }
          });
    } catch (MongoCommandException | MongoExecutionTimeoutException e) {
      if (e.getCode() != Aggregations.PLAN_KILLED) {
        MongoFailures.throwIfWorthRetrying(e);
      }
      throw new UnreadableViewException(
          "MR-VIEW-FAILS: the rows of view %s stay as they are, because MongoDB cannot compute it: %s. Correct the view or its documents; Millrace tries again"
              .formatted(view.name(), aggregations.reason(e)));
    }
  }

  /**
   * Computes the view's ranges, if it has any, at the time of a read that took {@code readNanos}.
   */
  void loadRanges(Aggregations.Read read, long readNanos) {
    if (totals != null) {
      MongoCollection<?> root =
          client.getDatabase(views.database()).getCollection(view.root().collection());
      totals.load(read.exactlyAt(), readNanos, root::estimatedDocumentCount);
    }
  }

  /** Replaces all rows with {@link RangeTotals#results}, or leaves them if that fails. */
  void fromRanges(RowStore store, KeyChanges changes) {
    try (RowStore.Load load = store.new Load()) {
      Objects.requireNonNull(totals).results(changes, adding(load));
      if (!view.query().joinedViews().isEmpty()) {
        aggregations.requireSameDefinitions();
      }
      load.commit(true);
    }
  }

  private Aggregations.Read atOnce(RowStore.Load load, BsonDocument concern) {
    return aggregations.run(view, view.query().pipeline(), concern, adding(load));
  }

  private Consumer<RawValue> adding(RowStore.Load load) {
    RowIds ids = aggregations.rowIds(view);
    return result -> {
      RowIds.Identified it = ids.of(result);
      load.add(it.part(), it.row());
    };
  }

  /** Short queries, so that a document that fails costs only its own rows. */
  private Aggregations.Read byRoots(RowStore.Load load, long after) {
    long readAt = after;
    try (KeyReads keys = new KeyReads(client, views)) {
      Iterator<BsonDocument> roots =
          keys.present(view.inputs().getFirst(), new BsonDocument(), after);
      SequencedSet<BsonValue> ids = new LinkedHashSet<>();
      while (roots.hasNext() || !ids.isEmpty()) {
        while (ids.size() < ViewQueries.MAX_IDS && roots.hasNext()) {
          ids.add(roots.next().get("_id", BsonNull.VALUE));
        }
        Parts.Answer answer = ofRoots.rows(view, List.copyOf(ids), after, false);
        for (Parts.Part part : answer.parts()) {
          RawValue root = RawValue.of(ids.removeFirst());
          part.rows().forEach(row -> load.add(root, row));
        }
        readAt = ClusterTime.later(readAt, answer.readAt());
      }
    }
    return new Aggregations.Read(ClusterTime.NONE, readAt, true);
  }
}
