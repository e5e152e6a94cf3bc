package dev.millrace.targets.mongodb.definitions;

import com.mongodb.MongoCommandException;
import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.owner.OwnerMessages;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.Owners;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.sink.parts.FollowedDefinitions;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.targets.mongodb.client.DefinitionScope;
import dev.millrace.targets.mongodb.client.DroppedCollections;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.client.TargetNames;
import dev.millrace.targets.mongodb.state.MongoOwnerStore;
import dev.millrace.targets.mongodb.state.StateDocument;
import dev.millrace.targets.mongodb.state.WrittenCollections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the target's indexes, options and views equal to the source's. It has its own thread and
 * connection, because an index can take hours to build.
 *
 * <p>It compares states instead of applying events. So it misses nothing after a crash or a lost
 * oplog, and it also sees rolling index builds. While the pipeline lags, a name may mean different
 * collections in source and target; a later pass corrects that. It never creates or drops a
 * collection, because those steps must stay in order with the changes.
 */
public final class DefinitionFollower implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DefinitionFollower.class);
  private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(2);

  /** Longer, because most pipelines prepare no cut-over, and each pass reads every index list. */
  private static final Duration SHORTEST_DEFAULT_PAUSE = Duration.ofSeconds(10);

  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);
  private static final Duration RETRY_AFTER = Duration.ofMinutes(1);

  /**
   * The pause between two comparisons of all definitions is this multiple of their duration, which
   * limits the load on the servers.
   */
  private static final int PAUSE_FACTOR = 10;

  /**
   * Recorded in {@link OwnDefinitions} for a collection that was empty when the pipeline first
   * wrote to it.
   */
  static final String STARTED_EMPTY = "filled";

  private final TargetClient target;
  private final SourceDefinitions source;
  private final DefinitionWriter writer;
  private final WrittenCollections written;
  private final OwnerStore owners;
  private final TargetNames names;
  private final DefinitionScope scope;

  private final DefaultViews defaultViews;
  private final Predicate<Namespace> inSelection;
  private final Runnable guard;
  private final Thread thread;
  private final Semaphore wakeUps = new Semaphore(0);
  private final Map<Namespace, Compared> compared = new HashMap<>();
  private final Queue<CompletableFuture<FollowedDefinitions.Report>> requests =
      new ConcurrentLinkedQueue<>();
  private volatile CopyState copy = CopyState.NONE;
  private volatile boolean closed;
  private volatile boolean lockedOut;
  private String lastError = "";

  /**
   * A collection's last comparison. The comparison is repeated after a problem, or if the
   * definition changes in the source or the target.
   */
  private record Compared(
      Translation.Wanted wanted, Optional<Definition> listed, Outcome outcome, long atNanos) {}

  /**
   * @param awaitingCutover see {@link AwaitingCutover}
   */
  private record Outcome(List<String> problems, List<String> awaitingCutover, boolean isView) {
    static final Outcome NOTHING = new Outcome(List.of(), List.of(), false);
  }

  /**
   * @param inSelection whether the pipeline's settings select a name
   * @param guard throws if this process may no longer change the target
   */
  DefinitionFollower(
      MongoSettings config,
      String pipeline,
      SourceDefinitions source,
      Predicate<Namespace> inSelection,
      Runnable guard) {
    this.inSelection = inSelection;
    this.target = TargetClient.withLongTimeout(config, new Escalation());
    this.source = source;
    this.writer =
        new DefinitionWriter(
            target,
            config,
            pipeline,
            guard,
            line -> LOG.info("pipeline {}: target {}", pipeline, line),
            config.definitions());
    this.written = new WrittenCollections(target, config.database(), pipeline);
    this.owners = new MongoOwnerStore(target, config, pipeline);
    this.names = new TargetNames(config.namespaces());
    this.scope = config.definitions();

    this.defaultViews = new DefaultViews(target, config.database());
    this.guard = guard;
    // Virtual, so that an interrupt ends its wait for the server.
    this.thread =
        Thread.ofVirtual()
            .name("millrace-" + pipeline + "-definitions")
            .unstarted(LogContext.inherited(this::run));
  }

  /**
   * Returns the text that {@link OwnDefinitions} stores for a target collection once it has the
   * indexes of this source collection.
   */
  static String indexedAs(Namespace source) {
    return "indexed as " + source;
  }

  /** Sets the collections and views to follow, and starts the thread at the first call. */
  public void follow(CopyState next) {
    copy = next;
    if (thread.getState() == Thread.State.NEW) {
      thread.start();
    }
  }

  /** Compares the definitions again without waiting for the end of the pause. */
  void wake() {
    wakeUps.release();
  }

  /** See {@link FollowedDefinitions#catchUp}. */
  public CompletableFuture<FollowedDefinitions.Report> catchUp() {
    CompletableFuture<FollowedDefinitions.Report> answer = new CompletableFuture<>();
    requests.add(answer);
    wake();
    if (closed) {
      failRequests();
    }
    return answer;
  }

  private void failRequests() {
    requests.forEach(it ->
        it.completeExceptionally(
            Failure.transientFailure("MR-NOT-RUNNING", "the pipeline is not running", null)));
  }

  /** Whether a cut-over has ended the pipeline, or another pipeline has taken a collection. */
  public boolean isLockedOut() {
    return lockedOut;
  }

  private void run() {
    try {
      while (!closed && !lockedOut) {
        long begun = System.nanoTime();
        List<CompletableFuture<FollowedDefinitions.Report>> asked = List.copyOf(requests);
        compareAllOrReport(!asked.isEmpty());
        if (!asked.isEmpty() && !closed && !lockedOut) {
          FollowedDefinitions.Report result = result();
          asked.forEach(it -> it.complete(result));
          requests.removeIf(CompletableFuture::isDone);
        }
        long pause =
            Math.clamp(
                (System.nanoTime() - begun) * PAUSE_FACTOR,
                (scope == DefinitionScope.DEFAULT ? SHORTEST_DEFAULT_PAUSE : SHORTEST_PAUSE)
                    .toNanos(),
                LONGEST_PAUSE.toNanos());
        if (wakeUps.tryAcquire(pause, TimeUnit.NANOSECONDS)) {
          wakeUps.drainPermits();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private FollowedDefinitions.Report result() {
    Set<Namespace> views = new TreeSet<>();
    Map<Namespace, List<String>> awaiting = new TreeMap<>();
    compared.forEach((name, it) -> {
      if (it.outcome().isView()) {
        views.add(name);
      }
      if (!it.outcome().awaitingCutover().isEmpty()) {
        awaiting.put(name, it.outcome().awaitingCutover());
      }
    });
    return new FollowedDefinitions.Report(
        views,
        awaiting,
        lastError.isEmpty()
            && compared.values().stream().allMatch(it -> it.outcome().problems().isEmpty()));
  }

  /**
   * @param isAsked whether a command waits for the result, so that nothing may be put off
   */
  private void compareAllOrReport(boolean isAsked) {
    try {
      target.translatingErrors("following definitions in", () -> compareAll(isAsked));
      lastError = "";
    } catch (RuntimeException e) {
      lockedOut =
          e instanceof MillraceException known
              && Set.of(StateDocument.CUT_OVER, OwnerMessages.LOST)
                  .contains(known.failure().code());
      String error = String.valueOf(e.getMessage());
      if (!closed && !lockedOut && !error.equals(lastError)) {
        if (scope == DefinitionScope.DEFAULT) {
          noteRefusal(e);
        }
        report(scope == DefinitionScope.DEFAULT ? withoutSetting(e) : error);
      }
      lastError = error;
    }
  }

  /** Lists a refused request among the others that Millrace does without. */
  static void noteRefusal(RuntimeException e) {
    if ((e instanceof MillraceException ? e.getCause() : e) instanceof MongoCommandException answer
        && MongoRefusals.isRefusal(answer)) {
      MongoRefusals.of(answer, "a request for definitions")
          .doWithout("the target may lack indexes, options or views");
    }
  }

  /** Explains an error to a user who has not asked for definitions. */
  private static String withoutSetting(RuntimeException e) {
    return "the target gets all documents, but may lack indexes, options or views: %s. To copy only documents, set `sink.definitions: false`"
        .formatted(
            e instanceof MillraceException known ? known.failure().message() : e.getMessage());
  }

  private boolean compareAll(boolean isAsked) {
    guard.run();
    Map<String, Map<Namespace, Definition>> inSource = new HashMap<>();
    Map<String, Map<Namespace, Definition>> inTarget = new HashMap<>();
    Set<Namespace> writtenSources = written.read().keySet();
    Predicate<Namespace> isForeign = Owners.read(owners)::isForeign;
    Set<Namespace> followed = followed(writtenSources);
    followed.removeIf(isForeign);
    Predicate<Namespace> isSelected =
        inSelection.and(it -> !hasStatus(it, CollectionCopy.Status.LEFT) && !isForeign.test(it));
    compared.keySet().retainAll(followed);
    RuntimeException failed = null;
    for (Namespace name : followed) {
      try {
        Namespace targetName = names.of(name);
        Optional<Definition> listed =
            Optional.ofNullable(
                inTarget
                    .computeIfAbsent(targetName.database(), writer.catalog()::list)
                    .get(targetName));
        // A collection that the pipeline has not written can be another program's.
        if (writtenSources.contains(name)
            || listed.filter(it -> it.kind() == Definition.Kind.COLLECTION).isEmpty()) {
          Map<Namespace, Definition> database =
              inSource.computeIfAbsent(name.database(), source::list);
          Optional<Definition> original = Optional.ofNullable(database.get(name));
          if (scope == DefinitionScope.DEFAULT) {
            compareByDefault(
                name,
                original,
                listed,
                new ViewInputs(database, followed, isSelected, source.altered()),
                writtenSources,
                isAsked);
          } else {
            compare(name, wanted(original), listed, isAsked);
          }
        }
      } catch (MongoCommandException e) {
        // Continue with the other collections. It is no error if this one was dropped or renamed.
        failed = DroppedCollections.causedError(e) ? failed : e;
      } catch (MillraceException e) {
        if (!(e.getCause() instanceof MongoCommandException)) {
          throw e;
        }
        failed = e;
      }
    }
    if (failed != null) {
      throw failed;
    }
    return true;
  }

  private Set<Namespace> followed(Set<Namespace> writtenSources) {
    Set<Namespace> followed = new TreeSet<>(writtenSources);
    if (scope.followsChanges()) {
      followed.addAll(writer.own().sources());
    }
    copy.collections()
        .forEach((name, state) -> {
          if (state.status() == CollectionCopy.Status.LEFT) {
            followed.remove(name);
          } else if (!state.isPending()) {
            followed.add(name);
          }
        });

    return followed;
  }

  private Translation.Wanted wanted(Optional<Definition> original) {
    return original
        .flatMap(source::withIndexesAndShardKey)
        .map(it -> source.translated(it, writer.catalog()))
        .orElseGet(() -> new Translation.Wanted(Optional.empty(), List.of(), List.of()));
  }

  /** Copies a view only together with the collections that it reads. */
  private void compareByDefault(
      Namespace name,
      Optional<Definition> original,
      Optional<Definition> listed,
      ViewInputs inputs,
      Set<Namespace> writtenSources,
      boolean isAsked) {
    if (original.isPresent()
        && listed.isPresent()
        && awaitsReplacement(original.get(), listed.get())) {
      return;
    }
    Optional<Definition> view = original.filter(it -> it.kind() == Definition.Kind.VIEW);
    Optional<String> obstacle = Optional.empty();
    if (view.isPresent() && !writtenSources.contains(name)) {
      obstacle = inputs.obstacle(view.get()).map(why -> view.get() + ": " + why);
      Set<Namespace> read =
          inputs.collections(view.get()).stream()
              .filter(inputs.inSource()::containsKey)
              .collect(Collectors.toSet());

      if (writtenSources.containsAll(read) && inputs.followed().containsAll(read)) {
        listed
            .filter(it -> !compared.containsKey(name) && !writer.isOwn(it))
            .ifPresent(it -> defaultViews.pass(it, name, writer.own()));
      } else if (obstacle.isEmpty()
          && !read.stream()
              .allMatch(
                  it -> writtenSources.contains(it) || hasStatus(it, CollectionCopy.Status.DONE))) {
        // The pipeline has not reached one of the collections yet, or holds it back.
        return;
      }
    }
    compare(
        name,
        obstacle
            .map(it -> new Translation.Wanted(Optional.empty(), List.of(it), List.of()))
            .orElseGet(() -> wanted(original)),
        listed,
        isAsked);
  }

  private boolean hasStatus(Namespace name, CollectionCopy.Status status) {
    CollectionCopy state = copy.collections().get(name);
    return state != null && state.status() == status;
  }

  /**
   * Whether the comparison must wait until the pipeline reaches the replacement of a collection.
   * Another collation would cause a needless warning. And a renamed collection can have hidden
   * values in its indexes, of which the pipeline learns only from the rename.
   */
  private boolean awaitsReplacement(Definition original, Definition listed) {
    CollectionCopy state = copy.collections().get(original.name());
    UUID delivered = state == null ? null : state.uuid();
    return delivered != null
        && original.uuid().filter(it -> !it.asUuid().equals(delivered)).isPresent()
        && (!source.altered().altersNothing()
            || !IndexSpec.collation(original.options())
                .equals(IndexSpec.collation(listed.options())));
  }

  private void compare(
      Namespace name, Translation.Wanted wanted, Optional<Definition> listed, boolean isAsked) {
    Compared last = compared.get(name);
    // isSame also compares the field order of index keys, which BsonDocument.equals ignores.
    if (last != null
        && !isAsked
        && isSame(last.wanted(), wanted)
        && last.listed().equals(listed)
        && (last.outcome().problems().isEmpty()
            || System.nanoTime() - last.atNanos() < RETRY_AFTER.toNanos())) {
      return;
    }
    Outcome aligned = align(name, wanted.definition(), listed, isAsked);
    List<String> problems = new ArrayList<>(scope.followsChanges() ? wanted.problems() : List.of());
    problems.addAll(aligned.problems());
    problems.stream()
        .filter(it -> last == null || !last.outcome().problems().contains(it))
        .forEach(it -> report(name, it));
    wanted.omitted().stream()
        .filter(
            it -> scope.followsChanges() && (last == null || !last.wanted().omitted().contains(it)))
        .forEach(it -> report(name, "Millrace leaves out " + it));
    Outcome outcome = new Outcome(problems, aligned.awaitingCutover(), aligned.isView());
    compared.put(name, new Compared(wanted, listed, outcome, System.nanoTime()));
  }

  private static boolean isSame(Translation.Wanted one, Translation.Wanted other) {
    return one.equals(other)
        && one.definition().map(Definition::keys).equals(other.definition().map(Definition::keys));
  }

  private Outcome align(
      Namespace name, Optional<Definition> wanted, Optional<Definition> listed, boolean isAsked) {
    Optional<Definition.Kind> kind = wanted.map(Definition::kind);
    Optional<Definition.Kind> present = listed.map(Definition::kind);
    boolean isCollection = present.equals(Optional.of(Definition.Kind.COLLECTION));
    if (isCollection && kind.equals(present)) {
      return listed
          .flatMap(writer.catalog()::withIndexesAndShardKey)
          .map(it -> alignCollection(name, wanted.orElseThrow(), it, isAsked))
          .orElse(Outcome.NOTHING);
    }
    if (!scope.followsChanges() || isCollection) {
      // The code after this block handles views and time series, which `indexes: true` does not
      // replicate. This thread never drops a collection.
      return Outcome.NOTHING;
    }
    if (kind.equals(Optional.of(Definition.Kind.VIEW))) {
      Definition view = wanted.orElseThrow();
      List<String> problems =
          DefinitionWriter.isSameView(view, listed)
              ? List.of()
              : writer.replace(name, view, listed);
      return new Outcome(problems, List.of(), problems.isEmpty());
    }
    if (listed.isPresent() && !kind.equals(present)) {
      writer.dropIfOwn(listed.get().name());
    }
    return kind.equals(Optional.of(Definition.Kind.TIME_SERIES))
        ? new Outcome(List.of(), List.of("the whole time series"), false)
        : Outcome.NOTHING;
  }

  private Outcome alignCollection(
      Namespace name, Definition wanted, Definition present, boolean isAsked) {
    DefinitionPlan plan = writer.planWhileReplicating(wanted, present);
    if (!scope.followsChanges()) {
      return new Outcome(alignInitialIndexes(name, present, plan), List.of(), false);
    }
    List<String> problems = new ArrayList<>(plan.conflicts());
    plan.needingRebuild()
        .forEach(what ->
            problems.add(
                "%s of target %s differs from the source's, so %sthe cut-over will take longer to copy it. To avoid that, drop it in the target and run `millrace restart`"
                    .formatted(
                        what,
                        present,
                        what.equals(DefinitionPlan.COLLATION)
                            ? "queries can find other documents, and "
                            : "")));
    if (isAsked && plan.steps().stream().noneMatch(DefinitionStep.DropIndex.class::isInstance)) {
      // The server may still build an index that a killed process has begun.
      writer.checkReady(present, false);
    }
    problems.addAll(writer.apply(present, plan.steps()));
    return new Outcome(problems, AwaitingCutover.of(wanted, present), false);
  }

  /**
   * For {@code indexes: true}: copies the source's indexes once, and again if the collection gets a
   * new name, as after {@code $out}.
   */
  private List<String> alignInitialIndexes(
      Namespace name, Definition present, DefinitionPlan plan) {
    Set<String> marks = writer.own().marks(present);
    boolean isNew = marks.contains(STARTED_EMPTY) && !marks.contains(indexedAs(name));
    List<String> refusals =
        writer.apply(
            present,
            plan.steps().stream()
                .filter(it ->
                    it instanceof DefinitionStep.DropIndex
                        || (isNew && it instanceof DefinitionStep.CreateIndex))
                .toList());
    if (isNew && refusals.isEmpty()) {
      writer.own().add(present, indexedAs(name));
    }
    return refusals;
  }

  private static void report(Namespace name, String problem) {
    Warning.of("MR-MONGODB-DEFINITION", "{}", Phrase.about(name, problem))
        .about(name)
        .log(DefinitionFollower.class);
  }

  public static void report(String problem) {
    Warning.of("MR-MONGODB-DEFINITION", "{}", problem).log(DefinitionFollower.class);
  }

  @Override
  public void close() {
    closed = true;
    failRequests();
    thread.interrupt();
    target.close();
  }
}
