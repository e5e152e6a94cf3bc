package dev.millrace.owner;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.internal.scope.DocumentFingerprints;
import dev.millrace.checkpoint.internal.scope.FollowedCollections;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.internal.ResumeTokens;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.model.internal.DeploymentId;
import dev.millrace.model.internal.DeploymentId.Sameness;
import dev.millrace.source.Origin;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a resume position in a stream or a state topic is this pipeline's. It compares
 * the source and the collections. Names prove nothing, because pipelines can have the same default
 * name.
 *
 * <p>It connects to the source only if the settings and the stored checkpoint leave a doubt. Not
 * thread-safe.
 */
public final class PipelineIdentity {
  public static final String CODE = "MR-POSITION-SHARED";

  private final SourceOpener opener;
  private final Origin origin;
  private final Set<Operation> operations;
  private final boolean overwrites;
  private final Map<CopyState.Edits, Facts> factsByEdits = new HashMap<>();
  private @Nullable Map<Namespace, UUID> collections;

  /** What this pipeline would store in a checkpoint about its source. */
  private record Facts(String deployment, StoredScope scope) {}

  public PipelineIdentity(SourceOpener opener, Set<Operation> operations, boolean overwrites) {
    this.operations = operations;
    this.opener = opener;
    this.origin = opener.origin(CopyState.Edits.NONE);
    this.overwrites = overwrites;
  }

  /** Whether the user has allowed this start to take the target from another pipeline. */
  public boolean overwrites() {
    return overwrites;
  }

  /**
   * Whether the checkpoint in a pipeline's store shows that this pipeline has written {@code
   * found}. Their scopes differ if the settings were edited between two terms.
   */
  public static boolean haveSameWriter(Checkpoint found, Checkpoint stored) {
    if (stored.scope().isEmpty() || areDifferent(found.deployment(), stored.deployment())) {
      return false;
    }
    return found.scope().equals(stored.scope())
        || (found.term().compareTo(stored.term()) < 0
            && followedBy(found).sharesCollectionWith(followedBy(stored)));
  }

  /**
   * Whether this pipeline has the source, the collections and the rules that the checkpoint names.
   * It is then the same pipeline, which may have been renamed or have lost its checkpoint store.
   */
  public boolean hasSettingsOf(Checkpoint found) {
    StoredScope own = factsFor(found).scope();
    StoredScope its = StoredScope.of(found);
    return !hasOtherDeployment(found)
        && (!its.isKnown()
            || (own.describesSameDocumentsAs(its) && own.named().equals(its.named())));
  }

  /**
   * Whether this pipeline delivers all that the writer of the checkpoint did, with the same rules.
   * It may deliver more. If it resumes from that checkpoint, no change of those collections is
   * skipped. Checkpoints do not name their operations, so this pipeline must deliver all.
   */
  public boolean deliversAllOf(Checkpoint found) {
    StoredScope own = factsFor(found).scope();
    StoredScope its = StoredScope.of(found);
    return !hasOtherDeployment(found)
        && !omitsOperations()
        && its.isKnown()
        && own.covers(its)
        && haveSameRules(own, its);
  }

  /** An added collection can have rules of its own. */
  private static boolean haveSameRules(StoredScope scope, StoredScope found) {
    DocumentFingerprints own = scope.rules();
    DocumentFingerprints its = found.rules();
    return own.equals(its)
        || found
            .named()
            .names()
            .filter(all -> all.stream().allMatch(it -> own.of(it).equals(its.of(it))))
            .isPresent();
  }

  /** Whether this pipeline reads a database that the writer of the checkpoint did. */
  public boolean sharesDatabaseWith(Checkpoint found) {
    return !hasOtherDeployment(found) && followedNow(found).sharesDatabaseWith(followedBy(found));
  }

  /**
   * Whether another pipeline with the same name uses this pipeline's checkpoint store: one that has
   * not recorded its stop, and has no collection in common with this one.
   */
  public boolean isOfUnstoppedNamesake(CheckpointStore.Stored stored) {
    return stored.holder().isPresent()
        && stored.checkpoint().filter(it -> !sharesCollectionWith(it)).isPresent();
  }

