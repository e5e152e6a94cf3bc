package dev.millrace.source.mongo.holds;

import dev.millrace.model.CopyState;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.fields.ScannedView;
import dev.millrace.source.mongo.fields.SourceFields;
import dev.millrace.source.mongo.holds.Doubt.CollectionRule;
import dev.millrace.source.mongo.holds.Doubt.FieldRule;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The settings that keep values from the target: private fields, projections that leave fields out,
 * and excluded collections. It derives the {@link Doubt}s about a collection from them.
 */
final class HidingRules {
  private static final String PRIVATE = "source.private";
  private static final String PER_COLLECTION = "source.per_collection";
  private static final String EXCLUDE = "source.exclude";

  private final Scope scope;
  private final PrivateFields privateFields;
  private final Subset subset;
  private final Bypass bypass;
  private final List<FieldRule> fieldRules;

  /** What each rule for collections would hide in a collection that it matches. */
  private final List<Doubt.MisspeltCollection> collectionRules = new ArrayList<>();

  HidingRules(MongoSourceOptions options, Bypass possible) {
    scope = options.scope();
    privateFields = options.privateFields();
    subset = options.subset();
    boolean leavesOutFields =
        Stream.concat(Stream.of(subset), subset.rules().stream().map(Subset.Rule::subset))
            .anyMatch(it -> !leftOutBy(it).isEmpty());
    boolean hasPrivateTokens = possible == Bypass.RESUME_TOKENS && !privateFields.isNone();
    bypass = leavesOutFields || hasPrivateTokens ? possible : Bypass.NONE;
    fieldRules =
        SourceFields.with(List.of(), options).stream()
            .filter(it -> it.use().hides())
            .map(FieldRule::new)
            .toList();
    privateFields
        .fields()
        .forEach(it -> addCollectionRule(PRIVATE + ".collections", it.collections(), it.names()));
    for (Subset.Rule rule : subset.rules()) {
      String written = nameOf(Namespace.parse(rule.collections()));
      leftOutBy(rule.subset()).forEach(it -> addCollectionRule(PER_COLLECTION, written, it));
    }
    scope.excluded().forEach(it -> addCollectionRule(EXCLUDE, it, List.of()));
  }

  private void addCollectionRule(String setting, String written, List<String> path) {
    // The configuration repeats a name that begins with the database, without that database.
    boolean isRepeated = !scope.isDeployment() && written.startsWith(scope.database() + ".");
    boolean isConfirmed =
        privateFields.isMeantAsWritten(written)
            || privateFields.isMeantAsWritten(scope.database() + "." + written);
    if (!written.equals("*") && !isRepeated && !isConfirmed) {
      collectionRules.add(
          new Doubt.MisspeltCollection(new CollectionRule(setting, written), withoutEvery(path)));
    }
  }

  boolean isEmpty() {
    return fieldRules.isEmpty() && collectionRules.isEmpty() && bypass == Bypass.NONE;
  }

  boolean dependOnNames() {
    return subset.projectsByName() || privateFields.dependOnNames();
  }

  /** The name by which the settings know a collection. */
  String nameOf(Namespace collection) {
    return scope.isDeployment() ? collection.toString() : collection.collection();
  }

  /** The rules for collections that match this one, and so are not misspelt. */
  Stream<CollectionRule> matching(Namespace collection) {
    return collectionRules.stream()
        .map(Doubt.MisspeltCollection::misspelt)
        .filter(it -> NamePattern.matches(it.written(), nameOf(collection)));
  }

  /** Leaves out the doubts that the user has answered in {@code as_written}. */
  List<Doubt> doubtsAbout(Namespace collection, Set<Namespace> formerNames) {
    List<Doubt> doubts = new ArrayList<>();
    fieldRules.stream()
        .filter(it -> it.field().appliesTo().test(collection))
        .forEach(it -> doubts.add(new Doubt.MisspeltField(it)));
    collectionRules.stream().filter(it -> mayMean(it.misspelt(), collection)).forEach(doubts::add);

    formerNames.stream().sorted().forEach(it -> doubts.addAll(lostByRename(it, collection)));
    if (!isAccepted(collection)) {
      cancelledIn(collection).forEach(it -> doubts.add(new Doubt.CancelledProjection(it)));
    }
    return doubts;
  }

  /**
   * Whether the collection has hidden fields that published resume tokens would show, if they are
   * in its shard key.
   */
  boolean guardsShardKeyOf(Namespace collection) {
    return bypass == Bypass.RESUME_TOKENS
        && !isAccepted(collection)
        && !namedAsHidden(collection).isEmpty();
  }

  /** Finds a field of the shard key that is hidden, or has a hidden field inside it. */
  Optional<Doubt> aboutShardKey(Namespace collection, Collection<String> keyFields) {
    return keyFields.stream()
        .map(it -> List.of(it.split("\\.", -1)))
        .filter(key -> !key.getFirst().equals("_id"))
        .filter(key ->
            namedAsHidden(collection).stream()
                .anyMatch(it -> contains(it.subList(0, Math.min(it.size(), key.size())), key)))
        .findFirst()
        .map(Doubt.InShardKey::new);
  }

  /** Whether a view of this name could show a field that a projection leaves out. */
  boolean guardsView(Namespace name, CopyState.Edits edits) {
    Subset own = subset.of(name);
    // As for a collection, an own projection that is empty or lists the wanted fields is consent.
    boolean isChosen = !own.projection().equals(subset.projection()) && leftOutBy(own).isEmpty();
    return bypass == Bypass.SCANNED_VIEWS
        && !isChosen
        && !isAccepted(name)
        && scope.edited(edits).named().contains(name);
  }

