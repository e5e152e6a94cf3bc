package dev.millrace.targets.mongodb.writing;

import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import dev.millrace.checkpoint.internal.BatchChain;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Escalation.Attempts;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.state.CommitDocument;
import dev.millrace.targets.mongodb.state.DeadLetters;
import dev.millrace.targets.mongodb.state.StateDocument;
import dev.millrace.targets.mongodb.state.SuspendedCollections;
import dev.millrace.targets.mongodb.state.WrittenCollections;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonArray;
import org.bson.BsonBinary;

/**
 * Writes one part of a batch in a transaction, and plans the drop, rename or sweep that follows it.
 * A sweep deletes the documents that a new snapshot did not write. MongoDB has no savepoints, and
 * aborts a transaction at the first error. So the transaction is repeated without each rejected
 * document, which becomes a dead letter, and without each collection that rejects all writes, which
 * is suspended.
 */
public final class PartTransaction {
  private final Components components;
  private final BatchPart part;
  private final Optional<BatchChain.Link> through;
  private final Checkpoint last;
  private final DocumentWriter documents;

  /** The collections to suspend, each with the reason. */
  private final Map<Namespace, String> toSuspend = new HashMap<>();

  /** The collections to suspend that only a snapshot can repair. */
  private final Set<Namespace> needingSnapshot = new HashSet<>();

  private final Map<Namespace, Attempts> attempts = new HashMap<>();

  private CollectionSteps.Plan plan = new CollectionSteps.Plan();
  private Map<Namespace, Optional<BsonBinary>> changed = Map.of();

  /**
   * The drop, rename, snapshot start or sweep to run after the transaction. Empty if the part has
   * none, if planning it failed, or if a snapshot start or sweep is skipped because its collection
   * stays suspended.
   */
  private Optional<CollectionStep> step = Optional.empty();

  /** The sink's components that a transaction uses. */
  public record Components(
      TargetClient target,
      StateDocument state,
      TargetCollections collections,
      WrittenCollections written,
      DeadLetters deadLetters,
      SuspendedCollections suspended,
      CommitDocument commits,
      CollectionSteps steps,
      CollectionErrors errors,
      MisfitPolicy misfits) {}

  /** Asks to repeat the transaction, usually without the document or collection that failed. */
  static final class RetryTransaction extends RuntimeException {
    private static final long serialVersionUID = 1;

    RetryTransaction(Exception cause) {
      super("the transaction begins again", cause, false, false);
    }
  }

  /**
   * @param through the checkpoint that this transaction stores; empty keeps the stored one
   * @param last the checkpoint of the whole batch
   */
  public PartTransaction(
      Components components, BatchPart part, Optional<BatchChain.Link> through, Checkpoint last) {
    this.components = components;
    this.part = part;
    this.through = through;
    this.last = last;
    this.documents =
        new DocumentWriter(
            components, part.edits(), this::isLeftOut, (name, e) -> handleError(Set.of(name), e));
  }

  public void write() {
    while (!tryToWrite()) {
      documents.search();
    }
    components.deadLetters().committed();
    components.suspended().committed();
    components.commits().committed();
    components.written().committed(changed);
    documents.report();
    toSuspend.forEach(components.errors()::warn);
  }

  /** Returns the planned steps, for {@link CollectionSteps#finish}. */
  public BsonArray steps() {
    return plan.steps();
  }

  private boolean tryToWrite() {
    try {
      plan();
      components.target().inTransaction("writing to", this::write);
      return true;
    } catch (RetryTransaction e) {
      return false;
    }
  }

  private boolean isLeftOut(Namespace name) {
    return toSuspend.containsKey(name) || components.suspended().contains(name);
  }

  /**
   * Looks up the target collections, and plans the drop, rename or sweep. Runs before the
   * transaction, which needs the collections' UUIDs.
   */
  private void plan() {
    plan = new CollectionSteps.Plan();
    components
        .collections()
        .preload(part.edits().keySet().stream().filter(components.written()::has).toList());
    for (Namespace name : part.edits().keySet()) {
      if (!isLeftOut(name)) {
        attempt(Set.of(name), () -> plan.uuidsAfter().put(name, Optional.of(uuidOf(name))));
      }
    }
    step = part.step().filter(this::tryToPlan);
    changed = components.written().changedEntries(plan.uuidsAfter());
  }

  private BsonBinary uuidOf(Namespace name) {
    if (!components.written().has(name)) {
      components
          .collections()
          .requireSingleSource(
              name, it -> components.written().has(it) || plan.uuidsAfter().containsKey(it));
    }
    return components.collections().of(name).uuid();
  }

