package dev.millrace.views.remembered;

import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.DividedStages;
import dev.millrace.views.plan.FieldPath;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.bson.BsonValue;

/** Keeps a top list of root documents. Running the view on its leaders gives all its rows. */
record TopDocuments(DividedStages.TopList list, Leaders leaders) implements Totals {
  @Override
  public void load(TotalQueries queries) {
    List<BsonValue> best = new ArrayList<>();
    queries.run(leaders.ranking, it -> best.add(Bson.id(ExactBson.document(it))));
    leaders.load(best.iterator(), (ids, each) -> queries.onIds(ids, leaders.ranking, each));
  }

  @Override
  public String update(Round round, Rows rows) {
    TotalQueries queries = round.present();
    boolean hasReserve =
        leaders.update(
            round.roots().byKey(), (ids, each) -> queries.onIds(ids, leaders.ranking, each));
    if (!hasReserve) {
      load(queries);
    }
    rows.replace(null, each -> readRows(queries, each));
    return hasReserve || hasIndex(queries)
        ? ""
        : "the changes have used up its reserve of rows. An index for its $sort avoids that";
  }

  @Override
  public boolean give(Rows rows, TotalQueries queries) {
    return rows.areResultOf(each -> readRows(queries, each));
  }

  private void readRows(TotalQueries queries, Consumer<RawValue> each) {
    queries.onIds(leaders.best(), queries.view().query().pipeline(), each);
  }

  private boolean hasIndex(TotalQueries queries) {
    return queries.hasIndex(
        List.of(FieldPath.of(list.before().getLast().getDocument("$sort").getFirstKey())));
  }
}
