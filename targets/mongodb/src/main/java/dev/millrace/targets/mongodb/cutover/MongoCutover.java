package dev.millrace.targets.mongodb.cutover;

import com.mongodb.client.MongoClient;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.owner.OwnerMessages;
import dev.millrace.owner.Owners;
import dev.millrace.owner.Writer;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.targets.Cutover;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.client.TargetNames;
import dev.millrace.targets.mongodb.definitions.Catalog;
import dev.millrace.targets.mongodb.definitions.CollectionRebuild;
import dev.millrace.targets.mongodb.definitions.Definition;
import dev.millrace.targets.mongodb.definitions.DefinitionPlan;
import dev.millrace.targets.mongodb.definitions.DefinitionWriter;
import dev.millrace.targets.mongodb.definitions.SourceDefinitions;
import dev.millrace.targets.mongodb.definitions.Translation;
import dev.millrace.targets.mongodb.state.DeadLetters;
import dev.millrace.targets.mongodb.state.MongoOwnerStore;
import dev.millrace.targets.mongodb.state.StateDocument;
import dev.millrace.targets.mongodb.state.SuspendedCollections;
import dev.millrace.targets.mongodb.state.WrittenCollections;
import dev.millrace.targets.mongodb.writing.CollectionSteps;
import dev.millrace.targets.mongodb.writing.TargetCollections;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Completes a migration to another MongoDB. Each step compares source and target again and changes
 * only what differs, so it can be repeated after a crash.
 */
public final class MongoCutover implements Cutover {
  private static final String LEFT_BEHIND = "not moved: ";

  private final MongoSettings config;
  private final String pipeline;
  private final Followed followed;
  private final TargetClient target;
  private final SourceDefinitions source;
  private final Catalog catalog;
  private final TargetNames names;
  private final CutoverRecord stages;
  private final MovedNames moved;
  private final MongoOwnerStore ownerStore;
  private final OpenTransactions transactions;
  private final Map<Namespace, Optional<Definition>> expiryDefinitions = new HashMap<>();
  private final Map<Namespace, TimeSeriesCopy.Count> counts = new HashMap<>();
  private final Instant begun = Instant.now();

  /** A replicated collection, view or time series, with the definition that the target needs. */
  private record Move(Definition source, Translation.Wanted translated) {
    Namespace name() {
      return source.name();
    }
  }

  /** Connects on first use. */
  public MongoCutover(MongoSettings config, String pipeline, Followed followed) {
    this.config = config;
    this.pipeline = pipeline;
    this.followed = followed;
    this.target = TargetClient.withLongTimeout(config, new Escalation());
    this.source =
        new SourceDefinitions(
            config, MongoClients.connect(config.source().reveal(), TargetClient.LONGEST_COMMAND));
    this.catalog = new Catalog(target.client());
    this.names = new TargetNames(config.namespaces());
    this.stages = new CutoverRecord(target, config, pipeline);
    this.moved = new MovedNames(target.client(), config.database());
    this.ownerStore = new MongoOwnerStore(target, config, pipeline);
    this.transactions = new OpenTransactions(source.client(), followed.includes());
  }

  private <T> T translatingErrors(Supplier<T> work) {
    return target.translatingErrors("the cut-over to", work);
  }

  private DefinitionWriter writer(Consumer<String> progress) {
    // Stop if another command completes the cut-over, because applications may then use the target.
    Runnable guard =
        () -> {
          if (stages.read() instanceof Stage.Complete) {
            throw StateDocument.cutOver(pipeline, target.name());
          }
        };
    return new DefinitionWriter(target, config, pipeline, guard, progress);
  }

  private TimeSeriesCopy timeSeries(Consumer<String> progress) {
    return new TimeSeriesCopy(
        source, target, writer(progress), config.altered().subset(), followed, progress);
  }

  private Stream<Definition> listed() {
    Set<Namespace> all = followed.names().get();
    return all.stream()
        .map(Namespace::database)
        .distinct()
        .sorted()
        .flatMap(database -> source.list(database).values().stream())
        .filter(it -> all.contains(it.name()));
  }