  private boolean tryToPlan(CollectionStep it) {
    return switch (it) {
      case CollectionStep.Drop drop -> tryToPlan(it, Set.of(drop.namespace()));
      case CollectionStep.DropDatabase drop -> {
        for (Namespace name : components.written().ofDatabase(drop.database())) {
          tryToPlan(new CollectionStep.Drop(name), Set.of(name));
        }
        yield true;
      }
      case CollectionStep.Rename rename -> tryToPlan(it, Set.of(rename.from(), rename.to()));
      case CollectionStep.Reset reset ->
          !toSuspend.containsKey(reset.namespace())
              && components.suspended().isRepairedBySnapshot(reset.namespace(), reset.since())
              && tryToPlan(it, Set.of(reset.namespace()));
      case CollectionStep.Sweep sweep ->
          !isLeftOut(sweep.namespace()) && tryToPlan(it, Set.of(sweep.namespace()));
    };
  }

  private boolean tryToPlan(CollectionStep it, Set<Namespace> names) {
    return attempt(names, () -> components.steps().plan(it, plan, last.copy().active()));
  }

  private boolean attempt(Set<Namespace> names, Runnable work) {
    try {
      work.run();
      return true;
    } catch (MongoException | MillraceException e) {
      handleError(names, e);
      return false;
    }
  }

  /** Marks these collections for suspension. Throws instead if a retry or reconnect may help. */
  private void handleError(Set<Namespace> names, RuntimeException e) {
    Namespace first = Collections.min(names);
    Attempts its = attempts.computeIfAbsent(first, any -> components.target().attempts());
    if (components.errors().mayRepeat(first, e, its)) {
      throw new RetryTransaction(e);
    }
    names.forEach(
        name -> toSuspend.put(name, components.errors().reason(name, e, last.copy().active())));
    if (components.errors().showsLoss(first, e)) {
      needingSnapshot.addAll(names);
    }
  }

  private boolean write(ClientSession session) {
    // Reset the state of an earlier attempt, because the driver retries after transient errors.
    components.deadLetters().rolledBack();
    components.suspended().rolledBack();
    components.suspended().resume();
    components.commits().begin();
    components.state().save(session, through, plan.steps());
    components.written().save(session, changed);
    documents.write(session);
    step.ifPresent(it -> applyToState(session, it));
    toSuspend.forEach((name, reason) -> nameAfterStep(name).ifPresent(it -> suspend(it, reason)));
    components.suspended().saveIn(session);
    components.deadLetters().prepareCommit(session);
    // While a snapshot runs, the collections are not consistent. Record that in this transaction,
    // because the engine may report it only with a later batch.
    if (last.copy().isAnyPending()) {
      components.commits().withdraw(session, "a snapshot is not complete");
    }
    boolean isAnySuspended = components.suspended().preventCommitPoint(last);
    part.commit()
        .filter(point -> !point.consistent() || !isAnySuspended)
        .ifPresent(point ->
            components.commits().write(session, point, components.deadLetters().recount(session)));
    if (isAnySuspended) {
      components.commits().withdraw(session, "a collection is suspended");
    }
    return true;
  }

  private void suspend(Namespace name, String reason) {
    if (needingSnapshot.contains(name)) {
      components.suspended().suspend(name, reason, last);
    } else {
      components.suspended().leaveOut(name, reason, last);
    }
  }

  /** Moves or removes the dead letters and suspensions that a drop, rename or snapshot affects. */
  private void applyToState(ClientSession session, CollectionStep step) {
    switch (step) {
      case CollectionStep.Drop drop -> {
        components.deadLetters().dropped(session, drop.namespace());
        components.suspended().end(drop.namespace());
      }
      case CollectionStep.DropDatabase drop -> {
        components.deadLetters().databaseDropped(session, drop.database());
        components.suspended().databaseDropped(drop.database());
      }
      case CollectionStep.Rename rename -> {
        components.deadLetters().renamed(session, rename.from(), rename.to());
        components.suspended().renamed(rename.from(), rename.to());
      }
      case CollectionStep.Reset it ->
          components.suspended().snapshotBegins(it.namespace(), it.since());
      case CollectionStep.Sweep it when it.keepsRows() -> {}
      case CollectionStep.Sweep it ->
          components.deadLetters().swept(session, it.namespace(), it.version());
    }
  }

  /**
   * Returns the collection's name after the step that follows the transaction; empty if the step
   * drops or replaces it.
   */
  private Optional<Namespace> nameAfterStep(Namespace name) {
    return step.isEmpty()
        ? Optional.of(name)
        : switch (step.get()) {
          case CollectionStep.Drop drop when drop.namespace().equals(name) -> Optional.empty();
          case CollectionStep.Rename rename when rename.from().equals(name) ->
              Optional.of(rename.to());
          case CollectionStep.Rename rename when rename.to().equals(name) -> Optional.empty();
          default -> Optional.of(name);
        };
  }
}
