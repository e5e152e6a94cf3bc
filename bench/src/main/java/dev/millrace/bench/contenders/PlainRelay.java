package dev.millrace.bench.contenders;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCursor;
import dev.millrace.bench.setup.Broker;
import dev.millrace.bench.setup.Scenario;
import io.nats.client.JetStream;
import io.nats.client.PublishOptions;
import java.nio.charset.StandardCharsets;
import org.bson.RawBsonDocument;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;

/**
 * A simple relay for comparison: the driver's {@code watch} and JSON, and asynchronous publishes
 * with the resume token as message id. It has {@value Acks#MOST} in flight, checks every
 * acknowledgement, and stores no position.
 */
public final class PlainRelay implements Contender {
  public static final JsonWriterSettings RELAXED =
      JsonWriterSettings.builder().outputMode(JsonMode.RELAXED).build();

  @Override
  public void run(Scenario scenario) throws Exception {
    try (Broker broker = Broker.connect(scenario.sinkUrl());
        MongoClient client = MongoClients.create(scenario.mongoUri())) {
      broker.create(scenario.stream());
      JetStream jetStream = broker.jetStream();
      try (MongoCursor<RawBsonDocument> events = DriverWatch.open(client, scenario)) {
        Acks acks = new Acks();
        for (long sent = 0; sent < scenario.events(); sent++) {
          RawBsonDocument event = events.next();
          String token = event.getDocument("_id").getString("_data").getValue();
          String collection = event.getDocument("ns").getString("coll").getValue();
          acks.add(
              jetStream.publishAsync(
                  scenario.stream() + "." + collection,
                  event.toJson(RELAXED).getBytes(StandardCharsets.UTF_8),
                  PublishOptions.builder().messageId(token).build()));
        }
        acks.awaitAll();
      }
    }
  }
}
