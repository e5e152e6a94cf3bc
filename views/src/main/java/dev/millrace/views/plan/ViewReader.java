package dev.millrace.views.plan;

import dev.millrace.source.Views;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonNull;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Reads the definition of one view, and of the views that it names, into a {@link Flow}. On the way
 * it notes the facts from which {@link ViewPlanner} chooses how to keep the view current.
 */
final class ViewReader {
  /** Within the documents that are joined to one parent, these may look at several together. */
  private static final Set<String> SUMMARIES = Bson.operators("limit skip count group");

  private static final Set<String> NO_QUERIES = Bson.operators("out merge changeStream");

  /** Where stages stand, which decides what they may do in a view that is followed by row. */
  private enum Place {
    /** They make the rows. */
    ROWS,
    /** They get all documents of a joined collection, so each must be treated by itself. */
    BEFORE_KEY,
    /** They get only the documents that are joined to one parent. */
    AFTER_KEY
  }

  /**
   * A stage of the view, or of one that it is defined on.
   *
   * @param resolved what stands for it in {@link Flow#pipeline}
   * @param from the index of its first stage in the flow
   * @param to the index after its last one
   */
  record Step(BsonDocument written, List<BsonDocument> resolved, int from, int to) {
    String name() {
      return written.getFirstKey();
    }
  }

  final List<Step> steps = new ArrayList<>();

  /** The definitions of the views that joins and unions name. */
  final Map<String, Views.Definition> joinedViews = new TreeMap<>();

  /** Why the rows can change without an event. Each reason continues "…, because". */
  final List<String> reasonsForTimer = new ArrayList<>();

  /** Why no part of the view can be computed alone. */
  final List<String> reasonsForWhole = new ArrayList<>();

  /** Why a changed document does not lead to its rows. */
  final List<String> reasonsAgainstRows = new ArrayList<>();

  private final Catalog catalog;

  ViewReader(Catalog catalog) {
    this.catalog = catalog;
  }

  /**
   * @param defined the definition in the configuration; null for that of the database
   * @throws UnsupportedViewException if it does not exist, or is not valid
   */
  Flow read(String name, Views.@Nullable Definition defined) {
    if (defined != null) {
      return through(defined, Place.ROWS);
    }
    if (!catalog.has(name)) {
      throw new UnsupportedViewException(
          "MR-VIEW-ABSENT", "it does not exist. Create it, or correct its name");
    }
    return reading(name, Place.ROWS);
  }

  private Flow reading(String name, Place place) {
    BsonDocument options = catalog.options(name);
    boolean hasEvents = !options.containsKey("timeseries") && !name.startsWith("system.");
    if (!hasEvents) {
      reasonsForTimer.add("MongoDB reports no changes of " + name);
    }
    if (Catalog.isSet(options, "capped")) {
      reasonsForWhole.add(name + " is a capped collection");
    }
    if (options.containsKey("collation")) {
      reasonsForWhole.add(name + " has a collation");
    }
    Optional<Views.Definition> view = catalog.view(name);
    if (view.isEmpty()) {
      Flow stored = Flow.of(name);
      stored.input().hasEvents = hasEvents;
      return stored;
    }
    if (place != Place.ROWS) {
      joinedViews.put(name, view.get());
    }
    Flow flow = through(view.get(), place);
    flow.stages().add(new Stage.Named(name));
    return flow;
  }

  /** A stage without the name of a collection begins its pipeline with {@code $documents}. */
  private Flow readingOther(@Nullable BsonValue name) {
    if (name instanceof BsonString text) {
      return reading(text.getValue(), Place.BEFORE_KEY);
    }
    if (name != null) {
      reasonsForTimer.add("it reads another database");
    }
    Flow flow = Flow.empty(new Input(""));
    if (name instanceof BsonDocument other && other.get("coll") instanceof BsonString collection) {
      flow.stages().add(new Stage.Named(collection.getValue()));
    }
    return flow;
  }

  private Flow through(Views.Definition view, Place place) {
    Flow flow = reading(view.on(), place);
    view.pipeline().forEach(stage -> add(flow, stage, place));
    return flow;
  }

