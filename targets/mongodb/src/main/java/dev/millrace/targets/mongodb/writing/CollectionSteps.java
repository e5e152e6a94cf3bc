package dev.millrace.targets.mongodb.writing;

import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sink.internal.Escalation.Attempts;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.sink.internal.sweep.Verdict;
import dev.millrace.table.RowVersion;
import dev.millrace.table.TableStep;
import dev.millrace.targets.mongodb.client.DroppedCollections;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.client.TargetCollection;
import dev.millrace.targets.mongodb.definitions.Catalog;
import dev.millrace.targets.mongodb.definitions.Definition;
import dev.millrace.targets.mongodb.state.StateDocument;
import dev.millrace.targets.mongodb.state.WrittenCollections;
import dev.millrace.writer.batch.Bookkeeping;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Drops, renames and sweeps collections outside the batch's transaction. The preceding transaction
 * records each step, and a start repeats the recorded steps. Repeating is safe, because each step
 * names its collection by UUID.
 */
public final class CollectionSteps {
  /** The field with a step's source collections. Older versions of Millrace did not store it. */
  private static final String SOURCES = "sources";

  /** Whether a rename may replace a collection; true if a step lacks the field. */
  private static final String DROP_TARGET = "dropTarget";

  private final TargetClient target;
  private final TargetCollections collections;
  private final WrittenCollections written;
  private final StateDocument state;
  private final Bookkeeping<ClientSession, RuntimeException> books;
  private final CollectionErrors errors;
  private final LateRecords lateRecords;

  public CollectionSteps(
      TargetClient target,
      TargetCollections collections,
      WrittenCollections written,
      StateDocument state,
      Bookkeeping<ClientSession, RuntimeException> books,
      CollectionErrors errors,
      LateRecords lateRecords) {
    this.target = target;
    this.collections = collections;
    this.written = written;
    this.state = state;
    this.books = books;
    this.errors = errors;
    this.lateRecords = lateRecords;
  }

  /**
   * The steps that follow a transaction.
   *
   * @param steps in the format of the state document
   * @param uuidsAfter each collection's UUID after the steps, by source name; empty if the name is
   *     no longer in use then, or a rename from another database gives it a UUID that is not known
   *     yet
   */
  record Plan(BsonArray steps, Map<Namespace, Optional<BsonBinary>> uuidsAfter) {
    Plan() {
      this(new BsonArray(), new HashMap<>());
    }
  }

  void planDrop(Namespace source, Plan plan) {
    collections.findUnlessView(source).ifPresent(it -> plan.steps().add(step("drop", it, source)));
    plan.uuidsAfter().put(source, Optional.empty());
  }

  /**
   * Unless the snapshot keeps rows or the collection is empty, the target then records the ids of
   * the documents that it writes, so that the sweep keeps them.
   */
  void planSnapshot(TableStep.Reset reset, Plan plan) {
    Namespace source = reset.namespace();
    TargetCollection it = collections.of(source);
    plan.steps().add(step(reset.keepsRows() ? "keep" : "reset", it, source));
    plan.uuidsAfter().put(source, Optional.of(it.uuid()));
  }

  void planSweep(TableStep.Sweep sweep, Plan plan) {
    collections
        .find(sweep.namespace())
        .ifPresent(it ->
            plan.steps().add(step(sweep.keepsRows() ? "keep" : "sweep", it, sweep.namespace())));
  }

  /**
   * @param snapshotsOn if so, a rename of a collection that the pipeline has not written is planned
   *     as a drop of the new name, which a snapshot then fills
   */
  void planRename(TableStep.Rename rename, Plan plan, boolean snapshotsOn) {
    Namespace to = collections.nameOf(rename.to());
    Optional<TargetCollection> from = collections.find(rename.from());
    Optional<BsonBinary> known = written.uuidOf(rename.from());
    if (known.isPresent() && !known.equals(from.map(TargetCollection::uuid))) {
      throw Failure.transientFailure(
          "MR-MONGODB-GONE",
          "%s: the target collection of %s was dropped before Millrace could rename it"
              .formatted(target.name(), rename.from()),
          null);
    }
    if (from.isPresent() && (known.isPresent() || !snapshotsOn)) {
      boolean sameDatabase = from.get().name().database().equals(to.database());
      if (!from.get().name().equals(to)) {
        Optional<TargetCollection> kept =
            rename.keepsRows()
                ? collections
                    .findUnlessView(rename.to())
                    .filter(it -> !collections.isEmpty(it.name()))
                : Optional.empty();
        kept.ifPresent(it -> setAside(it, rename, plan));
        plan.steps()
            .add(
                step("rename", from.get(), rename.from(), rename.to())
                    .append("to", StateDocument.nameInStep(to))
                    .append(DROP_TARGET, BsonBoolean.valueOf(kept.isEmpty())));
      }
      plan.uuidsAfter().put(rename.from(), Optional.empty());
      // A rename to another database copies the collection, which gets a new UUID. That UUID is not
      // known yet, so record none in that case.
      plan.uuidsAfter()
          .put(rename.to(), sameDatabase ? from.map(TargetCollection::uuid) : Optional.empty());
    } else if (snapshotsOn) {
      if (!rename.keepsRows()) {
        planDrop(rename.to(), plan);
      }
    } else {
      Warning.of(
              "MR-MONGODB-RENAME",
              "{}: the source renamed collection {collection} to {name}, but the target has no collection to rename. Millrace leaves target collection {name} unchanged",
              target.name(),
              rename.from(),
              rename.to(),
              to)
          .log(CollectionSteps.class);
    }
  }