  private Stream<Definition> allTimeSeries() {
    return listed()
        .filter(it -> it.kind() == Definition.Kind.TIME_SERIES)
        .flatMap(it -> source.withIndexesAndShardKey(it).stream());
  }

  private List<Move> moves() {
    return listed()
        .flatMap(it -> source.withIndexesAndShardKey(it).stream())
        .map(it -> new Move(it, source.translated(it, catalog)))
        .toList();
  }

  @Override
  public Stage stage() {
    return translatingErrors(stages::read);
  }

  @Override
  public Optional<Checkpoint> last() {
    return translatingErrors(stages::last);
  }

  @Override
  public boolean hasUsedOtherNames() {
    return translatingErrors(() -> moved.read(pipeline)).stream()
        .anyMatch(it -> !it.name().equals(names.of(it.original())));
  }

  @Override
  public List<String> gaps() {
    return translatingErrors(() -> {
      List<String> gaps = new ArrayList<>();
      SuspendedCollections suspended =
          new SuspendedCollections(target, config.database(), pipeline);
      suspended.load();
      new TreeMap<>(suspended.reasons())
          .forEach((name, why) -> gaps.add("collection %s is suspended: %s".formatted(name, why)));
      DeadLetters deadLetters = new DeadLetters(target, config.database(), pipeline);
      deadLetters.load();
      if (deadLetters.count() > 0) {
        gaps.add(
            "the pipeline has dead letters (%,d): see `millrace deadletters list`"
                .formatted(deadLetters.count()));
      }
      return gaps;
    });
  }

  @Override
  public List<Namespace> unfinished() {
    return translatingErrors(() ->
        CollectionSteps.unfinished(
            new StateDocument(target, config.states(), pipeline).steps(),
            new TargetCollections(target, names, config.database(), Optional::empty, () -> {}),
            catalog));
  }

  @Override
  public Map<Namespace, Long> countUnstreamed() {
    TimeSeriesCopy copy = timeSeries(line -> {});
    return allTimeSeries()
        .collect(Collectors.toMap(Definition::name, it -> copy.countInSource(it, begun)));
  }

  @Override
  public Set<Namespace> changedSincePrepared() {
    TimeSeriesCopy copy = timeSeries(line -> {});
    return translatingErrors(() ->
        allTimeSeries()
            .filter(it -> !hasSameCount(it, copy))
            .map(Definition::name)
            .collect(Collectors.toSet()));
  }

  private boolean hasSameCount(Definition series, TimeSeriesCopy copy) {
    Instant now = Instant.now();
    long copied = copy.countInCopy(series, names.of(series.name()), now);
    counts.put(
        series.name(),
        new TimeSeriesCopy.Count(copied, now, Optional.of(copy.newestInSource(series))));
    return copied == copy.countInSource(series, now);
  }

  @Override
  public Map<String, String> openTransactions() {
    return transactions.list();
  }

  @Override
  public Optional<WriteBlock> writeBlock() {
    return Optional.of(new UserWriteBlock(config, target, source.client()));
  }

  @Override
  public boolean hasExpired(Namespace collection, RawValue id, long time) {
    Optional<Definition> definition =
        expiryDefinitions.computeIfAbsent(
            collection, it -> source.listed(it).flatMap(source::withIndexesAndShardKey));
    return translatingErrors(() ->
        definition
            .filter(it ->
                Expiry.explains(
                    it, target.collection(names.of(collection)), ExactBson.value(id), time))
            .isPresent());
  }

  @Override
  public Review review() {
    return translatingErrors(() -> {
      Review review = review(moves(), true);
      loadBalancerWarning("source", source.client()).ifPresent(review.notes()::add);
      loadBalancerWarning("target", target.client()).ifPresent(review.notes()::add);
      return review;
    });
  }

