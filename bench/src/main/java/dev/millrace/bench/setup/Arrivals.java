package dev.millrace.bench.setup;

import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DeliverPolicy;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Notes when messages arrive at a consumer of the stream, which is after they are stored: an upper
 * bound of when they were acknowledged.
 */
public final class Arrivals implements AutoCloseable {
  private final Broker broker;
  private final LinkedBlockingQueue<Long> nanos = new LinkedBlockingQueue<>();

  private Arrivals(Broker broker) {
    this.broker = broker;
  }

  /** Of messages that come from now on; the stream must be there. */
  public static Arrivals watch(String url, String stream) throws Exception {
    Arrivals arrivals = new Arrivals(Broker.connect(url));
    tell(arrivals.broker, stream, message -> arrivals.nanos.add(System.nanoTime()));
    return arrivals;
  }

  /**
   * Has each change told of that comes from now on, until the connection is closed.
   *
   * @param told on one thread, in the stream's order
   */
  public static void tell(Broker broker, String stream, Consumer<Message> told) throws Exception {
    Dispatcher dispatcher = broker.connection().createDispatcher();
    PushSubscribeOptions options =
        PushSubscribeOptions.builder().stream(stream)
            .configuration(
                ConsumerConfiguration.builder()
                    .deliverPolicy(DeliverPolicy.New)
                    .ackPolicy(AckPolicy.None)
                    .build())
            .build();
    broker
        .jetStream()
        .subscribe(
            stream + ".>",
            dispatcher,
            message -> {
              // What the sink stores for itself is no change.
              if (message.isJetStream() && !message.getSubject().contains(".$")) {
                told.accept(message);
              }
            },
            false,
            options);
  }

  /** When the next one came, by {@link System#nanoTime}. */
  public long next() throws InterruptedException {
    Long arrived = nanos.poll(60, TimeUnit.SECONDS);
    if (arrived == null) {
      throw new IllegalStateException("a change did not arrive within a minute");
    }
    return arrived;
  }

  public void forget() {
    nanos.clear();
  }

  @Override
  public void close() {
    broker.close();
  }
}
