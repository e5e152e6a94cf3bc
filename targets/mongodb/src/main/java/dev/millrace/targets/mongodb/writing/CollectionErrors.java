package dev.millrace.targets.mongodb.writing;

import com.mongodb.MongoCredential;
import com.mongodb.MongoException;
import dev.millrace.internal.advice.Mongosh;
import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Diagnosis;
import dev.millrace.sink.internal.Escalation.Attempts;
import dev.millrace.source.mongo.connection.Atlas;
import dev.millrace.source.mongo.connection.ConnectionStrings;
import dev.millrace.targets.mongodb.client.MongoDiagnoses;
import dev.millrace.targets.mongodb.client.TargetClient;
import java.util.Set;

/** Distinguishes errors that block all writes to one collection from errors of the whole target. */
public final class CollectionErrors {
  /** The error code CommandNotSupportedOnView. */
  private static final int ON_VIEW = 166;

  private static final String MISSING = "MR-MONGODB-MISSING";
  private static final String PRIVILEGE = "MR-MONGODB-PRIVILEGE";

  private final TargetClient target;
  private final TargetCollections collections;
  private final String uri;

  public CollectionErrors(TargetClient target, TargetCollections collections, String uri) {
    this.target = target;
    this.collections = collections;
    this.uri = uri;
  }

  /**
   * Whether to retry a failed request. False means that the collection itself causes the error.
   *
   * @throws RuntimeException if the error needs a new transaction or a new connection
   */
  boolean mayRepeat(Namespace source, RuntimeException e, Attempts attempts) {
    if (MongoDiagnoses.isRepeatedByDriver(e)) {
      throw e;
    }
    MillraceException failure = failure(source, e);
    return switch (attempts.after(MongoDiagnoses.of(failure, source))) {
      case REPEAT -> true;
      case RECONNECT -> throw failure;
      case BLAME -> false;
    };
  }

  private MillraceException failure(Namespace source, RuntimeException e) {
    return switch (e) {
      case MillraceException known -> known;
      case MongoException view when view.getCode() == ON_VIEW ->
          collections.notACollection(collections.nameOf(source));
      case MongoException unknown -> TargetClient.failure(unknown, "writing to " + target.name());
      default -> throw e;
    };
  }

  /**
   * Returns why a collection must be suspended, and how the user can fix it.
   *
   * @param e the error from finding the collection or writing to it
   * @param snapshotsOn whether snapshots are on, so that skipped changes can be repaired
   * @throws RuntimeException {@code e} itself if it affects more than this collection, or a
   *     pipeline error if snapshots are off
   */
  public String reason(Namespace source, RuntimeException e, boolean snapshotsOn) {
    MillraceException failure = failure(source, e);
    String code = failure.failure().code();
    Diagnosis diagnosis = MongoDiagnoses.of(failure, source);
    if (diagnosis.equals(Diagnosis.PASSING) || diagnosis.equals(Diagnosis.DISCONNECTED)) {
      throw e;
    }
    String reason = code.equals(PRIVILEGE) ? lackOfPrivilege(source) : failure.failure().message();
    if (!snapshotsOn) {
      throw code.equals(MISSING) ? failure : Failure.transientFailure(code, reason, e);
    }
    return reason;
  }

  /**
   * Whether the error suggests that the target collection has lost documents: an update or
   * replacement did not find its document, or the name belongs to a view or a time series.
   */
  boolean showsLoss(Namespace source, RuntimeException e) {
    return Set.of(MISSING, "MR-MONGODB-VIEW", "MR-MONGODB-SHARD-KEY")
        .contains(failure(source, e).failure().code());
  }

  private String lackOfPrivilege(Namespace source) {
    Namespace targetName = collections.nameOf(source);
    return "%s: the user has no privilege to write to collection %s (code 13). %s"
        .formatted(target.name(), targetName, grant(targetName.database()));
  }

  private String grant(String database) {
    if (Atlas.runs(target.client())) {
      return "In Atlas, under Database Access, give the user `readWrite` on " + database;
    }
    MongoCredential login = ConnectionStrings.settings(uri).build().getCredential();
    return "Run in mongosh as an administrator: db.getSiblingDB(%s).grantRolesToUser(%s, [{role: \"readWrite\", db: %s}])"
        .formatted(
            Mongosh.quoted(login == null ? "admin" : login.getSource()),
            Mongosh.quoted(
                login == null || login.getUserName() == null ? "USER" : login.getUserName()),
            Mongosh.quoted(database));
  }

  /** Logs that the collection is suspended. */
  void warn(Namespace source, String reason) {
    Warning.of(
            "MR-MONGODB-SUSPENDED",
            "the target collection of {collection} rejects writes: {}",
            source,
            Phrase.about(source, reason))
        .advice(
            "The other collections continue. Millrace tries again by itself and then brings {collection} up to date",
            source)
        .log(CollectionErrors.class);
  }
}
