package dev.millrace.views.plan;

import dev.millrace.model.Namespace;
import dev.millrace.source.Leeway;
import dev.millrace.source.Views;
import dev.millrace.views.plan.ViewReader.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the cheapest {@link Way} that is certain to keep a target table equal to one MongoDB
 * view. After a change, Millrace can compute the affected rows ({@code ByRow}), the affected groups
 * ({@code ByGroup}), the changed documents ({@code ByDifferences}), or all rows ({@code Whole}).
 */
public final class ViewPlanner {
  private final Catalog catalog;
  private final Topology topology;
  private final Namespace name;
  private final Views.@Nullable Definition defined;

  /** Has parsed the view's definition, and lists the reasons that rule out the cheaper ways. */
  private final ViewReader facts;

  /** The parsed stages of the view. They show where each field of a row comes from. */
  private final Flow flow;

  /**
   * The view's aggregation stages as BSON. Each step has two forms: {@code written} is the user's
   * text, and {@code resolved} has the stages of joined views in place of their names. Its {@code
   * from} and {@code to} are the range of its parsed stages in {@code flow}.
   */
  private final List<Step> steps;

  private final PrivateValues privateValues;

  /**
   * The stages that Millrace sends to MongoDB, which are the view's stages with some additions.
   *
   * @param ids how the resulting rows get their ids in the target
   * @param showsPart whether each row shows the id of its root document or group
   */
  private record Rewritten(List<BsonDocument> pipeline, View.Ids ids, boolean showsPart) {}

  /**
   * Parses and checks the definition of a view.
   *
   * @param defined the view's definition from Millrace's configuration; null if the view is defined
   *     in MongoDB
   * @param privateFields returns the private fields of the collection or view with a given name.
   *     The real values of these fields must not reach the target
   * @throws UnsupportedViewException if the view is missing, is not valid, or reveals a private
   *     value
   */
  public ViewPlanner(
      Catalog catalog,
      Topology topology,
      Namespace name,
      Views.@Nullable Definition defined,
      Function<String, List<FieldPath>> privateFields) {
    this.catalog = catalog;
    this.topology = topology;
    this.name = name;
    this.defined = defined;
    facts = new ViewReader(catalog);
    flow = facts.read(name.collection(), defined);
    steps = withoutFinalSorts(facts.steps, flow);
    privateValues = new PrivateValues(name.collection(), flow, privateFields);
    privateValues.refuseRevealing();
  }

  /**
   * Removes each {@code $sort} that affects only the order of the result, and disables it in {@code
   * flow} too. A table has no order, so a sort matters only before a stage such as {@code $limit}
   * or {@code $group}.
   */
  private static List<Step> withoutFinalSorts(List<Step> all, Flow flow) {
    List<Step> kept = new ArrayList<>(all);
    for (int i = all.size() - 1; i >= 0 && Stages.PER_DOCUMENT.contains(all.get(i).name()); i--) {
      if (all.get(i).name().equals("$sort")) {
        flow.stages().set(kept.remove(i).from(), new Stage.Selection(Fields.NONE));
      }
    }
    return kept;
  }

  public View plan(boolean allowsDifferences) {
    View plain = choose(allowsDifferences);
    View view =
        allowsDifferences && plain.way() instanceof Way.Whole
            ? byDifferences(plain).orElseGet(() -> withObstacleToDifferences(plain))
            : plain;
    FieldTrace.noteUsedFields(flow);
    if (view.isTimed() || !facts.reasonsForWhole.isEmpty()) {
      // The result of a filter can then depend on the time or a collation, and an insert into a
      // capped collection removes other documents.
      view.inputs().forEach(it -> it.filters.clear());
    }
    return view;
  }

  /**
   * Differences need a replica set. On shards, a transaction can be visible before its events, so a
   * read just before them may not show the former state.
   */
  private boolean rulesOutDifferences(View view) {
    return topology != Topology.REPLICA_SET || view.isTimed() || !facts.reasonsForWhole.isEmpty();
  }