  List<Doubt> aboutView(ScannedView view) {
    List<Doubt> doubts = new ArrayList<>();
    for (Namespace input : new TreeSet<>(view.inputs())) {
      leftOutBy(subset.of(input))
          .forEach(it -> doubts.add(new Doubt.LeftOutOfInput(nameOf(input), it)));
    }
    return doubts;
  }

  private boolean mayMean(CollectionRule rule, Namespace collection) {
    String name = nameOf(collection);
    if (NamePattern.matches(rule.written(), name)) {
      return false;
    }
    // An exclusion is often a precaution, or names a leftover that is dropped later. Its similar
    // neighbours, such as orders_us beside orders_uk, are then wanted.
    return rule.setting().equals(EXCLUDE)
        ? !scope.patterns().contains(name) && Spelling.matchesInAnyCase(rule.written(), name)
        : Spelling.resemblesCollection(rule.written(), name)
            || resemblesWithinDatabase(rule.written(), collection);
  }

  /**
   * Compares the collection's name separately if the rule's database matches. Otherwise {@code
   * tenant_*.user} would count as a pattern, in which Millrace ignores most typos.
   */
  private boolean resemblesWithinDatabase(String written, Namespace collection) {
    int dot = written.indexOf('.');
    return scope.isDeployment()
        && dot >= 0
        && NamePattern.matches(written.substring(0, dot), collection.database())
        && Spelling.resemblesCollection(written.substring(dot + 1), collection.collection());
  }

  private boolean isAccepted(Namespace collection) {
    return NamePattern.matchesAny(privateFields.asWritten(), nameOf(collection))
        || privateFields.asWritten().contains(collection.toString());
  }

  /** A temporary collection gets all rules only because its final name is unknown. */
  List<Doubt.FormerName> lostByRename(Namespace former, Namespace present) {
    if (PrivateFields.isTemporary(former) || isAccepted(present)) {
      return List.of();
    }
    Predicate<List<String>> isHidden = hiddenIn(present);
    List<Doubt.FormerName> lost = new ArrayList<>();
    privatePaths(former).stream()
        .filter(isHidden.negate())
        .forEach(it -> lost.add(new Doubt.FormerName(nameOf(former), PRIVATE, withoutEvery(it))));
    // The new name's own projection is the user's word on what it shows.
    if (subset.of(present).projection().equals(subset.projection())) {
      leftOutBy(subset.of(former)).stream()
          .filter(isHidden.negate())
          .forEach(it -> lost.add(new Doubt.FormerName(nameOf(former), PER_COLLECTION, it)));
    }
    return lost;
  }

  /**
   * Returns the paths that the wider projections leave out, if the collection's own one leaves out
   * fields too. An empty projection, or one that lists the wanted fields, deliberately replaces all
   * wider ones.
   */
  private List<List<String>> cancelledIn(Namespace collection) {
    Stream<Subset> narrowestFirst =
        Stream.concat(
            subset.rules().stream()
                .filter(it -> NamePattern.matches(it.collections(), collection.toString()))
                .map(Subset.Rule::subset),
            Stream.of(subset));
    return narrowestFirst
        .map(HidingRules::leftOutBy)
        .takeWhile(it -> !it.isEmpty())
        .flatMap(List::stream)
        .distinct()
        .filter(hiddenIn(collection).negate())
        .toList();
  }

  /** Tests whether the settings keep the whole value at a path from the target. */
  Predicate<List<String>> hiddenIn(Namespace collection) {
    Subset own = subset.of(collection);
    List<List<String>> hidden = namedAsHidden(collection);
    List<List<String>> included = own.isExcluding() ? List.of() : pathsOf(own);
    return path ->
        hidden.stream().anyMatch(it -> contains(it, path))
            || (!included.isEmpty()
                && included.stream().noneMatch(it -> contains(it, path) || contains(path, it)));
  }

  /** Whether the field at the first path is, or has inside it, the field at the second one. */
  static boolean contains(List<String> outer, List<String> inner) {
    if (outer.size() > inner.size()) {
      return false;
    }
    for (int i = 0; i < outer.size(); i++) {
      if (!outer.get(i).equals(inner.get(i)) && !outer.get(i).equals(PrivateFields.EVERY)) {
        return false;
      }
    }
    return true;
  }

  private List<List<String>> namedAsHidden(Namespace collection) {
    List<List<String>> hidden = new ArrayList<>(privatePaths(collection));
    hidden.addAll(leftOutBy(subset.of(collection)));
    return hidden;
  }

  private List<List<String>> privatePaths(Namespace collection) {
    return privateFields.of(collection, scope.isDeployment()).stream()
        .map(PrivateFields.Field::names)
        .toList();
  }

  private static List<List<String>> leftOutBy(Subset subset) {
    return subset.isExcluding() ? pathsOf(subset) : List.of();
  }

  private static List<List<String>> pathsOf(Subset subset) {
    return subset.projection().keySet().stream().map(it -> List.of(it.split("\\.", -1))).toList();
  }

  private static List<String> withoutEvery(List<String> path) {
    return path.stream().filter(it -> !it.equals(PrivateFields.EVERY)).toList();
  }
}
