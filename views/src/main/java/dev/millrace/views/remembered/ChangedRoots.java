package dev.millrace.views.remembered;

import dev.millrace.model.ExactBson;
import dev.millrace.source.mongo.protocol.ReadCommands;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.Input;
import dev.millrace.views.plan.View;
import dev.millrace.views.query.Aggregations;
import dev.millrace.views.query.ParentQuery;
import dev.millrace.views.query.ViewQueries;
import dev.millrace.views.query.ViewRules;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * Finds the root documents whose share of a total differs between two cluster times. Unlike {@code
 * AffectedRows}, it reads at exactly these times: a later write must not hide a document.
 */
final class ChangedRoots {
  private final View view;
  private final Aggregations aggregations;
  private final ViewRules rules;
  private final long at;
  private final Runnable watch;
  private final Consumer<BsonDocument> found;

  /**
   * @param present reads at the later of the two times
   * @param found gets queries that together match the root documents at that time
   */
  ChangedRoots(TotalQueries present, Consumer<BsonDocument> found) {
    this.view = present.view();
    this.aggregations = present.aggregations();
    this.rules = present.rules();
    this.at = present.at();
    this.watch = present.watch();
    this.found = found;
  }

  /** Follows the documents of a joined input that have changed after the time {@code before}. */
  void follow(Input input, List<BsonValue> ids, long before) {

    for (List<BsonValue> some : rules.pagesOf(ids)) {
      toRoots(input, ViewQueries.withIds(some), rules.timesOfJoinKeys(before, at));
    }
  }

  private void toRoots(Input input, BsonDocument filter, List<Long> times) {
    Input.Link link = input.link;
    if (link == null) {
      found.accept(filter);
      return;
    }
    BsonDocument fields = new BsonDocument();
    link.equalities().forEach(it -> fields.put(it.own().field().first(), Bson.ONE));
    Set<BsonDocument> page = new LinkedHashSet<>();
    for (long time : times) {
      read(
          input,
          filter,
          fields,
          time,
          keys -> {
            page.add(keys);
            if (page.size() == ViewQueries.MAX_IDS) {
              toParents(input, link, page.iterator());
              page.clear();
            }
          });
    }
    toParents(input, link, page.iterator());
  }

  private void toParents(Input input, Input.Link link, Iterator<BsonDocument> keys) {
    while (keys.hasNext()) {
      ParentQuery query = new ParentQuery(input, link, rules);
      while (!query.isFull() && keys.hasNext()) {
        query.add(keys.next());
      }
      toRoots(link.parent(), link.parent().narrowed(query.filter()), List.of(at));
    }
  }

  private void read(
      Input input,
      BsonDocument filter,
      BsonDocument fields,
      long time,
      Consumer<BsonDocument> each) {
    watch.run();
    aggregations.run(
        view.collectionOf(input),
        List.of(Bson.of("$match", filter), Bson.of("$project", fields)),
        ReadCommands.concern(time, true),
        /* readsAll= */ true,
        it -> each.accept(ExactBson.document(it)));
  }
}
