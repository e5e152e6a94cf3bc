package dev.millrace.targets.mongodb.client;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;

/** Recognizes and reports that a collection was dropped or replaced while Millrace used it. */
public final class DroppedCollections {
  private static final int NAMESPACE_NOT_FOUND = 26;
  private static final int UUID_MISMATCH = 361;

  private DroppedCollections() {}

  /** Whether the error means that the collection is missing, or has another UUID. */
  public static boolean causedError(MongoException e) {
    return e.getCode() == NAMESPACE_NOT_FOUND || e.getCode() == UUID_MISMATCH;
  }

  /** Runs a command, and ignores the error that its collection was dropped or replaced. */
  public static void ignore(Runnable command) {
    try {
      command.run();
    } catch (MongoCommandException e) {
      if (!causedError(e)) {
        throw e;
      }
    }
  }

  public static MillraceException afterCreation(Namespace name, String target) {
    return Failure.transientFailure(
        "MR-MONGODB-GONE",
        "%s: collection %s was dropped right after Millrace created it".formatted(target, name),
        null);
  }
}
