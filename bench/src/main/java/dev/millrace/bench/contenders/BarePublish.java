package dev.millrace.bench.contenders;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCursor;
import dev.millrace.bench.setup.Broker;
import dev.millrace.bench.setup.Scenario;
import io.nats.client.JetStream;
import io.nats.client.PublishOptions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.bson.RawBsonDocument;

/**
 * The baseline for NATS: publishes prepared messages as {@link PlainRelay} does. It cycles through
 * {@value #POOL} bodies, and gives each message a unique id as long as a resume token. The measured
 * time includes a few milliseconds to read the bodies.
 */
final class BarePublish implements Contender {
  private static final int POOL = 1_000;

  /** A prepared message; {@code tail} is the end of its resume token. */
  @SuppressWarnings("ArrayRecordComponent") // read, never compared
  private record Ready(String subject, String tail, byte[] body) {}

  @Override
  public void run(Scenario scenario) throws Exception {
    List<Ready> pool = pool(scenario);
    try (Broker broker = Broker.connect(scenario.sinkUrl())) {
      broker.create(scenario.stream());
      JetStream jetStream = broker.jetStream();
      Acks acks = new Acks();
      for (long sent = 0; sent < scenario.events(); sent++) {
        Ready ready = pool.get((int) (sent % pool.size()));
        String id = "82%016X".formatted(sent) + ready.tail;
        acks.add(
            jetStream.publishAsync(
                ready.subject, ready.body, PublishOptions.builder().messageId(id).build()));
      }
      acks.awaitAll();
    }
  }

  private static List<Ready> pool(Scenario scenario) {
    List<Ready> pool = new ArrayList<>();
    try (MongoClient client = MongoClients.create(scenario.mongoUri());
        MongoCursor<RawBsonDocument> events = DriverWatch.open(client, scenario)) {
      while (pool.size() < Math.min(POOL, scenario.events())) {
        RawBsonDocument event = events.next();
        String token = event.getDocument("_id").getString("_data").getValue();
        String collection = event.getDocument("ns").getString("coll").getValue();
        byte[] body = event.toJson(PlainRelay.RELAXED).getBytes(StandardCharsets.UTF_8);
        pool.add(new Ready(scenario.stream() + "." + collection, token.substring(18), body));
      }
    }
    return pool;
  }
}
