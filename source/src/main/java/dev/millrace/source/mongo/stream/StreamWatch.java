package dev.millrace.source.mongo.stream;

import com.mongodb.client.MongoClient;
import dev.millrace.model.Position;

/**
 * Detects a change stream that is silent because MongoDB cannot report changes. Successive streams
 * share one instance, so a new stream fails at once while the problem lasts.
 */
public interface StreamWatch {
  /** Called before a stream is opened. */
  void opening(MongoClient client);

  /** Called after each reply without events. */
  void quiet(Position at, MongoClient client);
}
