package dev.millrace.targets.mongodb.definitions;

import com.mongodb.MongoBulkWriteException;
import com.mongodb.MongoCommandException;
import com.mongodb.bulk.BulkWriteError;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.targets.mongodb.client.DefinitionScope;
import dev.millrace.targets.mongodb.client.DroppedCollections;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;

/**
 * Changes definitions in the target, and records which ones the pipeline has created. If the server
 * refuses a change, the methods return a message, so that the other changes continue. They throw if
 * the server does not answer.
 */
public final class DefinitionWriter {
  /** Marks a time series that is about to be created, and so has no UUID yet. */
  private static final String CREATING = "creating";

  private final TargetClient target;
  private final Catalog catalog;
  private final OwnDefinitions own;
  private final DefinitionScope scope;
  private final Runnable guard;
  private final Consumer<String> progress;

  /**
   * @param guard throws if this process may no longer change the target
   * @param progress receives a line before each change
   */
  public DefinitionWriter(
      TargetClient target,
      MongoSettings config,
      String pipeline,
      Runnable guard,
      Consumer<String> progress) {
    this(target, config, pipeline, guard, progress, DefinitionScope.ALL);
  }

  DefinitionWriter(
      TargetClient target,
      MongoSettings config,
      String pipeline,
      Runnable guard,
      Consumer<String> progress,
      DefinitionScope scope) {
    this.target = target;
    this.catalog = Catalog.of(target.client(), scope);
    this.own = new OwnDefinitions(target, config.database(), pipeline);
    this.scope = scope;
    this.guard = guard;
    this.progress = progress;
  }

  public Catalog catalog() {
    return catalog;
  }

  public OwnDefinitions own() {
    return own;
  }

  public DefinitionPlan plan(Definition wanted, Definition present, DefinitionPlan.Phase phase) {
    // All indexes of a time series that Millrace created count as its own, including the one that
    // the server adds.
    Predicate<IndexSpec> isOwn = isOwn(present) ? any -> true : own.indexesOf(present);
    return new DefinitionPlan(wanted, present, isOwn, own.hasValidatorOf(present), phase);
  }

  /**
   * By default, a collection keeps its pre- and post-images, because its own readers may need them.
   * It also stays clustered or not.
   */
  DefinitionPlan planWhileReplicating(Definition wanted, Definition present) {
    BsonDocument options = wanted.options().clone();
    if (scope == DefinitionScope.DEFAULT) {
      options.compute(Definition.CLUSTERED, (name, _) -> present.options().get(name));
      if (DefinitionPlan.hasPreAndPostImages(present.options())) {
        options.put(Definition.IMAGES, present.options().get(Definition.IMAGES));
      }
    }
    return plan(
        wanted.with(options, wanted.indexes(), wanted.shardKey()),
        present,
        DefinitionPlan.Phase.REPLICATING);
  }

  /** Whether this is a view or a time series that the pipeline has created. */
  public boolean isOwn(Definition present) {
    return switch (present.kind()) {
      case COLLECTION -> false;
      case VIEW -> own.marks(present).contains(present.viewFingerprint());
      case TIME_SERIES -> isOwnTimeSeries(present);
    };
  }

  private boolean isOwnTimeSeries(Definition present) {
    Set<String> marks = own.marks(present);
    return marks.contains(Catalog.ANY_TIME_SERIES)
        || marks.contains(catalog.fingerprint(present))
        || (marks.contains(CREATING) && target.collection(present.name()).find().first() == null);
  }

  /** Applies the steps, and returns a message for each one that the server refuses. */
  public List<String> apply(Definition present, List<? extends DefinitionStep> steps) {
    List<String> refusals = new ArrayList<>();
    for (DefinitionStep step : steps) {
      refusals.addAll(attempt(present, step.what(), () -> apply(present, step)));
    }
    return refusals;
  }

  private void apply(Definition present, DefinitionStep step) {
    switch (step) {
      case DefinitionStep.DropIndex(IndexSpec index) -> {
        dropIndex(present, index);
        own.remove(present, index.fingerprint());
      }
      case DefinitionStep.CreateIndex(IndexSpec index) -> createIndex(present, index);
      case DefinitionStep.Modify modify ->
          modify.changes().forEach(change -> run(present, "collMod", change));
      case DefinitionStep.Shard shard -> shard(present, shard);
    }
  }

  private void dropIndex(Definition present, IndexSpec index) {
    try {
      run(present, "dropIndexes", new BsonDocument("index", new BsonString(index.name())));
    } catch (MongoCommandException e) {
      // Ignore a missing index. The thread that writes batches and DefinitionFollower both drop
      // indexes, so the other one may have dropped it already.
      if (!e.getErrorCodeName().equals("IndexNotFound")) {
        throw e;
      }
    }
  }

  private void createIndex(Definition present, IndexSpec index) {
    own.add(present, index.fingerprint());
    try {
      createIndexes(present, List.of(index));
    } catch (MongoCommandException e) {
      if (!MongoFailures.isTransient(e)) {
        own.remove(present, index.fingerprint());
      }
      throw e;
    }
  }