  private Optional<View> byDifferences(View view) {
    if (rulesOutDifferences(view)) {
      return Optional.empty();
    }
    Optional<DividedStages.Grouping> grouping = DividedStages.Grouping.of(view.query().pipeline());
    DividedStages stages = grouping.isPresent() ? grouping.get() : topList(written()).orElse(null);
    if (stages == null || grouping.filter(this::listsValuesOfIndex).isPresent()) {
      return Optional.empty();
    }
    if (!reasonsAgainstRowsOf(stages.before()).isEmpty()) {
      return Optional.empty();
    }
    List<Input> inputs =
        flow.between(0, steps.get(stages.before().size()).from()).inputs().toList();
    boolean followsLaterJoins =
        view.way() instanceof Way.ByGroup && facts.reasonsAgainstRows.size() == 1;
    for (Input input : view.inputs()) {
      // ChangedRoots reads the keys of joins itself.
      input.keys = List.of(FieldPath.ID);
      boolean isFollowed =
          inputs.contains(input) || (followsLaterJoins && input.leadsTo(flow.input()));
      input.link = isFollowed ? input.link : null;
    }
    // With a join before its $sort, a group could change its rank without changing itself.
    Optional<DividedStages.TopList> topGroups =
        grouping
            .flatMap(it -> topList(it.after()))
            .filter(it -> it.before().stream().noneMatch(stage -> stage.containsKey("$lookup")));
    Optional<GroupKey> key =
        Optional.of(steps.subList(0, stages.before().size() + 1))
            .filter(it -> it.getLast().name().equals("$group"))
            .flatMap(it -> GroupKey.of(flow, it));
    return Optional.of(
        view.readBy(new Way.ByDifferences(stages, topGroups, key, inputs, view.way())));
  }

  /** Returns the top list of these stages, if each candidate reaches the sort once, with its id. */
  private Optional<DividedStages.TopList> topList(List<BsonDocument> stages) {
    return DividedStages.TopList.of(stages)
        .filter(it -> it.before().stream().noneMatch(stage -> stage.containsKey("$unwind")))
        .filter(it ->
            new ViewReader(catalog)
                .read(name.collection(), new Views.Definition(flow.input().collection, it.before()))
                .keepsId());
  }

  /** MongoDB answers such a view from one index entry for each group, but a load reads them all. */
  private boolean listsValuesOfIndex(DividedStages.Grouping it) {
    return it.accumulators().isEmpty()
        && it.before().isEmpty()
        && catalog.indexes(flow.input().collection).stream()
            .anyMatch(
                index -> Bson.reference(index.getDocument("key").getFirstKey()).equals(it.key()));
  }

  /** The stage that rules out the other ways, such as a $limit, is often not the one to change. */
  private View withObstacleToDifferences(View whole) {
    if (rulesOutDifferences(whole)) {
      return whole;
    }
    return ObstaclesToDifferences.in(written())
        .or(() ->
            reasonsAgainstRowsOf(written().subList(0, DividedStages.firstOfSeveral(written())))
                .stream()
                .findFirst())
        .map(it -> whole.readBy(new Way.Whole(it, false)))
        .orElse(whole);
  }

  private List<String> reasonsAgainstRowsOf(List<BsonDocument> firstStages) {
    ViewReader reader = new ViewReader(catalog);
    reader.read(name.collection(), new Views.Definition(flow.input().collection, firstStages));
    return reader.reasonsAgainstRows;
  }

  private View choose(boolean allowsDifferences) {
    if (topology == Topology.SCANNED) {
      // The pipeline repeats snapshots instead of following a change stream.
      return whole("the pipeline scans", true);
    }
    if (!facts.reasonsForTimer.isEmpty()) {
      return whole(facts.reasonsForTimer.getFirst(), true);
    }
    if (!facts.reasonsForWhole.isEmpty()) {
      return whole(facts.reasonsForWhole.getFirst(), false);
    }
    if (facts.reasonsAgainstRows.isEmpty()) {
      return byRow();
    }
    List<Step> multiDocumentSteps =
        steps.stream().filter(it -> !Stages.PER_DOCUMENT.contains(it.name())).toList();
    if (multiDocumentSteps.isEmpty()) {
      return whole(facts.reasonsAgainstRows.getFirst(), false);
    }
    Optional<Step> other =
        multiDocumentSteps.stream().filter(it -> !it.name().equals("$group")).findFirst();
    if (other.isPresent()) {
      return whole("it has the stage " + other.get().name(), false);
    }
    return multiDocumentSteps.size() == 1
        ? byGroup(steps.indexOf(multiDocumentSteps.getFirst()), allowsDifferences)
        : whole("it has a second $group", false);
  }