  /** Frees the name of a collection whose documents must stay. */
  private static void setAside(TargetCollection kept, TableStep.Rename rename, Plan plan) {
    Namespace name = kept.name();
    Namespace aside =
        new Namespace(
            name.database(),
            "%s_until_%016X".formatted(name.collection(), RowVersion.time(rename.version())));
    Warning.of(
            "MR-ROWS-KEPT",
            "{collection}: another collection has this name now. The documents of the former collection are kept in collection {name}",
            rename.to(),
            aside)
        .log(CollectionSteps.class);
    plan.steps()
        .add(step("rename", kept, rename.to()).append("to", StateDocument.nameInStep(aside)));
  }

  /**
   * @param sources the source names of the collections that the step affects
   */
  private static BsonDocument step(String what, TargetCollection collection, Namespace... sources) {
    BsonArray names = new BsonArray();
    for (Namespace source : sources) {
      names.add(new BsonString(source.toString()));
    }
    return new BsonDocument("do", new BsonString(what))
        .append("at", StateDocument.nameInStep(collection.name()))
        .append("uuid", collection.uuid())
        .append(SOURCES, names);
  }

  private static Namespace namespace(BsonDocument document) {
    return new Namespace(
        document.getString("db").getValue(), document.getString("coll").getValue());
  }

  /**
   * Runs the steps that are not done yet. Suspends a collection whose step fails.
   *
   * @param stored the checkpoint that was stored with the plan, or a later one
   */
  public void finish(BsonArray planned, Optional<Checkpoint> stored, SweepCheck check) {
    for (BsonValue each : planned) {
      finishOrSuspend(each.asDocument(), stored, check);
    }
    if (!planned.isEmpty()) {
      collections.clearCache();
    }
  }

  private void finishOrSuspend(BsonDocument step, Optional<Checkpoint> stored, SweepCheck check) {
    List<Namespace> sources =
        step.getArray(SOURCES, new BsonArray()).stream()
            .map(it -> Namespace.parse(it.asString().getValue()))
            .toList();
    Attempts attempts = target.attempts();
    while (true) {
      try {
        finish(step, sources, stored, check);
        if (sources.size() > 1) {
          // The plan could not record the new UUID that a rename to another database gives.
          lateRecords.recordIfMissing(sources.getLast());
        }
        target.noteProgress();
        return;
      } catch (MongoException | MillraceException e) {
        if (sources.isEmpty() || stored.isEmpty()) {
          throw e;
        }
        if (!errors.mayRepeat(sources.getFirst(), e, attempts)) {
          suspend(sources, e, stored.get());
          if (!written.has(sources.getFirst())) {
            // The collection was not dropped or renamed, so the snapshot must be allowed to repair
            // it.
            lateRecords.record(sources.getFirst(), step.getBinary("uuid"));
          }
          return;
        }
      }
    }
  }

  private void suspend(List<Namespace> sources, RuntimeException e, Checkpoint checkpoint) {
    Map<Namespace, String> reasons = new HashMap<>();
    for (Namespace source : sources) {
      reasons.put(source, errors.reason(source, e, checkpoint.copy().active()));
    }
    storeSuspensions(
        checkpoint,
        () ->
            reasons.forEach((source, reason) ->
                books.suspensions().suspend(source, Reason.other(reason), checkpoint)));
    reasons.forEach(errors::warn);
  }

  private void storeSuspensions(Checkpoint checkpoint, Runnable suspend) {
    target.inTransaction(
        "writing to",
        session -> {
          state.requireWriter(session);
          books.rolledBack();
          suspend.run();
          books.saveSuspensions(session, checkpoint);
          return true;
        });
    books.committed();
  }

