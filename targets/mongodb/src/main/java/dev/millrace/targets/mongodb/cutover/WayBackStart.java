package dev.millrace.targets.mongodb.cutover;

import com.mongodb.client.MongoClient;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.Owners;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.client.TargetNames;
import dev.millrace.targets.mongodb.definitions.Catalog;
import dev.millrace.targets.mongodb.definitions.Definition;
import dev.millrace.targets.mongodb.definitions.DefinitionFollower;
import dev.millrace.targets.mongodb.definitions.DefinitionWriter;
import dev.millrace.targets.mongodb.definitions.SourceDefinitions;
import dev.millrace.targets.mongodb.state.MongoOwnerStore;
import dev.millrace.targets.mongodb.state.StateDocument;
import dev.millrace.targets.mongodb.state.WrittenCollections;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonBinary;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the first start of the reverse pipeline ("way back") after a cut-over. Without copying a
 * document, it puts the old MongoDB (the source before the cut-over) into the state that a snapshot
 * with {@code definitions: true} would leave. The pipeline then runs like any other. Each step can
 * be repeated until the engine has stored the returned checkpoint.
 */
public final class WayBackStart {
  public static final String CODE = "MR-MONGODB-WAY-BACK";

  private static final Logger LOG = LoggerFactory.getLogger(WayBackStart.class);

  private final TargetClient target;
  private final MongoSettings config;
  private final StateDocument state;
  private final WrittenCollections written;
  private final OwnerStore ownerStore;
  private final DefinitionWriter writer;

  public WayBackStart(
      TargetClient target, MongoSettings config, String pipeline, StateDocument state) {
    this.target = target;
    this.config = config;
    this.state = state;
    this.written = new WrittenCollections(target, config.database(), pipeline);
    this.ownerStore =
        new MongoOwnerStore(target, config, state, written, target::translatingErrors);
    this.writer =
        new DefinitionWriter(
            target,
            config,
            pipeline,
            state::requireWriterNow,
            line -> LOG.info("pipeline {}: target {}", pipeline, line));
  }

  /**
   * Returns the reverse pipeline's first checkpoint. It resumes at the cut-over, and lists the
   * moved collections as needing no snapshot.
   *
   * @param ended the name of the pipeline that the cut-over has ended
   */
  public Checkpoint after(String ended) {
    try (SourceDefinitions source =
        new SourceDefinitions(config, MongoClients.connect(config.source().reveal()))) {
      Position start = position(source.client(), config, ended);
      new MovedNames(target.client(), config.database()).recordWayBack(start);
      Warning.of(
              "MR-MONGODB-RELAXED",
              "{} accepts duplicate, invalid and expired documents until `millrace cutover` ends this rollback, because Millrace turns off its unique indexes, validators and TTL",
              target.name())
          .advice("Run that command before applications return to it")
          .log(WayBackStart.class);
      Generation generation = new Generation(start.data(), start.clusterTime());
      Map<Namespace, CollectionCopy> copies = new HashMap<>();
      Owners owners = Owners.read(ownerStore);
      for (MovedNames.Moved moved :
          SourceDefinitions.readSource(
              "what the cut-over has moved",
              () -> new MovedNames(source.client(), config.database()).read(ended))) {
        if (owners.isForeign(moved.name()) && !takeFromFormerCopy(owners, moved)) {
          // Its snapshot wins the collection or suspends it.
          continue;
        }
        original(moved)
            .ifPresentOrElse(
                original -> {
                  adopt(moved, original);
                  moved
                      .uuid()
                      .map(it -> CollectionCopy.empty(it.asUuid(), generation))
                      .ifPresent(done ->
                          copies.put(
                              moved.name(),
                              expiresAlike(original, moved, source) ? done : done.again()));
                },
                () -> claimReplacement(moved, copies));
        target.noteProgress();
      }
      // The engine takes a snapshot of each source collection that this state does not list.
      CopyState copy =
          new CopyState(
              true, 0, false, copies, start.clusterTime(), 0, false, CopyState.Edits.NONE);
      return Checkpoint.initial(start, Term.NONE).with(copy);
    }
  }

