package dev.millrace.source.mongo;

import com.mongodb.ReadPreference;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import dev.millrace.model.Probe;
import dev.millrace.settings.Secret;
import dev.millrace.source.mongo.connection.ConnectionStrings;
import dev.millrace.source.mongo.connection.TxtRecord;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.jspecify.annotations.Nullable;

/**
 * Pings a deployment's primary. A deployment without a primary fails the probe, even if its
 * secondaries respond.
 */
public final class MongoPing implements Probe {
  private final Secret uri;
  private @Nullable MongoClient client;

  public MongoPing(Secret uri) {
    this.uri = uri;
  }

  @Override
  public synchronized boolean answers() {
    try {
      if (client == null) {
        client =
            MongoClients.create(
                ConnectionStrings.settings(uri.reveal())
                    .applicationName("millrace-health")
                    .applyToConnectionPoolSettings(p -> p.minSize(0).maxSize(1))
                    .applyToServerSettings(s -> s.heartbeatFrequency(1, TimeUnit.SECONDS))
                    .timeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .build());
      }
      client
          .getDatabase("admin")
          .runCommand(new BsonDocument("ping", new BsonInt32(1)), ReadPreference.primary());
      return true;
    } catch (RuntimeException e) {
      // The pipeline's state reports the cause, so the probe need not.
      if (TxtRecord.wasMissingFor(e)) {
        close();
      }
      return false;
    }
  }

  @Override
  public synchronized void close() {
    if (client != null) {
      client.close();
      client = null;
    }
  }
}