  public void createIndexes(Definition present, List<IndexSpec> indexes) {
    BsonArray specifications =
        new BsonArray(indexes.stream().map(it -> it.toCreate(present)).toList());
    run(present, "createIndexes", new BsonDocument("indexes", specifications));
  }

  /**
   * Waits until the collection's indexes are completely built. That the server lists an index does
   * not prove this: it does so from the start of the build, which outlives the process that began
   * it.
   *
   * @param modifies whether to also test the privilege for {@code collMod}
   * @return a message if the server refuses
   */
  public List<String> checkReady(Definition present, boolean modifies) {
    return refusal(
        present,
        "prepare the cut-over",
        () -> {
          if (!present.indexes().isEmpty() && present.kind() == Definition.Kind.COLLECTION) {
            createIndexes(present, present.indexes());
          }
          if (modifies) {
            run(present, "collMod", new BsonDocument());
          }
        });
  }

  private void shard(Definition present, DefinitionStep.Shard shard) {
    BsonDocument command =
        new BsonDocument(
                shard.refines() ? "refineCollectionShardKey" : "shardCollection",
                new BsonString(present.name().toString()))
            .append("key", shard.key());
    if (!shard.refines()) {
      command.append(IndexSpec.COLLATION, IndexSpec.SIMPLE);
    }
    present.uuid().ifPresent(uuid -> command.append("collectionUUID", uuid));
    target.run("admin", command);
  }

  private void run(Definition present, String name, BsonDocument arguments) {
    BsonDocument command = present.command(name);
    command.putAll(arguments);
    target.run(present.name().database(), command);
  }

  /** Creates an empty collection or time series, or a view, with only the named options. */
  public void create(Definition wanted, List<String> options) {
    run(wanted, "create", Definition.toCreate(wanted.options(), options));
  }

  /**
   * Creates a view or an empty time series. First drops an existing one if this pipeline created
   * it; otherwise returns the conflict.
   */
  public List<String> replace(Namespace source, Definition wanted, Optional<Definition> present) {
    if (present.isPresent() && !isOwn(present.get())) {
      return List.of(nameConflict(present.get(), source));
    }
    return attempt(
        wanted,
        "create it",
        () -> {
          present.ifPresent(this::drop);
          if (wanted.kind() == Definition.Kind.VIEW) {
            own.add(wanted, wanted.viewFingerprint(), source);
            create(wanted, Definition.VIEW_OPTIONS);
          } else {
            createTimeSeries(source, wanted);
          }
        });
  }

  private void createTimeSeries(Namespace source, Definition wanted) {
    own.remove(wanted, Catalog.ANY_TIME_SERIES);
    own.add(wanted, CREATING, source);
    create(wanted, Definition.INITIAL_OPTIONS);
    own.add(wanted, catalog.fingerprint(wanted));
    own.remove(wanted, CREATING);
  }

  public static String nameConflict(Definition present, Namespace source) {
    return "the target has a %s that is not Millrace's copy of %s. Drop it in the target, or map the name to another one with `sink.namespaces`"
        .formatted(present, source);
  }

  /** Whether the target has this view already. */
  public static boolean isSameView(Definition wanted, Optional<Definition> present) {
    return present
        .filter(it ->
            it.kind() == Definition.Kind.VIEW
                && it.viewFingerprint().equals(wanted.viewFingerprint()))
        .isPresent();
  }

  /** Drops a view or time series of this name if it is the pipeline's; returns whether it was. */
  public boolean dropIfOwn(Namespace name) {
    Optional<Definition> present = catalog.listed(name).filter(this::isOwn);
    present.ifPresent(it -> {
      announce(it, "drop it");
      drop(it);
    });
    return present.isPresent();
  }

  public void drop(Definition present) {
    DroppedCollections.ignore(() -> run(present, "drop", new BsonDocument()));
    own.forget(present);
  }

  /** Reports a change as progress, and makes it. Returns a message if the server refuses it. */
  public List<String> attempt(Definition on, String what, Runnable change) {
    announce(on, what);
    return refusal(on, what, change);
  }

  private void announce(Definition on, String what) {
    guard.run();
    progress.accept(on + ": " + what);
  }

  private static List<String> refusal(Definition on, String what, Runnable change) {
    try {
      change.run();
      return List.of();
    } catch (MongoCommandException e) {
      if (MongoFailures.isTransient(e) || DroppedCollections.causedError(e)) {
        throw e;
      }
      return List.of(refusal(on, what, e.getErrorCode(), TargetClient.withoutValues(e)));
    } catch (MongoBulkWriteException e) {
      BulkWriteError first = e.getWriteErrors().stream().findFirst().orElseThrow(() -> e);
      return List.of(refusal(on, what, first.getCode(), first.getMessage()));
    }
  }

  private static String refusal(Definition on, String what, int code, String message) {
    // Cut the message at the first brace, where the server begins to quote documents.
    String why =
        code == TargetClient.UNAUTHORIZED
            ? "the user lacks a privilege. Grant `readWrite` and `dbAdmin` on database %s, and `clusterManager` for shard keys (on Atlas: `atlasAdmin`)"
                .formatted(on.name().database())
            : message.replaceFirst("(?s)[\\s:]*\\{.*", "");
    return "%s: the target refused to %s (code %d): %s".formatted(on, what, code, why);
  }
}