  private void add(Flow flow, BsonDocument stage, Place place) {
    if (stage.size() != 1) {
      throw invalid("a stage");
    }
    String name = stage.getFirstKey();
    if (NO_QUERIES.contains(name)) {
      throw new UnsupportedViewException(
          "MR-VIEW-REFUSED",
          name
              + " is not valid in a view. Remove that stage: Millrace follows the changes and writes the rows");
    }
    int from = flow.stages().size();
    try {
      Volatility.in(stage).ifPresent(it -> reasonsForTimer.add("it uses " + it));
      if (name.equals("$unwind") && place != Place.AFTER_KEY) {
        dropSorting(flow, Stages.unwind(Bson.body(stage)), place);
      }
      if (name.equals("$match")) {
        noteFilter(flow, stage.getDocument(name), place);
      }
      List<BsonDocument> resolved = resolve(flow, stage);
      flow.pipeline().addAll(resolved);
      if (place == Place.ROWS) {
        steps.add(new Step(stage, new ArrayList<>(resolved), from, flow.stages().size()));
      }
    } catch (BsonInvalidOperationException e) {
      throw invalid(name);
    }
    boolean isLocal =
        switch (place) {
          case ROWS -> name.equals("$group") && flow.keepsId();
          case BEFORE_KEY -> false;
          case AFTER_KEY -> SUMMARIES.contains(name);
        };
    if (!isLocal && !Stages.PER_DOCUMENT.contains(name)) {
      reasonsAgainstRows.add("it has the stage " + name);
    }
  }

  /** Notes a query that tests named fields of stored documents, whatever their parent is. */
  private static void noteFilter(Flow flow, BsonDocument query, Place place) {
    // A branch of $facet has the input of its flow, but does not begin at the collection.
    boolean isLeading =
        flow.stages().contains(new Stage.Named(flow.input().collection))
            && flow.pipeline().stream()
                .allMatch(it -> it.containsKey("$match") || it.containsKey("$sort"));
    boolean mayReadParent = place != Place.ROWS && Bson.mentions(query, Set.of("$expr"));
    Fields read = References.ofQuery(query);
    if (isLeading && !mayReadParent && !read.others() && !read.isNone()) {
      flow.input().filters.add(query);
    }
  }

  private static UnsupportedViewException invalid(String stage) {
    return new UnsupportedViewException(
        "MR-VIEW-REFUSED", stage + " is not valid. Try the pipeline with db.createView in mongosh");
  }

  /** Adds a stage to the flow, and returns what MongoDB gets for it. */
  private List<BsonDocument> resolve(Flow flow, BsonDocument stage) {
    BsonValue body = Bson.body(stage);
    switch (stage.getFirstKey()) {
      case "$lookup" -> {
        return join(flow, body.asDocument());
      }
      case "$graphLookup" -> flow.stages().add(graph(body.asDocument()));
      case "$unionWith" ->
          flow.stages().add(union(body.isString() ? Bson.of("coll", body) : body.asDocument()));
      case "$facet" -> flow.stages().add(facets(flow, body.asDocument()));
      default -> flow.stages().addAll(Stages.read(stage.getFirstKey(), body));
    }
    return List.of(stage);
  }

  private Stage union(BsonDocument body) {
    Flow other = readingOther(body.containsKey("db") ? body : body.get("coll"));
    Bson.stages(body.get("pipeline")).forEach(it -> add(other, it, Place.AFTER_KEY));
    return new Stage.Union(other);
  }

  private Stage facets(Flow flow, BsonDocument body) {
    Map<String, Flow> branches = new LinkedHashMap<>();
    body.forEach((name, stages) -> {
      Flow branch = Flow.empty(flow.input());
      Bson.stages(stages).forEach(it -> add(branch, it, Place.AFTER_KEY));
      branches.put(name, branch);
    });
    return new Stage.Facets(branches);
  }

  private Stage graph(BsonDocument body) {
    Flow joined = readingOther(body.get("from"));
    BsonValue start = body.get("startWith", BsonNull.VALUE);
    List<JoinKey> keys = List.of(JoinKey.ofFields(start, body.getString("connectToField"), joined));
    joined.input().joinedBy = keys;
    joined.stages().add(new Stage.Selection(Fields.ALL));
    joined.stages().add(connection(body));
    FieldPath as = FieldPath.of(body.getString("as").getValue());
    return new Stage.Join(as, joined, keys, Fields.NONE, Fields.NONE, () -> false);
  }

  /** Each of the two fields that connect a graph has values of the other, which can be private. */
  private static Stage connection(BsonDocument graph) {
    String from = graph.getString("connectFromField").getValue();
    String to = graph.getString("connectToField").getValue();
    BsonValue either = Bson.array(Bson.reference(from), Bson.reference(to));
    return Projections.set(Bson.of(from, either).append(to, either));
  }