  /**
   * A comparison stays valid only while one of the routers that it knew still answers. A load
   * balancer hides all but one, and a URI without {@code loadBalanced} may lead to one too.
   */
  private static Optional<String> loadBalancerWarning(String side, MongoClient client) {
    return new Catalog(client).isSharded()
            && client.getClusterDescription().getServerDescriptions().size() == 1
        ? Optional.of(
            "warning: the stop can be much longer than forecast if the one address of the %s is a load balancer. The cut-over may then meet another mongos, and compares all documents again. To prevent that, name each mongos in the URI; on Atlas, use the Legacy SRV Connection"
                .formatted(side))
        : Optional.empty();
  }

  /**
   * @param copies whether the time series are still to be copied
   */
  private Review review(List<Move> moves, boolean copies) {
    Review review = new Review(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    DefinitionWriter writer = writer(line -> {});
    Set<Namespace> written =
        new WrittenCollections(target, config.database(), pipeline).read().keySet();
    review.problems().addAll(ownedByOthers(moves));
    Map<Namespace, Namespace> sources = new HashMap<>();
    for (Move move : moves) {
      review.problems().addAll(move.translated().problems());
      move.translated().omitted().forEach(it -> review.notes().add(LEFT_BEHIND + it));
      Namespace other = sources.put(names.of(move.name()), move.name());
      if (other != null) {
        review
            .problems()
            .add(
                "%s and %s have the same name in the target. Map one of them with `sink.namespaces`"
                    .formatted(other, move.name()));
      }
      move.translated()
          .definition()
          .ifPresent(wanted -> {
            Optional<Definition> present = catalog.read(wanted.name());
            if (present.isEmpty() && written.contains(move.name())) {
              review
                  .problems()
                  .add(
                      "the target has lost %s. Run `millrace restart`, which takes a new snapshot of it"
                          .formatted(wanted));
            } else if (wanted.kind() == Definition.Kind.COLLECTION
                || (wanted.kind() == Definition.Kind.TIME_SERIES && !copies)) {
              compare(move.name(), wanted, present, writer, review);
            } else if (wanted.kind() == Definition.Kind.VIEW
                && DefinitionWriter.isSameView(wanted, present)) {
              return;
            } else if (present.isPresent() && !writer.isOwn(present.get())) {
              review.problems().add(DefinitionWriter.nameConflict(present.get(), move.name()));
            } else {
              review
                  .steps()
                  .add(
                      wanted
                          + (wanted.kind() == Definition.Kind.VIEW ? ": create it" : ": copy it"));
            }
          });
    }
    config.altered().leftBehind().forEach(it -> review.notes().add(LEFT_BEHIND + it));
    NotMoved.list(source, config.database(), moves.stream().map(Move::source).toList())
        .forEach(it -> review.notes().add(LEFT_BEHIND + it));
    transactions.warning().ifPresent(review.notes()::add);
    return review;
  }

  private List<String> ownedByOthers(List<Move> moves) {
    Owners owners = Owners.read(ownerStore);
    Map<Namespace, String> problems = new TreeMap<>();
    for (Move move : moves) {
      List<Writer> others = owners.othersOf(move.name());
      if (!others.isEmpty()) {
        problems.put(
            move.name(),
            "the target collection belongs to %s. Exclude it, or map it to another name with `sink.namespaces`"
                .formatted(OwnerMessages.described(others)));
      }
    }
    return OwnerMessages.grouped(problems);
  }

  private static void compare(
      Namespace name,
      Definition wanted,
      Optional<Definition> present,
      DefinitionWriter writer,
      Review review) {
    if (present.isEmpty()) {
      review.steps().add(wanted + ": create it");
    } else if (present.get().kind() != wanted.kind()) {
      review.problems().add(DefinitionWriter.nameConflict(present.get(), name));
    } else {
      DefinitionPlan plan = writer.plan(wanted, present.get(), DefinitionPlan.Phase.FINAL);
      plan.needingRebuild()
          .forEach(why -> review.steps().add(wanted + ": " + CollectionRebuild.describe(why)));
      plan.steps().forEach(step -> review.steps().add(wanted + ": " + step.what()));
      review.problems().addAll(plan.conflicts());
      plan.extras().forEach(it -> review.notes().add("only in the target: " + it));
    }
  }

  @Override
  public List<String> rehearse() {
    return translatingErrors(() -> rehearse(moves(), true));
  }

  /**
   * Tests the changes on temporary collections.
   *
   * @param repeats whether to also test definitions that have passed a dry run
   */
  private List<String> rehearse(List<Move> moves, boolean repeats) {
    stages.rehearse();
    CutoverRehearsal rehearsal =
        new CutoverRehearsal(writer(line -> {}), timeSeries(line -> {}), pipeline, repeats);
    List<String> problems = new ArrayList<>();
    for (Move move : moves) {
      move.translated()
          .definition()
          .ifPresent(wanted -> {
            Optional<Definition> present =
                catalog.read(wanted.name()).filter(it -> it.kind() == wanted.kind());
            problems.addAll(rehearsal.of(move.name(), wanted, present));
            present
                .filter(it -> exceedsCap(move.source(), it))
                .map(CollectionRebuild::exceedsCap)
                .ifPresent(problems::add);
          });
    }
    return problems;
  }

  /**
   * Whether the target collection is too large for the source's cap. If documents are replicated
   * unaltered and the source is within its cap, the result is false: the target is then larger only
   * until the source's deletes arrive.
   */
  private boolean exceedsCap(Definition original, Definition copy) {
    return original.isCapped()
        && catalog.exceeds(copy.name(), original)
        && (!config.altered().altersNothing() || source.exceedsCap(original));
  }

  @Override
  public List<String> prepare(Consumer<String> progress) {
    return translatingErrors(() -> {
      List<Move> moves = moves();
      List<String> problems = review(moves, true).problems();
      if (problems.isEmpty()) {
        problems.addAll(rehearse(moves, false));
      }
      return problems.isEmpty()
          ? align(moves, DefinitionPlan.Phase.REPLICATING, progress)
          : problems;
    });
  }

  @Override
  public List<Estimate> estimates() {
    return translatingErrors(() ->
        new StepEstimates(source, writer(line -> {}), timeSeries(line -> {}))
            .of(moves().stream().collect(Collectors.toMap(Move::source, Move::translated))));
  }

  @Override
  public void end(Checkpoint last) {
    translatingErrors(() -> {
      stages.end(last);
      return true;
    });
  }

  @Override
  public List<String> turnOn(Consumer<String> progress) {
    return translatingErrors(() -> {
      List<String> problems = align(moves(), DefinitionPlan.Phase.FINAL, progress);
      if (problems.isEmpty()) {
        Review left = review(moves(), false);
        problems.addAll(left.problems());
        left.steps()
            .forEach(step ->
                problems.add("the target still differs from the source in this step: " + step));
      }
      return problems;
    });
  }

  private List<String> align(
      List<Move> moves, DefinitionPlan.Phase phase, Consumer<String> progress) {
    List<String> problems = new ArrayList<>(ownedByOthers(moves));
    if (!problems.isEmpty()) {
      return problems;
    }
    DefinitionWriter writer = writer(progress);
    Set<Namespace> obsolete = writer.own().sources();
    moves.stream()
        .filter(it -> it.translated().definition().isPresent())
        .map(Move::name)
        .forEach(obsolete::remove);
    obsolete.stream().filter(followed.includes()).forEach(name -> writer.dropIfOwn(names.of(name)));
    for (Move move : moves) {
      move.translated()
          .definition()
          .ifPresent(wanted -> {
            Optional<Definition> present = catalog.read(wanted.name());
            if (wanted.kind() == Definition.Kind.VIEW) {
              if (!DefinitionWriter.isSameView(wanted, present)) {
                problems.addAll(writer.replace(move.name(), wanted, present));
              }
            } else if (phase != DefinitionPlan.Phase.REPLICATING) {
              present.ifPresent(it -> problems.addAll(turnOn(move.name(), wanted, it, writer)));
            } else if (wanted.kind() == Definition.Kind.TIME_SERIES) {
              problems.addAll(timeSeries(progress).copy(move.name(), wanted, present));
            } else {
              problems.addAll(prepare(wanted, present, writer));
            }
          });
    }
    return problems;
  }

  private List<String> prepare(
      Definition wanted, Optional<Definition> present, DefinitionWriter writer) {
    // The pipeline creates no collection that receives no documents, so create it here. If
    // documents are missing, the later comparison reports them.
    List<String> problems = new ArrayList<>();
    if (present.isEmpty()) {
      problems.addAll(
          writer.attempt(
              wanted, "create it", () -> writer.create(wanted, Definition.INITIAL_OPTIONS)));
    }
    present
        .or(() -> catalog.read(wanted.name()))
        .ifPresent(it -> {
          DefinitionPlan last = writer.plan(wanted, it, DefinitionPlan.Phase.FINAL);
          problems.addAll(writer.checkReady(it, !last.steps().isEmpty()));
          if (last.needingRebuild().isEmpty()) {
            problems.addAll(
                writer.apply(
                    it, writer.plan(wanted, it, DefinitionPlan.Phase.REPLICATING).steps()));
          }
        });
    return problems;
  }

  private List<String> turnOn(
      Namespace name, Definition wanted, Definition present, DefinitionWriter writer) {
    if (present.kind() != wanted.kind()) {
      return List.of(DefinitionWriter.nameConflict(present, name));
    }
    List<String> problems = new ArrayList<>(writer.checkReady(present, false));
    DefinitionPlan plan = writer.plan(wanted, present, DefinitionPlan.Phase.FINAL);
    problems.addAll(
        plan.needingRebuild().isEmpty() || present.kind() != Definition.Kind.COLLECTION
            ? writer.apply(present, plan.steps())
            : CollectionRebuild.run(
                target,
                writer,
                present,
                wanted,
                String.join(" and ", plan.needingRebuild()),
                source.collection(name)));
    return problems;
  }

  @Override
  public Stage.Complete complete() {
    return translatingErrors(() -> {
      List<Move> moves = moves();
      Stage.Complete stage =
          new Stage.Complete(
              review(moves, false).notes(),
              // Offer no reverse pipeline for masked or filtered data, which would overwrite the
              // originals.
              config.altered().altersNothing() && !moves.isEmpty()
                  ? Optional.of(wayBack(moves))
                  : Optional.empty());
      moved.store(pipeline, moves.stream().map(it -> movedRecord(it.source())).toList());
      ownerStore.giveUpAll();
      stages.complete(stage);
      return stage;
    });
  }

  private String wayBack(List<Move> moves) {
    WayBackScope scope =
        new WayBackScope(
            config,
            followed.patterns().get(),
            moves.stream().map(Move::name).collect(Collectors.toSet()));
    for (String database : target.client().listDatabaseNames()) {
      if (!Scope.isSystemDatabase(database)) {
        scope.excludeOthers(database, () -> catalog.visibleNames(database));
      }
    }
    return new WayBack(config, scope).text(pipeline);
  }

  private MovedNames.Moved movedRecord(Definition original) {
    Namespace copy = names.of(original.name());
    return new MovedNames.Moved(
        copy,
        catalog.listed(copy).flatMap(Definition::uuid),
        original.name(),
        original.uuid(),
        original.kind() == Definition.Kind.COLLECTION
            ? DisabledConstraints.marks(original)
            : Set.of(source.fingerprint(original)),
        !Expiry.rules(original).isEmpty(),
        Optional.ofNullable(counts.get(original.name())));
  }

  @Override
  public Optional<Completion> completion() {
    return translatingErrors(() ->
        new CompletedCutover(target, source, config, pipeline)
            .read(this::listed, timeSeries(line -> {})));
  }

  @Override
  public void close() {
    target.close();
    source.close();
  }
}
