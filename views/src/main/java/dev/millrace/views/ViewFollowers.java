package dev.millrace.views;

import com.mongodb.client.MongoClient;
import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.views.plan.GroupKey;
import dev.millrace.views.plan.View;
import dev.millrace.views.plan.Way;
import dev.millrace.views.query.Aggregations;
import dev.millrace.views.query.DirectWork;
import dev.millrace.views.query.GroupParts;
import dev.millrace.views.query.GroupQueries;
import dev.millrace.views.query.KeyReads;
import dev.millrace.views.query.Parts;
import dev.millrace.views.query.ResolvedViews;
import dev.millrace.views.query.RootParts;
import dev.millrace.views.query.ViewQueries;
import dev.millrace.views.query.ViewRules;
import dev.millrace.views.query.ViewWork;
import dev.millrace.views.remembered.DifferenceParts;
import dev.millrace.views.remembered.RememberedView;
import dev.millrace.views.remembered.RememberedViews;
import dev.millrace.views.remembered.RememberedWork;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Puts together the {@link ViewFollower} that suits each view, and owns their sessions. */
final class ViewFollowers implements AutoCloseable {
  private final MongoClient client;
  private final ResolvedViews views;
  private final Aggregations aggregations;
  private final ViewRules rules;
  private final ViewBudget budget;
  private final List<KeyReads> sessions = new ArrayList<>();

  /** A backlog can have the same cause in each reply, which the log need not repeat. */
  private final WarnOnce warnings = new WarnOnce(ViewFollowers.class);

  ViewFollowers(MongoClient client, ResolvedViews views, ViewRules rules) {
    this.client = client;
    this.views = views;
    this.rules = rules;
    this.budget = new ViewBudget(rules::nanoTime);
    this.aggregations = new Aggregations(client, views, rules.queryLimit());
  }

  /** A follower for a pipeline. */
  ViewFollower delivering(View view, RememberedViews remembered) {
    if (!view.isRemembered()) {
      ViewWork work =
          new DirectWork(
              parts(view, () -> Long.MAX_VALUE),
              answer -> views.requireSingleRows(view, answer),
              warning(view, "MR-VIEW-SNAPSHOT", "view {view} needs a new snapshot, because {}"));
      return new ViewFollower(view, work, null, budget, rules);
    }
    RememberedView rows = remembered.of(view);
    ViewWork work =
        new RememberedWork(
            rows,
            view.way() instanceof Way.ByDifferences
                ? new DifferenceParts(rows, rules)
                : parts(view, rows::wholeNanos),
            view.isTimed() ? views.interval() : null,
            rules,
            warning(view, "MR-VIEW-WHOLE", "Millrace reads all of view {view} again, because {}"));
    return new ViewFollower(view, work, rows, budget, rules);
  }

  /**
   * A follower for {@code verify}, which needs to know only which ids may have changed. It reports
   * the first row of each part or, if that does not tell the ids, the whole view as outdated.
   */
  ViewFollower comparing(View view) {
    Parts parts = view.ids() == View.Ids.OF_PART ? parts(view, () -> Long.MAX_VALUE) : null;
    return new ViewFollower(
        view, new DirectWork(parts, answer -> {}, reason -> {}), null, budget, rules);
  }

  private @Nullable Parts parts(View view, LongSupplier wholeNanos) {
    return switch (view.way()) {
      case Way.ByRow any ->
          new RootParts(view, new ViewQueries(aggregations, false), newKeyReads(), rules);
      case Way.ByGroup(GroupKey key) ->
          new GroupParts(
              new GroupQueries(view, key, aggregations, rules), newKeyReads(), rules, wholeNanos);
      case Way.ByDifferences any -> null;
      case Way.Whole any -> null;
    };
  }

  /** Each thread needs its own, because a session serves one request at a time. */
  KeyReads newKeyReads() {
    sessions.add(new KeyReads(client, views));
    return sessions.getLast();
  }

  private Consumer<String> warning(View view, String code, String fact) {
    return reason -> {
      if (!reason.isEmpty()) {
        warnings.warn(Warning.of(code, fact, view.name(), reason));
      }
    };
  }

  @Override
  public void close() {
    sessions.forEach(KeyReads::close);
  }
}