  /**
   * Warns if the stored checkpoint may be that of a stopped pipeline with the same name. An edit
   * looks the same.
   */
  public void warnIfOfOtherCollections(Checkpoint stored) {
    if (!sharesCollectionWith(stored)) {
      Warning.of(
              CODE,
              "this pipeline takes over a resume position that was stored for {}",
              followedBy(stored).description())
          .advice(
              "If those collections belong to a second pipeline with the same name, it will skip changes: give it its own name, and run `millrace position set --token {}` for it",
              stored.position().data())
          .log(PipelineIdentity.class);
    }
  }

  /** Whether two checkpoints name a common database, which may be in different deployments. */
  public static boolean nameSameDatabase(Checkpoint one, Checkpoint other) {
    return followedBy(one).sharesDatabaseWith(followedBy(other));
  }

  public boolean delivers(Operation operation) {
    return operations.contains(operation);
  }

  /** Whether the pipeline leaves out any kind of change of a document. */
  public boolean omitsOperations() {
    return Stream.of(Operation.values()).anyMatch(it -> it.isOnDocument() && !delivers(it));
  }

  private boolean sharesCollectionWith(Checkpoint found) {
    // The first test needs no connection, and succeeds at almost every start.
    return followedBy(found).patterns().stream()
            .anyMatch(it -> follows(new Namespace(it.database(), it.collection())))
        || followedNow(found).sharesCollectionWith(followedBy(found));
  }

  public boolean follows(Namespace collection) {
    return origin.follows().test(collection);
  }

  /** Whether the writer of the checkpoint is known to have followed this collection. */
  public static boolean hasFollowed(Checkpoint checkpoint, Namespace collection) {
    return !checkpoint.scope().isEmpty() && followedBy(checkpoint).includes(collection);
  }

  /**
   * Whether an event is of this source's collection, and not of one with the same name in another
   * MongoDB.
   */
  public boolean hasEvent(Namespace collection, Position event) {
    if (collections == null) {
      collections = OwnSource.list(opener, CopyState.Edits.NONE).orElse(Map.of());
    }
    UUID listed = collections.get(collection);
    return listed != null && ResumeTokens.isOfCollection(event.data(), listed);
  }

  /**
   * Returns the error for the checkpoint of another pipeline.
   *
   * @param place what holds the checkpoint, such as {@code stream cs}
   * @param remedy what lets both pipelines run
   */
  public MillraceException refusal(Checkpoint found, String place, String remedy) {
    String followed = followedBy(found).description();
    if (hasOtherDeployment(found)) {
      return refusal(
          "MR-POSITION-FOREIGN", followed + " of another MongoDB deployment", place, remedy);
    }
    boolean hasOtherRules = !StoredScope.of(found).hasRulesOf(factsFor(found).scope());
    return refusal(
        CODE, followed + (hasOtherRules ? " with other filters or fields" : ""), place, remedy);
  }

  /** Returns the error for another pipeline, of which only one collection is known. */
  public static MillraceException refusal(Namespace followed, String place, String remedy) {
    return refusal(CODE, followed.toString(), place, remedy);
  }

  private static MillraceException refusal(
      String code, String followed, String place, String remedy) {
    return Failure.fatal(
        code,
        "%s belongs to another pipeline, which follows %s. If both used its resume position, they would skip changes. To run both, %s. If that was this pipeline before an edit, or will never run again, add --overwrite to `start`, `run` or `copy` once"
            .formatted(place, followed, remedy));
  }

  private boolean hasOtherDeployment(Checkpoint found) {
    return areDifferent(found.deployment(), factsFor(found).deployment());
  }

  /** If the ids prove nothing, the collections decide. Two set names prove nothing here. */
  private static boolean areDifferent(String deployment, String other) {
    return DeploymentId.compare(deployment, other) == Sameness.OTHER;
  }

  private static FollowedCollections followedBy(Checkpoint checkpoint) {
    return StoredScope.of(checkpoint).named();
  }

  private FollowedCollections followedNow(Checkpoint found) {
    return factsFor(found).scope().named();
  }

  /** The scope depends on the checkpoint, which has the collections that operators have added. */
  private Facts factsFor(Checkpoint found) {
    return factsByEdits.computeIfAbsent(
        found.copy().edits(),
        edits -> {
          try (Source source = opener.open(Optional.empty(), new StartFrom.Now(), edits)) {
            return new Facts(source.deployment(), new StoredScope(source.scope()));
          }
        });
  }
}
