package dev.millrace.testing.faults;

import dev.millrace.model.Namespace;
import dev.millrace.targets.Target;
import java.util.Collection;
import org.bson.BsonDocument;

/** An empty place on a real server, whose requests pass a {@link FaultTrigger}. */
public interface FaultyTarget extends AutoCloseable {
  /** The target, with default settings apart from its intervals and time limits. */
  Target target();

  /**
   * Reads a collection as the target's users do. The scenario's values are small integers and
   * texts. A log fails here if it has an event twice.
   */
  Collection<BsonDocument> documents(Namespace collection) throws Exception;

  /** Whether a rename onto an archive adds to its table, instead of keeping that elsewhere. */
  default boolean mergesRenamedRows() {
    return false;
  }

  @Override
  void close();
}
