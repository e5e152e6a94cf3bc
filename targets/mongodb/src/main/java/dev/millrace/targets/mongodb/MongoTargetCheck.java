package dev.millrace.targets.mongodb;

import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Change;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.targets.Cutover;
import dev.millrace.targets.Trial;
import dev.millrace.targets.mongodb.client.DefinitionScope;
import dev.millrace.targets.mongodb.client.Deployments;
import dev.millrace.targets.mongodb.client.DocumentEdit;
import dev.millrace.targets.mongodb.client.RejectedDocumentException;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.client.TargetCollection;
import dev.millrace.targets.mongodb.client.TargetNames;
import dev.millrace.targets.mongodb.cutover.CutoverRecord;
import dev.millrace.targets.mongodb.state.StateDocument;
import dev.millrace.targets.mongodb.writing.CollectionErrors;
import dev.millrace.targets.mongodb.writing.CollectionWriter;
import dev.millrace.targets.mongodb.writing.TargetCollections;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.bson.BsonDocument;

/** Checks a MongoDB target for {@code millrace check}, and rolls back all writes. */
public final class MongoTargetCheck {
  private final TargetClient target;
  private final TargetCollections collections;
  private final CollectionErrors errors;

  private MongoTargetCheck(TargetClient target, MongoTarget config) {
    this.target = target;
    this.collections =
        new TargetCollections(
            target,
            new TargetNames(config.namespaces()),
            config.database(),
            Optional::empty,
            () -> {});
    this.errors = new CollectionErrors(target, collections, config.uri().reveal());
  }

  /** Returns the passed checks and the problems. */
  public static List<Finding> run(MongoTarget config, Trial trial) {
    try (TargetClient target = new TargetClient(config.settings())) {
      return target.translatingErrors(
          "checking", () -> run(target, config, config.source(), trial));
    } catch (MillraceException e) {
      return List.of(Finding.fault(e.failure()));
    }
  }

  private static List<Finding> run(
      TargetClient target, MongoTarget config, Secret source, Trial trial) {
    ServerFacts facts = target.facts();
    target.requireTransactions(facts);
    if (!(new CutoverRecord(target, config.settings(), trial.pipeline()).read()
        instanceof Cutover.Stage.Replicating)) {
      throw StateDocument.cutOver(trial.pipeline(), target.name());
    }
    boolean same = isSame(target, facts, source);
    if (same && config.namespaces().isEmpty()) {
      throw TargetCollections.writesToItself("every collection", target.name());
    }
    MongoTargetCheck check = new MongoTargetCheck(target, config);
    if (same) {
      check.collections.markSameDeployment();
    }
    List<Finding> findings = new ArrayList<>();
    findings.add(
        Finding.ok("%s supports transactions (%s)".formatted(target.name(), facts.version())));
    if (config.definitions() == DefinitionScope.DEFAULT
        && trial
            .stored()
            .flatMap(Stored::checkpoint)
            .filter(it -> !it.copy().collections().isEmpty())
            .isPresent()
        && !new StateDocument(target, config.settings().states(), trial.pipeline())
            .definitions()
            .followsChanges()) {
      findings.add(
          Finding.ok(
              "the pipeline copies only documents, as it did before. For indexes, options and views, set `sink.definitions: true`"));
    }
    check.rolledBack(session -> check.insertInto(config.settings().states(), session));
    trial.documents().forEach(document -> check.write(document).ifPresent(findings::add));
    return findings;
  }

  private static boolean isSame(TargetClient target, ServerFacts facts, Secret source) {
    try {
      return Deployments.isSame(target.client(), facts.deployment(), source, "");
    } catch (MongoException e) {
      // Assume different deployments. If the source is unreachable, its own check reports that.
      return false;
    }
  }

  /** Runs the work in a transaction, and rolls it back. */
  private void rolledBack(Consumer<ClientSession> work) {
    target.inTransaction(
        "writing to",
        session -> {
          work.accept(session);
          session.abortTransaction();
          return true;
        });
  }

  private Optional<Finding> write(Change.Read document) {
    Namespace source = document.namespace();
    try {
      Optional<TargetCollection> existing = collections.find(source);
      rolledBack(session -> {
        if (existing.isPresent()) {
          DocumentEdit edit = DocumentEdit.whole(document.id(), document.document(), "");
          Map<String, DocumentEdit> one = Map.of(CanonicalKey.of(document.id()), edit);
          CollectionWriter rows = new CollectionWriter(target, session, existing.get());
          rows.write(one, rows.existingKeys(one), false);
        } else {
          insertInto(collections.nameOf(source), session);
        }
      });
      return Optional.empty();
    } catch (RejectedDocumentException e) {
      return Optional.of(
          Warning.of(
                  e.code(),
                  "the target rejects document {id} of {collection}: {}",
                  e.key(),
                  source,
                  e.reason())
              .finding());
    } catch (MongoException | MillraceException e) {
      if (collections.canFreeName(source, e)) {
        return Optional.empty();
      }
      return Optional.of(
          Warning.of(
                  "MR-CHECK-WRITE",
                  "documents of {collection} cannot be written: {}",
                  source,
                  errors.reason(source, e, true))
              .finding(Finding.Level.FAULT));
    }
  }

  /** Tests an insert. This creates a missing collection, which the rollback removes again. */
  private void insertInto(Namespace targetName, ClientSession session) {
    target.collection(targetName).insertOne(session, new BsonDocument());
  }
}
