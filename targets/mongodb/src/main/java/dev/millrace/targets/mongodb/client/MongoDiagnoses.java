package dev.millrace.targets.mongodb.client;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Diagnosis;
import dev.millrace.source.mongo.connection.MongoFailures;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Translates the target's errors for the {@link dev.millrace.sink.internal.Escalation}. An error
 * that names a document arrives as {@link RejectedDocumentException} instead.
 */
public final class MongoDiagnoses {
  private static final String REFUSED = "MR-MONGODB-REFUSED";

  private static final Set<String> COLLECTION_FAILURE_CODES =
      Set.of(
          "MR-MONGODB-MISSING", "MR-MONGODB-PRIVILEGE", "MR-MONGODB-SHARD-KEY", "MR-MONGODB-VIEW");

  private static final Set<Integer> COLLECTION_SERVER_ERRORS =
      Set.of(
          61, // ShardKeyNotFound
          73, // InvalidNamespace
          263, // OperationNotSupportedInTransaction: the collection is capped
          13297); // DatabaseDifferCase

  private MongoDiagnoses() {}

  /** Diagnoses the error of a request that is safe to repeat and concerns no single collection. */
  static Diagnosis of(MongoException e) {
    return e instanceof MongoCommandException
            && !isRepeatedByDriver(e)
            && MongoFailures.isTransient(e)
        ? Diagnosis.PASSING
        : Diagnosis.DISCONNECTED;
  }

  /** Diagnoses the error of a request that concerns only this collection. */
  public static Diagnosis of(MillraceException e, Namespace collection) {
    String code = e.failure().code();
    if (COLLECTION_FAILURE_CODES.contains(code)) {
      return Diagnosis.REJECTED;
    }
    if (!(e.getCause() instanceof MongoException answer)) {
      return Diagnosis.DISCONNECTED;
    }
    if (!code.equals(REFUSED)) {
      return of(answer);
    }
    return COLLECTION_SERVER_ERRORS.contains(answer.getCode()) || isAtlasLimitOfCollection(answer)
        ? Diagnosis.REJECTED
        : new Diagnosis.Unexplained(collection);
  }

  /**
   * Whether the driver retries the transaction after this error, provided that it is rethrown
   * unchanged.
   */
  public static boolean isRepeatedByDriver(RuntimeException e) {
    return e instanceof MongoException it
        && it.hasErrorLabel(MongoException.TRANSIENT_TRANSACTION_ERROR_LABEL);
  }

  private static boolean isAtlasLimitOfCollection(MongoException e) {
    return MongoFailures.isRefusedByAtlas(e)
        && Stream.of("not allowed to do action", "cannot create a new collection")
            .anyMatch(TargetClient.withoutValues(e)::contains);
  }
}
