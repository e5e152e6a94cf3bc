package dev.millrace.views.query;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import dev.millrace.checkpoint.internal.scope.DocumentFingerprints;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFingerprints;
import dev.millrace.source.Subset;
import dev.millrace.source.Views;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.privacy.RuleHashes;
import dev.millrace.views.plan.Catalog;
import dev.millrace.views.plan.FieldPath;
import dev.millrace.views.plan.Topology;
import dev.millrace.views.plan.UnsupportedViewException;
import dev.millrace.views.plan.View;
import dev.millrace.views.plan.ViewPlanner;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.bson.BsonDocument;
import org.bson.BsonInt32;

/**
 * The MongoDB views that a pipeline replicates, with the definitions that they had when this object
 * was created. Each view is either <em>usable</em>, with a plan for keeping its rows current in the
 * target, or <em>refused</em>, with the reason.
 */
public final class ResolvedViews {
  private final MongoSourceOptions options;
  private final Request request;
  private final Map<Namespace, View> usable = new TreeMap<>();
  private final Map<Namespace, Failure> refused = new TreeMap<>();

  /**
   * For each view, the names whose private fields its plan depends on. A rule of a collection that
   * the view reads can change the ids of its rows.
   */
  private final Map<Namespace, Set<String>> privateDependencies = new TreeMap<>();

  /** The collections and views that were looked up. */
  private final Set<String> names;

  private volatile boolean isOutdated;

  /**
   * The settings with which the views are resolved.
   *
   * @param options the source's options, in which the selected collections are the views
   * @param configured the configuration's settings for views, which can define views that the
   *     database does not have
   * @param interval how often to read a view whose rows can change without a change event
   * @param remembered the views that must be remembered whatever their stages are. The set must be
   *     thread-safe. {@code requireSingleRows} adds each view that turns out to have several rows
   *     for one root document.
   * @param usesDifferences false if no round would follow a load of totals, as in a comparison
   */
  public record Request(
      MongoSourceOptions options,
      Views configured,
      Topology topology,
      Duration interval,
      Set<Namespace> remembered,
      boolean usesDifferences,
      AbandonedTotals abandoned) {}

  /**
   * @throws com.mongodb.MongoException if the definitions cannot be read
   */
  public ResolvedViews(MongoClient client, Request request) {
    this(client, request, request.options().scope().patterns());
  }

  private ResolvedViews(MongoClient client, Request request, Collection<String> expected) {
    this.request = request;
    this.options = request.options();
    Catalog catalog = new Catalog(client.getDatabase(database()), expected);

    for (Namespace name : options.scope().named()) {
      try {
        View view = plan(catalog, name);
        usable.put(name, request.remembered().contains(name) ? view.remembered() : view);
      } catch (UnsupportedViewException e) {
        refused.put(name, refusal(name, e.code(), String.valueOf(e.getMessage())));
      }
    }
    this.names = Set.copyOf(catalog.asked());
  }

  private View plan(Catalog catalog, Namespace name) {
    Views.Definition defined = request.configured().defined().get(name.collection());
    Function<Boolean, View> planner =
        allowsDifferences ->
            new ViewPlanner(
                    catalog, request.topology(), name, defined, it -> privateFields(name, it))
                .plan(allowsDifferences);
    try {
      View view = planner.apply(request.usesDifferences());
      return abandonedBecause(view).isEmpty() ? view : planner.apply(false);
    } catch (MongoException | UnsupportedViewException e) {
      throw e;
    } catch (RuntimeException e) {
      // This throws again unless the error lies in the planning of differences.
      View plain = planner.apply(false);
      abandonTotals(plain, AbandonedTotals.reasonOf(e));
      return plain;
    }
  }

  /**
   * Resolves the views, and also asks MongoDB whether it accepts each view, which costs a request
   * for each.
   */
  public static ResolvedViews validated(MongoClient client, Request request) {
    ResolvedViews views = new ResolvedViews(client, request);
    views.refuseIfServerRejects(client, List.copyOf(views.usable.keySet()));
    return views;
  }

  private void refuseIfServerRejects(MongoClient client, Collection<Namespace> candidates) {
    Aggregations aggregations = new Aggregations(client, this, new ViewRules().queryLimit());
    for (Namespace name : candidates) {
      Optional<String> reason =
          Optional.ofNullable(usable.get(name)).flatMap(aggregations::rejection);
      if (reason.isPresent()) {
        usable.remove(name);
        refused.put(name, refusal(name, "MR-VIEW-REFUSED", "MongoDB rejects it: " + reason.get()));
      }
    }
  }

  private static Failure refusal(Namespace view, String code, String reason) {
    return new Failure.Fatal(
        code, "Millrace cannot keep view %s current, because %s".formatted(view, reason));
  }

