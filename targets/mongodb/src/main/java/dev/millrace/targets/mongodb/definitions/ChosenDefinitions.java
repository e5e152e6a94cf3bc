package dev.millrace.targets.mongodb.definitions;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.owner.Claim;
import dev.millrace.owner.Owners;
import dev.millrace.sink.parts.FollowedDefinitions;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.mongodb.client.DefinitionScope;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.state.MongoOwnerStore;
import dev.millrace.targets.mongodb.state.StateDocument;
import dev.millrace.targets.mongodb.state.WrittenCollections;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides at each start whether {@link DefinitionScope#DEFAULT} applies to the pipeline, and holds
 * the {@link SinkDefinitions} that result. Thread-safe.
 *
 * <p>A pipeline that has copied only documents continues so, and so does its successor. Otherwise
 * an upgrade would begin to build all indexes of a target that is in use.
 */
public final class ChosenDefinitions implements FollowedDefinitions, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChosenDefinitions.class);

  private final TargetClient target;
  private final MongoSettings config;
  private final SinkContext context;
  private final StateDocument state;
  private volatile Optional<SinkDefinitions> chosen = Optional.empty();
  private boolean isClosed;

  public ChosenDefinitions(
      TargetClient target, MongoSettings config, SinkContext context, StateDocument state) {
    this.target = target;
    this.config = config;
    this.context = context;
    this.state = state;
  }

  /** Empty if the pipeline copies only documents, and before {@link #choose}. */
  public Optional<SinkDefinitions> get() {
    return chosen;
  }

  @Override
  public boolean copiesViews() {
    return chosen.isPresent() && config.definitions().followsChanges();
  }

  @Override
  public CompletableFuture<Report> catchUp() {
    return chosen
        .map(it -> it.follower().catchUp())
        .orElse(CompletableFuture.completedFuture(Report.NONE));
  }

  /** Makes and stores the choice. Call it after the takeover, and before the first write. */
  public void choose(StateDocument.Stored stored) {
    DefinitionScope scope = config.definitions();
    if (scope == DefinitionScope.DEFAULT
        && !(hasRun(stored.checkpoint())
            ? stored.definitions().followsChanges()
            : havePredecessorsFollowed())) {
      scope = DefinitionScope.NONE;
      LOG.info(
          "pipeline {}: the target's collections were copied without indexes, options and views, and that continues. To get them, set `sink.definitions: true`",
          context.pipeline());
    }
    if (scope != stored.definitions()) {
      state.saveDefinitions(scope);
    }
    if (scope != DefinitionScope.NONE) {
      open();
    }
  }

  /**
   * A checkpoint alone proves nothing, because {@code position set} stores one before the first
   * start. A pipeline that has lost its checkpoint still has its collections.
   */
  private boolean hasRun(Optional<Checkpoint> checkpoint) {
    if (checkpoint
        .filter(it -> !it.mark().isEmpty() || !it.copy().collections().isEmpty())
        .isPresent()) {
      return true;
    }
    return new WrittenCollections(target, config.database(), context.pipeline())
        .read().keySet().stream().anyMatch(owners()::hasTable);
  }

  /** Whether all pipelines whose collections may pass to this one have followed definitions. */
  private boolean havePredecessorsFollowed() {
    MongoOwnerStore store = owners();
    Owners owners = Owners.read(store);
    Map<String, List<Namespace>> byOwner = new HashMap<>();
    for (Claim claim : owners.foreign()) {
      Namespace name = claim.collection();
      if (context.identity().map(it -> it.follows(name)).orElse(true)) {
        // The selection can include the name of a view, whose rows stay with their pipeline.
        owners.othersOf(name).stream()
            .filter(it -> !it.rules().hasViews())
            .forEach(
                it -> byOwner.computeIfAbsent(it.pipeline(), _ -> new ArrayList<>()).add(name));
      }
    }
    return byOwner.entrySet().stream()
        .allMatch(it ->
            new StateDocument(target, config.states(), it.getKey()).definitions().followsChanges()
                || it.getValue().stream().noneMatch(store::hasTable));
  }

  private MongoOwnerStore owners() {
    return new MongoOwnerStore(target, config, context.pipeline());
  }

  private synchronized void open() {
    if (chosen.isEmpty() && !isClosed) {
      chosen = Optional.of(new SinkDefinitions(target, config, context, state::requireWriterNow));
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    chosen.ifPresent(SinkDefinitions::close);
  }
}
