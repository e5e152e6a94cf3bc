package dev.millrace.source.mongo.internal.stream;

import com.mongodb.client.MongoClient;
import dev.millrace.model.Position;

/**
 * Finds out whether a change stream is silent because MongoDB cannot report changes. One for all
 * streams that an opener opens; what one of them found makes the next one fail at once.
 */
public interface StreamWatch {
  /** A stream is about to be opened. */
  void opening(MongoClient client);

  /** The stream answered without events, at this position. */
  void quiet(Position at, MongoClient client);
}
