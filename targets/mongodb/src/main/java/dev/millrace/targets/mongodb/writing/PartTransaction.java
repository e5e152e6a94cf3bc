package dev.millrace.targets.mongodb.writing;

import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import dev.millrace.checkpoint.internal.BatchChain;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.owner.TableGuard;
import dev.millrace.sink.internal.Escalation.Attempts;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableStep;
import dev.millrace.table.internal.rules.DropAction;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.state.DeadLetters;
import dev.millrace.targets.mongodb.state.StateDocument;
import dev.millrace.targets.mongodb.state.WrittenCollections;
import dev.millrace.writer.batch.BatchSteps;
import dev.millrace.writer.batch.Bookkeeping;
import dev.millrace.writer.batch.Tables;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.jspecify.annotations.Nullable;

/**
 * Writes one part of a batch in a transaction, and plans the drop, rename or sweep that follows it.
 * MongoDB has no savepoints, and aborts a transaction at the first error. So the transaction is
 * repeated without each rejected document, which becomes a dead letter, and without each collection
 * that rejects all writes, which is suspended.
 */
public final class PartTransaction implements Tables<RuntimeException> {
  private final Components components;
  private final BatchPart part;
  private final Optional<BatchChain.Link> through;
  private final Checkpoint last;
  private final TableGuard guard;
  private final DocumentWriter documents;

  /** The collections to suspend, each with the reason. */
  private final Map<Namespace, String> toSuspend = new HashMap<>();

  /** The collections to suspend that only a snapshot can repair. */
  private final Set<Namespace> needingSnapshot = new HashSet<>();

  private final Map<Namespace, Attempts> attempts = new HashMap<>();

  private CollectionSteps.Plan plan = new CollectionSteps.Plan();
  private Map<Namespace, Optional<BsonBinary>> changed = Map.of();
  private @Nullable ClientSession transaction;

  /** The collections whose drop, rename or sweep could not be planned. */
  private final Set<Namespace> unplanned = new HashSet<>();

  /** The sink's components that a transaction uses. */
  public record Components(
      TargetClient target,
      StateDocument state,
      TargetCollections collections,
      WrittenCollections written,
      DeadLetters deadLetters,
      Bookkeeping<ClientSession, RuntimeException> books,
      TableOptions options,
      CollectionSteps steps,
      CollectionErrors errors,
      MisfitPolicy misfits) {}

  /** Asks to repeat the transaction, usually without the document or collection that failed. */
  static final class RetryTransaction extends RuntimeException {
    private static final long serialVersionUID = 1;

    RetryTransaction(@Nullable Exception cause) {
      super("the transaction begins again", cause, false, false);
    }
  }

  private PartTransaction(
      Components components,
      BatchPart part,
      Optional<BatchChain.Link> through,
      Checkpoint last,
      TableGuard guard) {
    this.components = components;
    this.part = part;
    this.through = through;
    this.last = last;
    this.guard = guard;
    this.documents =
        new DocumentWriter(
            components, part.edits(), this::isLeftOut, (name, e) -> handleError(Set.of(name), e));
  }

  /**
   * Returns the transaction that writes what the guard admits of the part.
   *
   * @param through the checkpoint that this transaction stores; empty keeps the stored one
   * @param last the checkpoint of the whole batch
   */
  public static PartTransaction admitted(
      Components components,
      BatchPart part,
      Optional<BatchChain.Link> through,
      Checkpoint last,
      TableGuard guard) {
    part.restrictTo(guard, last);
    return new PartTransaction(components, part, through, last, guard);
  }

  public void write() {
    while (!tryToWrite()) {
      documents.search();
    }
    components.books().committed();
    components.written().committed(changed);

    toSuspend.forEach(components.errors()::warn);
  }

  /** Returns the planned steps, for {@link CollectionSteps#finish}. */
  public BsonArray steps() {
    return plan.steps();
  }

  private boolean tryToWrite() {
    try {
      Map<Namespace, Optional<BsonBinary>> uuids = lookUpCollections();
      components.target().inTransaction("writing to", session -> write(session, uuids));
      return true;
    } catch (RetryTransaction e) {
      return false;
    }
  }

