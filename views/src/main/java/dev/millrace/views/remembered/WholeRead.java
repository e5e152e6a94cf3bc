package dev.millrace.views.remembered;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.client.MongoClient;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.views.plan.View;
import dev.millrace.views.plan.Way;
import dev.millrace.views.query.Aggregations;
import dev.millrace.views.query.KeyReads;
import dev.millrace.views.query.Parts;
import dev.millrace.views.query.ResolvedViews;
import dev.millrace.views.query.RowIds;
import dev.millrace.views.query.ViewQueries;
import dev.millrace.views.query.ViewRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Consumer;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** Reads the rows of one view into its {@link RowStore}: all at once, or from its totals. */
final class WholeRead {
  private final View view;
  private final ResolvedViews views;
  private final MongoClient client;
  private final Aggregations aggregations;
  private final ViewQueries ofRoots;
  private final Optional<Differences> differences;

  /**
   * @param client must wait longer for a reply than {@code limit}
   */
  WholeRead(View view, ResolvedViews views, MongoClient client, Duration limit, ViewRules rules) {
    this.view = view;
    this.views = views;
    this.client = client;
    this.aggregations = new Aggregations(client, views, limit);
    this.ofRoots = new ViewQueries(new Aggregations(client, views, rules.queryLimit()), false);
    this.differences =
        view.way() instanceof Way.ByDifferences way
            ? Optional.of(new Differences(view, way, views, aggregations, rules))
            : Optional.empty();
  }

  /**
   * Leaves the store as it was if it fails.
   *
   * @param after the cluster time at or after which to read
   * @throws UnreadableViewException if MongoDB cannot compute the view
   */
  Aggregations.Read into(RowStore store, long after, boolean notesChanges) {
    // The events that this read covers will not reach the totals, so those must not stay.
    differences.ifPresent(Differences::discard);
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
          Warning.of(
                  "MR-VIEW-FAILS",
                  "the rows of view {view} stay as they are, because MongoDB cannot compute it: {}",
                  view.name(),
                  aggregations.reason(e))
              .advice("Correct the view or its documents; Millrace tries again"));
    }
  }

  Optional<Differences> differences() {
    return differences;
  }

  /** Lets totals use these rows. A query that fails leaves the store as it was. */
  Totals.Rows rowsIn(RowStore store) {
    return new Totals.Rows() {
      @Override
      public void replace(@Nullable List<BsonValue> groups, Totals.Query query) {
        replaceIn(store, groups, query);
      }

      @Override
      public boolean areResultOf(Totals.Query query) {
        try (RowStore.Load load = store.new Load()) {
          run(query, adding(load));
          return load.equalsPresentRows();
        }
      }
    };
  }

  private void replaceIn(RowStore store, @Nullable List<BsonValue> groups, Totals.Query query) {
    if (groups == null) {
      try (RowStore.Load load = store.new Load()) {
        run(query, adding(load));
        load.commit(true);
      }
      return;
    }
    // Only with the way by group does the store know the parts of rows, and not just their ids.
    boolean knowsParts = view.way().withoutDifferences() instanceof Way.ByGroup;
    Map<String, Parts.Part> parts = new HashMap<>();
    groups.forEach(it ->
        parts.put(
            CanonicalKey.of(it),
            new Parts.Part(knowsParts ? it : RowIds.asId(it), new ArrayList<>())));
    RowIds ids = aggregations.rowIds(view);
    run(
        query,
        result -> {
          RowIds.Identified it = ids.of(result);
          Objects.requireNonNull(parts.get(CanonicalKey.of(it.part()))).rows().add(it.row());
        });
    store.replace(List.copyOf(parts.values()));
  }

  private void run(Totals.Query query, Consumer<RawValue> each) {
    query.run(each);
    if (!view.query().joinedViews().isEmpty()) {
      aggregations.requireSameDefinitions();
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