  private List<BsonDocument> join(Flow flow, BsonDocument lookup) {
    Flow joined = readingOther(lookup.get("from"));
    Input input = joined.input();
    BsonDocument variables = lookup.getDocument("let", new BsonDocument());
    List<BsonDocument> stages = Bson.stages(lookup.get("pipeline"));
    List<JoinKey> keys = new ArrayList<>();
    if (lookup.containsKey("foreignField")) {
      BsonValue local = Bson.reference(lookup.getString("localField").getValue());
      keys.add(JoinKey.ofFields(local, lookup.getString("foreignField"), joined));
      joined.stages().add(new Stage.Selection(References.ofExpression(keys.getFirst().foreign())));
    }
    // After a stage such as $limit, a document can affect parents whose keys it does not have.
    List<JoinKey> leading = new ArrayList<>(keys);
    boolean isLeading = true;
    boolean hasEquality = !keys.isEmpty();
    for (BsonDocument stage : stages) {
      isLeading &= Stages.PER_DOCUMENT.containsAll(stage.keySet());
      keys.addAll(JoinKey.possibleIn(stage, variables, joined));
      List<JoinKey> found = JoinKey.ofStage(stage, variables, joined);
      hasEquality |= !found.isEmpty();
      leading.addAll(isLeading ? found : List.of());
      add(joined, stage, leading.isEmpty() ? Place.BEFORE_KEY : Place.AFTER_KEY);
    }
    input.joinedBy = hasEquality || scansForEachParent(variables, stages) ? leading : null;
    link(input, variables.containsKey("CURRENT") ? List.of() : leading, flow);

    FieldPath as = FieldPath.of(lookup.getString("as").getValue());
    Fields read = References.ofExpression(variables);
    flow.stages()
        .add(
            new Stage.Join(
                as, joined, keys, read, shown(variables, stages), () -> isSingle(joined, leading)));
    BsonDocument resolved = Bson.copy(lookup).append("from", new BsonString(input.collection));
    if (!joined.pipeline().isEmpty()) {
      return List.of(
          Bson.of("$lookup", resolved.append("pipeline", new BsonArray(joined.pipeline()))));
    }
    FieldPath local =
        FieldPath.of(lookup.getString("localField", new BsonString("_id")).getValue());
    input.isSorted = !local.equals(FieldPath.ID);
    return input.isSorted
        ? List.of(Bson.of("$lookup", resolved), StableOrder.ofMatches(as, local))
        : List.of(Bson.of("$lookup", resolved));
  }

  /** For a join without an equality: MongoDB caches it without variables, and indexes ranges. */
  private static boolean scansForEachParent(BsonDocument variables, List<BsonDocument> stages) {
    BsonArray filters =
        new BsonArray(stages.stream().filter(it -> it.containsKey("$match")).toList());
    return variables.keySet().stream().anyMatch(it -> References.hasVariable(filters, it))
        && !Bson.mentions(filters, Bson.operators("eq lt lte gt gte"));
  }

  private void link(Input joined, List<JoinKey> keys, Flow parent) {
    Optional<Input.Link> link =
        joined.collection.isEmpty() || keys.stream().anyMatch(JoinKey::needsViewByName)
            ? Optional.empty()
            : JoinKey.link(keys, parent);
    if (link.isEmpty()) {
      reasonsAgainstRows.add(
          "its $lookup of %s does not compare two stored fields"
              .formatted(joined.collection.isEmpty() ? "$documents" : joined.collection));
      return;
    }
    joined.link = link.get();
    joined.keys = link.get().equalities().stream().map(it -> it.own().field()).toList();
  }

  private boolean isSingle(Flow joined, List<JoinKey> keys) {
    List<FieldPath> compared = keys.stream().flatMap(it -> it.indexable().stream()).toList();
    return joined.pipeline().stream().anyMatch(ViewReader::leavesOne)
        || (joined.input().link != null
            && !compared.isEmpty()
            && catalog.isUnique(joined.input().collection, compared));
  }

  private static boolean leavesOne(BsonDocument stage) {
    return stage.containsKey("$count")
        || Stages.makesOneGroup(stage)
        || (stage.get("$limit") instanceof BsonNumber limit && limit.longValue() == 1);
  }

  /** Rows need no order, and MongoDB is faster if nothing stands before the $unwind of a join. */
  private void dropSorting(Flow flow, Stage.Unwind unwind, Place place) {
    int last = flow.stages().size() - 1;
    int step = steps.size() - 1;
    // A view that is followed by row loses its $sort stages, so they do not separate the two.
    for (; place == Place.ROWS && step >= 0 && steps.get(step).name().equals("$sort"); step--) {
      last--;
    }
    if (last >= 0
        && flow.stages().get(last) instanceof Stage.Join join
        && join.as().equals(unwind.array())
        && join.joined().input().isSorted
        && (place == Place.ROWS || join.isSingle().getAsBoolean())) {
      (place == Place.ROWS ? steps.get(step).resolved() : flow.pipeline()).removeLast();
      join.joined().input().isSorted = false;
    }
  }

  /** What the variables read that a stage can put into the joined documents. */
  private static Fields shown(BsonDocument variables, List<BsonDocument> stages) {
    BsonArray computing =
        new BsonArray(stages.stream().filter(it -> !it.containsKey("$match")).toList());
    return variables.entrySet().stream()
        .filter(
            it -> it.getKey().equals("CURRENT") || References.hasVariable(computing, it.getKey()))
        .map(it -> References.ofExpression(it.getValue()))
        .reduce(Fields.NONE, Fields::and);
  }
}