  private void finish(
      BsonDocument step, List<Namespace> sources, Optional<Checkpoint> stored, SweepCheck check) {
    Namespace targetName = namespace(step.getDocument("at"));
    BsonBinary uuid = step.getBinary("uuid");
    Optional<TargetCollection> existing =
        collections.findByTargetName(targetName).filter(it -> it.uuid().equals(uuid));
    if (existing.isEmpty()) {
      return;
    }
    String action = step.getString("do").getValue();
    if (isUnfinished(action, existing.get())) {
      // Another pipeline may have taken the collection since the transaction, and that keeps its
      // UUID.
      state.requireWriterNow();
    }
    switch (action) {
      case "drop" -> collections.drop(existing.get());
      case "rename" -> rename(existing.get(), step);
      case "reset" -> collections.startRecordingIds(existing.get());
      case "keep" -> existing.get().writtenIds().ifPresent(collections::drop);
      case "sweep" ->
          existing
              .get()
              .writtenIds()
              .ifPresent(writtenIds -> sweep(existing.get(), writtenIds, sources, stored, check));
      default -> throw new IllegalStateException("unknown step: " + step);
    }
  }

  /** Whether one of the recorded steps concerns this source collection, and is not complete. */
  public static boolean isAnyUnfinished(
      BsonArray planned, Namespace source, TargetCollections collections) {
    BsonString name = new BsonString(source.toString());
    return planned.stream()
        .map(BsonValue::asDocument)
        .filter(step -> step.getArray(SOURCES, new BsonArray()).contains(name))
        .anyMatch(step ->
            collections
                .findByTargetName(namespace(step.getDocument("at")))
                .filter(it -> it.uuid().equals(step.getBinary("uuid")))
                .filter(it -> isUnfinished(step.getString("do").getValue(), it))
                .isPresent());
  }

  /** The target collections whose recorded steps are not complete. */
  public static List<Namespace> unfinished(
      BsonArray planned, TargetCollections collections, Catalog catalog) {
    List<Namespace> unfinished = new ArrayList<>();
    for (BsonValue each : planned) {
      BsonDocument step = each.asDocument();
      Namespace targetName = namespace(step.getDocument("at"));
      // Check the UUID in the catalog first. A view or a time series may have the name by now, and
      // findByTargetName would throw for it.
      if (catalog
              .listed(targetName)
              .flatMap(Definition::uuid)
              .equals(Optional.of(step.getBinary("uuid")))
          && collections
              .findByTargetName(targetName)
              .filter(it -> isUnfinished(step.getString("do").getValue(), it))
              .isPresent()) {
        unfinished.add(targetName);
      }
    }
    return unfinished;
  }

  /**
   * Whether a step is unfinished, for a collection that still has the name and UUID that the step
   * recorded. A drop or rename is then unfinished. The start or end of a snapshot is unfinished
   * while the helper collection exists that lists the ids written during the snapshot.
   */
  private static boolean isUnfinished(String step, TargetCollection collection) {
    return step.equals("drop") || step.equals("rename") || collection.writtenIds().isPresent();
  }

  private void rename(TargetCollection from, BsonDocument step) {
    Namespace to = namespace(step.getDocument("to"));
    BsonDocument command =
        new BsonDocument("renameCollection", new BsonString(from.name().toString()))
            .append("to", new BsonString(to.toString()))
            .append(DROP_TARGET, step.getBoolean(DROP_TARGET, BsonBoolean.TRUE));
    if (from.name().database().equals(to.database())) {
      // Only a rename within one database accepts the expected UUID. A rename to another database
      // copies the collection.
      command.append("collectionUUID", from.uuid());
    }
    collections.rename(
        from,
        to,
        () -> DroppedCollections.ignore(() -> target.database("admin").runCommand(command)));
  }

  private void sweep(
      TargetCollection it,
      TargetCollection writtenIds,
      List<Namespace> sources,
      Optional<Checkpoint> stored,
      SweepCheck check) {
    StaleDocuments stale = new StaleDocuments(target, state, it, writtenIds);
    // A step that an older version has left unfinished does not name its source collection.
    Verdict verdict =
        sources.isEmpty() || stored.isEmpty()
            ? new Verdict.All()
            : check.review(sources.getFirst(), stored.get(), stale::forEachKey);
    switch (verdict) {
      case Verdict.All all -> stale.delete(key -> true);
      case Verdict.NothingStale nothing -> {}
      case Verdict.Only(Set<String> keys) -> stale.delete(keys::contains);
      case Verdict.Refused(Reason reason) -> {
        Checkpoint checkpoint = stored.orElseThrow();
        storeSuspensions(
            checkpoint,
            () -> books.suspensions().requestSnapshot(sources.getFirst(), reason, checkpoint));
      }
    }
    collections.drop(writtenIds);
  }
}