  /**
   * Plans a view in which a change needs only the rows of the affected root documents to be
   * computed again. The view must be remembered if one document can have several rows, if rows do
   * not have their document's id, or if the affected rows cannot always be found.
   */
  private View byRow() {
    Rewritten stages = rewrite(0, Step::resolved);
    if (!stages.showsPart()) {
      return whole("its rows do not show which document they come from", false);
    }
    boolean multipliesRows = false;
    boolean hasOrder = true;
    for (Step step : steps) {
      // Any $group here groups by the root document's _id, so it merges that document's rows into
      // one again.
      multipliesRows &= !step.name().equals("$group");
      if (flow.stages().get(step.from()) instanceof Stage.Unwind unwind) {
        Optional<Stage.Join> join = flow.between(0, step.from()).joinAt(unwind.array());
        multipliesRows |= join.filter(it -> it.isSingle().getAsBoolean()).isEmpty();
        hasOrder &= join.isEmpty();
      }
    }
    List<Input> inputs = flow.inputs().toList();
    // How two correct results of the view may differ: in array order or in rounding.
    Leeway leeway = StableOrder.leewayOf(written());
    boolean groups = Bson.mentions(new BsonArray(stages.pipeline()), Set.of("$group"));
    // Whether querying the view itself for some ids gives the same rows as running these stages on
    // the root collection.
    boolean answersByName =
        defined == null
            && flow.keepsId()
            && stages
                .pipeline()
                .equals(steps.stream().flatMap(it -> it.resolved().stream()).toList())
            && inputs.stream().noneMatch(it -> it.isSorted);
    return new View(
        name,
        inputs,
        // The leeway is needed only with a $group or shards. A single server returns the
        // documents that a join matches in the same order each time, but shards do not.
        new View.Query(
            stages.pipeline(),
            null,
            Map.of(),
            groups || topology == Topology.SHARDED ? leeway : Leeway.NONE,
            answersByName),
        new Way.ByRow(hasOrder),
        stages.ids(),
        multipliesRows
            || stages.ids() != View.Ids.OF_PART
            || inputs.stream().anyMatch(this::mayMissAffectedRows));
  }

  /**
   * Whether it can be impossible to find the rows that an insert, update or delete in this joined
   * collection affects. That happens if the document's former join values are unknown, or if the
   * view can compute a null join value from a stored field that is not null ({@code mayLack}). Such
   * a view should be remembered: it is then read whole, and only the differences are written.
   * Otherwise each such change would cause a snapshot.
   */
  private boolean mayMissAffectedRows(Input input) {
    Input.Link link = input.link;
    if (link == null || input.keys.equals(List.of(FieldPath.ID))) {
      return false;
    }
    return lacksFormerKeys(input, topology, catalog)
        || link.equalities().stream().allMatch(it -> it.ofParent().mayLack());
  }

  /**
   * Whether it is impossible to learn by which values a document was joined or grouped before a
   * change. On a replica set, Millrace can read the document as of the cluster time just before the
   * event. On a sharded cluster, that read may already show the new values, because a transaction
   * can be visible before the time of its events. So pre-images are needed there, unless the values
   * are in the {@code _id}, which never changes.
   */
  public static boolean lacksFormerKeys(Input input, Topology topology, Catalog catalog) {
    return topology == Topology.SHARDED
        && !input.hasKeyInId()
        && !catalog.storesPreImages(input.collection);
  }

