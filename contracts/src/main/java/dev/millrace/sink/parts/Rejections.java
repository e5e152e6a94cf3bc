package dev.millrace.sink.parts;

import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;
import org.bson.BsonValue;

/** The part of a sink that stores rejected documents as dead letters, and continues. */
public interface Rejections {
  /** The number of documents whose newest state the target has rejected. Thread-safe. */
  long deadLetters();

  /**
   * Returns the {@code _id}s of at most 1,000 dead letters that are worth a retry. Successive calls
   * rotate through all of them. The engine reads these documents again and delivers them as {@link
   * dev.millrace.model.Change.Renewed}. Called after {@code fence}, possibly while a batch is in
   * flight.
   */
  Map<Namespace, List<BsonValue>> rejected();
}
