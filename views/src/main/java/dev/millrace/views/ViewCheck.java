package dev.millrace.views;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.internal.views.ViewState;
import dev.millrace.views.plan.Catalog;
import dev.millrace.views.plan.Input;
import dev.millrace.views.plan.OrderAdvice;
import dev.millrace.views.plan.Topology;
import dev.millrace.views.plan.View;
import dev.millrace.views.plan.ViewPlanner;
import dev.millrace.views.plan.Way;
import dev.millrace.views.query.IndexAdvice;
import dev.millrace.views.query.KeyReads;
import dev.millrace.views.query.ResolvedViews;
import dev.millrace.views.query.ViewRules;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Tells how each view is kept current, and what keeps it from being right or fast. */
public final class ViewCheck {

  private final ResolvedViews views;
  private final MongoDatabase database;
  private final Catalog catalog;

  public ViewCheck(MongoClient client, ResolvedViews views) {
    this.views = views;
    this.database = client.getDatabase(views.database());
    this.catalog = new Catalog(database, views.names());
  }

  /**
   * @throws com.mongodb.MongoException if the indexes cannot be read
   */
  public List<Finding> run() {
    Set<Finding> findings = new LinkedHashSet<>();
    IndexAdvice indexes = new IndexAdvice(catalog);
    views.refused().values().forEach(it -> findings.add(Finding.fault(it)));
    for (View view : views.usable().values()) {
      findings.add(Finding.ok("view " + view.name() + " is read " + way(view)));
      findings.addAll(indexes.of(view));
      findings.addAll(missingPreImages(view));
      OrderAdvice.of(view, views.topology()).ifPresent(findings::add);
    }
    if (views.refused().isEmpty()) {
      findings.addAll(unusedPrivateRules());
    }
    return List.copyOf(findings);
  }

  /** Describes the usable views. After {@link #run}, it needs no further request. */
  public List<ViewState> states() {
    return views.usable().values().stream().map(this::state).toList();
  }

  private ViewState state(View view) {
    List<String> missing =
        new IndexAdvice(catalog).of(view).stream().map(Finding::message).toList();
    return new ViewState(view.name(), view.way().title(), way(view), missing, Optional.empty());
  }

  private String way(View view) {
    String root = view.root().collection();
    String how =
        switch (view.way()) {
          case Way.ByRow any ->
              ": for a change, MongoDB computes the rows that depend on it. It depends on "
                  + view.inputs().stream()
                      .map(ViewCheck::withKeys)
                      .collect(Collectors.joining(", "));
          case Way.ByGroup any ->
              ": for a change of %s, MongoDB computes its former and its present group%s"
                  .formatted(
                      root,
                      unfollowed(view).isEmpty()
                          ? ""
                          : ", and for a change of %s the whole view".formatted(unfollowed(view)));
          case Way.ByDifferences it ->
              ": for a change of %s, MongoDB reads only the documents that it affects%s"
                  .formatted(
                      names(view, input -> true),
                      it.needsAllGroups() ? ", and runs the later stages on all groups" : "");
          case Way.Whole it when views.topology() == Topology.SCANNED ->
              ": MongoDB computes all of it for each scan";
          case Way.Whole it ->
              ", because %s: MongoDB computes all of it %s, for at most a tenth of the time"
                  .formatted(it.reason(), occasions(view));
        };
    return view.way().title()
        + how
        + views
            .abandonedBecause(view)
            .map(it -> ". Millrace no longer reads it by differences, because " + it)
            .orElse("");
  }

  private String occasions(View view) {
    StringJoiner all = new StringJoiner(" and ");
    if (view.isTimed()) {
      all.add("every %d s".formatted(views.interval().toSeconds()));
    }
    String followed = names(view, it -> true);
    if (!followed.isEmpty()) {
      all.add("after changes of " + followed);
    }
    return all.toString();
  }

  private static String unfollowed(View view) {
    return names(view, it -> !new ViewRules().leadsToRows(view, it));
  }

  private static String names(View view, Predicate<Input> isWanted) {
    return view.inputs().stream()
        .filter(isWanted)
        .filter(it -> it.hasEvents)
        .map(it -> it.collection)
        .distinct()
        .collect(Collectors.joining(", "));
  }

  private static String withKeys(Input input) {
    Input.Link link = input.link;
    if (link == null) {
      return input.collection;
    }
    return link.equalities().stream()
        .map(it ->
            "%s = %s.%s"
                .formatted(it.own().field(), link.parent().collection, it.ofParent().field()))
        .collect(Collectors.joining(" and ", input.collection + " (", ")"));
  }

  private List<Finding> missingPreImages(View view) {
    return view.inputs().stream()
        .filter(it -> new ViewRules().leadsToRows(view, it))
        .filter(it -> ViewPlanner.lacksFormerKeys(it, views.topology(), catalog))
        .map(it ->
            Warning.of(
                    "MR-VIEW-WHOLE",
                    "MongoDB computes all of view {view} after a delete in {collection}, or a change of its {field}, because a sharded cluster cannot tell the former value",
                    view.name(),
                    it.collection,
                    it.keys.getFirst())
                .advice("Run {}", KeyReads.enablingImages(it))
                .finding())
        .toList();
  }

  /**
   * A misspelled name would leave the fields readable. A rule may name a collection that no view
   * reads, because a later definition can read it.
   */
  private List<Finding> unusedPrivateRules() {
    Set<String> names = new HashSet<>(views.names());
    views.usable().keySet().forEach(it -> names.add(it.collection()));
    List<Field> rules = views.options().privateFields().fields();
    if (!rules.stream().allMatch(it -> appliesToAny(it, names))) {
      database
          .listCollectionNames()
          .authorizedCollections(true)
          .filter(Filters.ne("type", "view"))
          .into(names);
    }
    return rules.stream()
        .filter(rule -> !appliesToAny(rule, names))
        .map(rule ->
            Finding.fault(
                "MR-VIEW-PRIVATE",
                "`source.private.collections` names %s, which is neither a collection nor a view that the pipeline reads: correct the name"
                    .formatted(rule.collections())))
        .toList();
  }

  private boolean appliesToAny(Field rule, Set<String> names) {
    return names.stream().anyMatch(it -> rule.isIn(it) || rule.isIn(views.database() + "." + it));
  }
}