  /** Plans a view whose only {@code $group} is at the index {@code group} of {@code steps}. */
  private View byGroup(int group, boolean allowsDifferences) {
    Rewritten stages = rewrite(group + 1, it -> List.of(it.written()));
    Optional<GroupKey> key = GroupKey.of(flow, steps.subList(0, group + 1));
    if (key.isEmpty() || !stages.showsPart()) {
      return whole(
          "its $group is not by a stored field of its collection, or by the period of a date",
          false);
    }
    View view = rememberedView(stages, new Way.ByGroup(key.get()));
    Optional<View> cheaper = allowsDifferences ? byDifferences(view) : Optional.empty();
    if (cheaper.isPresent()) {
      return cheaper.get();
    }
    flow.input().keys = key.get().storedFields();
    // A document that is joined before the $group can be in most groups, so only later joins are
    // followed. The $group itself is one of the reasons against rows.
    Flow unfollowed =
        facts.reasonsAgainstRows.size() == 1 ? flow.between(0, steps.get(group).from()) : flow;
    unfollowed.inputs().forEach(it -> it.link = null);
    flow.inputs().filter(it -> !it.leadsTo(flow.input())).forEach(it -> it.link = null);
    return view;
  }

  /**
   * Plans a view that is always read whole. {@code isTimed} means that a timer also starts reads,
   * because its rows can change without an event.
   */
  private View whole(String reason, boolean isTimed) {
    int afterGroups = steps.size();
    while (afterGroups > 0 && !Stages.GROUPING.contains(steps.get(afterGroups - 1).name())) {
      afterGroups--;
    }
    return rememberedView(
        rewrite(afterGroups, it -> List.of(it.written())), new Way.Whole(reason, isTimed));
  }

  private View rememberedView(Rewritten stages, Way way) {
    List<BsonDocument> all = new ArrayList<>(written());
    facts.joinedViews.values().forEach(it -> all.addAll(it.pipeline()));
    View.Query query =
        new View.Query(
            stages.pipeline(), collation(), facts.joinedViews, StableOrder.leewayOf(all), false);
    return new View(name, flow.inputs().toList(), query, way, stages.ids(), true);
  }

  private List<BsonDocument> written() {
    return steps.stream().map(Step::written).toList();
  }

  /**
   * Returns the collation with which a query of the root collection behaves like the view; null if
   * none is needed. A query inherits the collection's collation by default, but a view does not.
   */
  private @Nullable BsonDocument collation() {
    String top = defined == null ? name.collection() : defined.on();
    if ((defined == null || catalog.view(top).isPresent())
        && catalog.options(top).get("collation") instanceof BsonDocument own) {
      return own;
    }
    return catalog.options(flow.input().collection).containsKey("collation")
        ? Bson.of("locale", new BsonString("simple"))
        : null;
  }

  /**
   * Adds the stages that give rows their ids, and a stable order.
   *
   * @param first the index of the step whose incoming documents have the id of their part as {@code
   *     _id}
   * @param form selects the written or the resolved form of a step
   */
  private Rewritten rewrite(int first, Function<Step, List<BsonDocument>> form) {
    int from = first == 0 ? 1 : steps.get(first - 1).to();
    Flow rest = flow.between(from, flow.stages().size());
    // The index of the first step that removes or replaces _id; steps.size() if none does.
    int firstWithoutId = rest.keepsId() ? steps.size() : first;
    while (firstWithoutId < steps.size()
        && flow.between(from, steps.get(firstWithoutId).to()).keepsId()) {
      firstWithoutId++;
    }
    List<BsonDocument> pipeline = new ArrayList<>();
    List<BsonDocument> withoutId = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      (i < firstWithoutId ? pipeline : withoutId).addAll(form.apply(steps.get(i)));
    }
    // PartField carries the original _id through the remaining stages in a hidden field.
    boolean showsPart = withoutId.stream().allMatch(PartField::canPass);
    pipeline.addAll(withoutId.isEmpty() || !showsPart ? withoutId : PartField.through(withoutId));
    // OF_PART: a row gets the id of its part. OWN_OR_...: a row keeps the _id that the view gives
    // it, and only a row without an _id gets a hash of its contents, or the id of its part.
    View.Ids ids;
    if (withoutId.isEmpty()) {
      ids = View.Ids.OF_PART;
    } else if (!showsPart || privateValues.isIdPrivateAfter(from)) {
      ids = View.Ids.OWN_OR_HASH;
    } else {
      ids = rest.removesId() ? View.Ids.OF_PART : View.Ids.OWN_OR_OF_PART;
    }
    return new Rewritten(StableOrder.of(pipeline), ids, showsPart);
  }
}
