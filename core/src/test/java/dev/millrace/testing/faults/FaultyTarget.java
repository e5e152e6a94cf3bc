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

  @Override
  void close();
}