  /**
   * The old MongoDB may once have been the target of a pipeline. The cut-over has shown that its
   * original equals the moved collection.
   */
  private boolean takeFromFormerCopy(Owners owners, MovedNames.Moved moved) {
    return original(moved).isPresent()
        && owners.takeEqualTable(moved.name(), moved.uuid().map(BsonBinary::asUuid).orElse(null));
  }

  /** Lets a snapshot replace the collection that has taken the place of a moved one. */
  private void claimReplacement(MovedNames.Moved moved, Map<Namespace, CollectionCopy> copies) {
    Namespace targetName = new TargetNames(config.namespaces()).of(moved.name());
    if (moved.uuid().isPresent()
        && writer
            .catalog()
            .read(targetName)
            .filter(it -> it.kind() == Definition.Kind.COLLECTION)
            .isPresent()) {
      copies.put(moved.name(), CollectionCopy.found().claimingTable());
    }
  }

  private static Position position(MongoClient source, MongoSettings config, String ended) {
    Namespace states = config.states();
    return SourceDefinitions.readSource(
            "the cut-over of pipeline %s in %s".formatted(ended, states),
            () -> CutoverRecord.wayBackStart(new Catalog(source).collection(states), ended))
        .orElseThrow(() ->
            Failure.fatal(
                CODE,
                "`sink.way_back_of` is %s, but %s in the source has no complete cut-over of this pipeline"
                    .formatted(ended, states)));
  }

  /**
   * Returns the original in the old MongoDB. Empty if it was dropped or replaced since the
   * cut-over, or if the pipeline now writes to another name.
   */
  private Optional<Definition> original(MovedNames.Moved moved) {
    return writer
        .catalog()
        .read(new TargetNames(config.namespaces()).of(moved.name()))
        .filter(it -> it.name().equals(moved.original()) && it.uuid().equals(moved.originalUuid()));
  }

  private void adopt(MovedNames.Moved moved, Definition original) {
    if (original.kind() != Definition.Kind.COLLECTION) {
      moved.marks().forEach(mark -> writer.own().add(original, mark, moved.name()));
      return;
    }
    writer.own().addAll(original, moved.marks());
    List<String> refusals = new ArrayList<>();
    for (DisabledConstraints.Step step : DisabledConstraints.steps(original, moved.marks())) {
      List<String> refused = writer.apply(original, List.of(step.change()));
      if (!refused.isEmpty()) {
        // Fail now if a privilege is missing. Otherwise the server would refuse to turn off an
        // index's constraint, and the fallback for such a refusal drops the index.
        failOnRefusals(writer.checkReady(original, true));
        refusals.addAll(
            step.otherwise().map(it -> writer.apply(original, List.of(it))).orElse(refused));
      }
    }
    refusals.forEach(DefinitionFollower::report);
    target.inTransaction(
        "writing to",
        session -> {
          state.requireWriter(session);
          written.save(session, Map.of(moved.name(), original.uuid()));
          return true;
        });
  }

  private static void failOnRefusals(List<String> refusals) {
    if (!refusals.isEmpty()) {
      throw Failure.fatal(CODE, refusals.getFirst());
    }
  }

  /**
   * Whether the new MongoDB still has all TTL rules of the original. If not, the original may have
   * deleted documents that the new MongoDB still has.
   */
  private boolean expiresAlike(
      Definition original, MovedNames.Moved moved, SourceDefinitions source) {
    Set<String> rules = Expiry.rules(original);
    return rules.isEmpty()
        || source
            .wantedCollection(moved.name(), writer.catalog())
            .filter(it -> Expiry.rules(it).containsAll(rules))
            .isPresent();
  }
}