  /**
   * Returns the views that were remembered when their last snapshot began. The checkpoint shows
   * that through a view's UUID, which Millrace derives from its name and whether it is remembered.
   *
   * @param stored the progress of the snapshots, from the checkpoint
   */
  public static List<Namespace> rememberedIn(CopyState stored) {
    return stored.collections().entrySet().stream()
        .filter(it -> View.uuid(it.getKey(), true).equals(it.getValue().uuid()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Checks a query result of a view that is not remembered. If one root document has several rows,
   * this marks the view as remembered, and throws an exception that restarts the pipeline. That
   * happens if the {@code localField} of an unwound join is an array, which the view's definition
   * does not show.
   */
  public void requireSingleRows(View view, Parts.Answer answer) {
    if (answer.parts().stream().anyMatch(it -> it.rows().size() > 1)) {
      request.remembered().add(view.name());
      throw restart(
          "view %s has several rows for one document, which get numbers".formatted(view.name()));
    }
  }

  /** Makes later starts keep this view in another way than by differences. */
  public void abandonTotals(View view, String reason) {
    request.abandoned().add(view, reason);
  }

  /** The reason that {@link #abandonTotals} was given for this view. */
  public Optional<String> abandonedBecause(View view) {
    return request.abandoned().reasonFor(view);
  }

  /** Returns the exception that restarts the pipeline, with this view read by group. */
  public MillraceException readByGroup(View view, String reason) {
    abandonTotals(view, reason);
    return restart("view %s will be read by group, because %s".formatted(view.name(), reason));
  }

  /** Whether a view needs another plan, for which the pipeline restarts. */
  public boolean isOutdated() {
    return isOutdated;
  }

  private MillraceException restart(String reason) {
    isOutdated = true;
    return new MillraceException(new Failure.Again("MR-VIEW-CHANGED", reason), null);
  }

  /** Returns the stored snapshot progress, with each view's name replaced by that of its root. */
  public CopyState ofRoots(CopyState stored) {
    Map<Namespace, CollectionCopy> roots = new HashMap<>();
    stored
        .collections()
        .forEach((name, it) ->
            roots.put(Optional.ofNullable(usable.get(name)).map(View::root).orElse(name), it));
    return stored.with(roots);
  }

  private List<FieldPath> privateFields(Namespace view, String collection) {
    privateDependencies
        .computeIfAbsent(view, any -> new TreeSet<>(Set.of(view.collection())))
        .add(collection);
    return options.privateFields().of(new Namespace(database(), collection), false).stream()
        .map(it -> FieldPath.of(it.path()))
        .toList();
  }

  public String database() {
    return Objects.requireNonNull(options.scope().database());
  }

  public MongoSourceOptions options() {
    return options;
  }

  public Topology topology() {
    return request.topology();
  }

  public Duration interval() {
    return request.interval();
  }

  public Map<Namespace, View> usable() {
    return usable;
  }

  /** The views that Millrace cannot keep current, each with the reason. */
  public Map<Namespace, Failure> refused() {
    return refused;
  }

  /** The names of the pipeline's views, and of all collections and views that they read. */
  public Set<String> names() {
    return names;
  }

  /** Restarts the pipeline if the definition of a view has changed in the database. */
  public void requireCurrent(MongoClient client) {
    ResolvedViews now = new ResolvedViews(client, request, names);
    now.refuseIfServerRejects(client, refused.keySet());
    if (!now.names.equals(names) || !now.scope().equals(scope())) {
      throw restart("the definition of a view has changed");
    }
  }

  /**
   * Returns a fingerprint of what the pipeline replicates, in the format of {@link
   * dev.millrace.source.Source#scope}. It includes each view's definition. The checkpoint stores
   * it, so that a later start notices which views have changed.
   */
  public String scope() {
    StoredScope ofSettings = new StoredScope(options.fingerprint());
    DocumentFingerprints documents = ofSettings.rules();
    SequencedMap<String, String> byView = new LinkedHashMap<>();
    // others() is the fingerprint of the general settings: filter, projection and private fields.
    StringBuilder others = new StringBuilder(documents.others());
    for (Namespace name : options.scope().named()) {
      View view = usable.get(name);
      String definition = view == null ? "0" : view.fingerprint();
      byView.put(name.toString(), DocumentFingerprints.ofView(documents.others(), definition));
      // If the configuration defines the view, editing that definition changes the settings, as
      // editing a projection does. So add it to the fingerprint of the general settings too.
      Optional.ofNullable(request.configured().defined().get(name.collection()))
          .ifPresent(it -> others.append('+').append(View.fingerprint(it)));
    }
    return ofSettings
        .withRulesOfViews(new DocumentFingerprints(others.toString(), new TreeMap<>(byView)))
        .text();
  }

  /** The views whose rows come from this collection or view. */
  public Set<Namespace> readersOf(Namespace input) {
    return privateDependencies.entrySet().stream()
        .filter(it -> it.getValue().contains(input.collection()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  public PrivateFingerprints privateFingerprints() {
    return RuleHashes.ofViews(options.privateFields(), privateDependencies);
  }

  /** The options for a change stream that follows everything that the views read. */
  public MongoSourceOptions ofInputs() {
    return optionsFor(names, Subset.ALL, PreImage.WHEN_AVAILABLE);
  }

  /**
   * The options with which {@code millrace check} tests the collections that the views read. Unlike
   * {@link #ofInputs}, they leave out views and time series, and request no pre-images.
   */
  public MongoSourceOptions ofCollections() {
    List<String> collections =
        usable.values().stream()
            .flatMap(it -> it.inputs().stream())
            .filter(it -> it.hasEvents)
            .map(it -> it.collection)
            .toList();
    // If the views read no ordinary collection, check the whole database.
    return optionsFor(
        collections.isEmpty() && !usable.isEmpty() ? List.of("*") : collections,
        Subset.ALL,
        PreImage.OFF);
  }

  /** The options of a reader of the root collections' ids. */
  public MongoSourceOptions ofRootIds() {
    List<String> roots = usable.values().stream().map(it -> it.root().collection()).toList();
    return optionsFor(
        roots,
        new Subset(new BsonDocument(), new BsonDocument("_id", new BsonInt32(1))),
        PreImage.OFF);
  }

  private MongoSourceOptions optionsFor(
      Collection<String> collections, Subset subset, PreImage images) {
    // An empty list would select all collections, so use the names of the views in that case.
    Collection<String> patterns = collections.isEmpty() ? options.scope().patterns() : collections;
    return new MongoSourceOptions(
        options.uri(),
        new Scope(database(), List.copyOf(new TreeSet<>(patterns)), options.scope().own()),
        subset,
        EnumSet.allOf(Operation.class),
        FullDocument.DELTA,
        images,
        0);
  }
}