  private boolean isLeftOut(Namespace name) {
    return toSuspend.containsKey(name) || components.books().suspensions().contains(name);
  }

  /** Finds or creates the target collections. The transaction needs their UUIDs. */
  private Map<Namespace, Optional<BsonBinary>> lookUpCollections() {
    plan = new CollectionSteps.Plan();
    part.beginsSnapshotOf()
        .filter(it -> !isLeftOut(it))
        .ifPresent(it -> succeeds(Set.of(it), () -> components.collections().renewCollation(it)));
    components
        .collections()
        .preload(part.edits().keySet().stream().filter(components.written()::has).toList());
    for (Namespace name : part.edits().keySet()) {
      if (!isLeftOut(name)) {
        succeeds(Set.of(name), () -> plan.uuidsAfter().put(name, Optional.of(uuidOf(name))));
      }
    }
    return plan.uuidsAfter();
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

  private boolean succeeds(Set<Namespace> names, Runnable work) {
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

  private boolean write(ClientSession session, Map<Namespace, Optional<BsonBinary>> uuids) {
    // Reset the state of an earlier attempt, because the driver retries after transient errors.
    components.books().rolledBack();
    plan = new CollectionSteps.Plan(new BsonArray(), new HashMap<>(uuids));
    transaction = session;
    // The first write checks that this instance is still the leader.
    if (part.hasStep()) {
      components.state().requireWriter(session);
    } else {
      components.state().save(session, through, plan.steps());
    }
    BatchSteps<ClientSession, RuntimeException> batch =
        new BatchSteps<>(components.options(), components.books(), session, this, last, guard);
    batch.apply(part.steps());
    batch.finish();
    if (part.hasStep()) {
      components.state().save(session, through, plan.steps());
    }
    changed = components.written().changedEntries(plan.uuidsAfter());
    components.written().save(session, changed);
    return true;
  }

  @Override
  public void write(TableStep.Rows placeholder) {
    documents.write(Objects.requireNonNull(transaction));
    toSuspend.keySet().stream().filter(it -> !unplanned.contains(it)).forEach(this::suspend);
  }

  private void suspend(Namespace name) {
    Reason reason = Reason.other(Objects.requireNonNull(toSuspend.get(name)));
    if (needingSnapshot.contains(name)) {
      components.books().suspensions().suspend(name, reason, last);
    } else {
      components.books().suspensions().leaveOut(name, reason, last);
    }
  }

  @Override
  public void attempt(Namespace collection, Work<RuntimeException> work) {
    attemptAlone(Set.of(collection), work);
  }

  @Override
  public void attemptAlone(Set<Namespace> collections, Work<RuntimeException> work) {
    if (unplanned.containsAll(collections)) {
      collections.forEach(this::suspend);
    } else {
      work.run();
    }
  }

  /** If planning fails, the transaction is repeated, to undo the step's bookkeeping. */
  private void plan(Runnable planning, Namespace... names) {
    Set<Namespace> collections = Set.copyOf(List.of(names));
    if (!succeeds(collections, planning)) {
      unplanned.addAll(collections);
      throw new RetryTransaction(null);
    }
  }

  /** The part's edits have the collection, so it exists already. */
  @Override
  public void create(Namespace collection) {}

  @Override
  public void drop(Namespace collection, DropAction action, String version) {
    plan(() -> components.steps().planDrop(collection, plan), collection);
  }

  @Override
  public void rename(TableStep.Rename step, DropAction replaced) {
    plan(
        () -> components.steps().planRename(step, plan, last.copy().active()),
        step.from(),
        step.to());
  }

  @Override
  public void beginSnapshot(TableStep.Reset step) {
    plan(() -> components.steps().planSnapshot(step, plan), step.namespace());
  }

  @Override
  public void endSnapshot(TableStep.Sweep step) {
    plan(() -> components.steps().planSweep(step, plan), step.namespace());
  }

  /** Includes the collections that this part writes for the first time. */
  @Override
  public List<Namespace> collections(String database) {
    return Stream.concat(
            components.written().sources().stream(), plan.uuidsAfter().keySet().stream())
        .filter(it -> it.database().equals(database))
        .toList();
  }
}
