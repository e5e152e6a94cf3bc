package dev.millrace.bench.cluster;

import com.mongodb.client.MongoClient;
import dev.millrace.bench.setup.UsageException;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.SinkImage;
import java.util.List;

/** A server of a trial's own that instances deliver to, and what they stored there. */
public interface Receiver extends AutoCloseable {
  /** The name of the pipeline's database, and of the stream or the schema. */
  String DATABASE = "soak";

  /** The collection in which instances find each other, and may keep their position. */
  String POSITIONS = "cs_resume_tokens";

  /** For a trial's {@code --sink}. */
  static Receiver start(String sink) {
    return switch (sink) {
      case "", "nats" -> StreamReceiver.start();
      case "postgres" -> SchemaReceiver.start();
      default -> throw new UsageException("--sink: found " + sink + "; expected nats or postgres");
    };
  }

  /** What a pipeline is told of it. */
  String configured();

  /** For people: of the server and of its client. */
  String versions();

  /**
   * Begins to keep in which terms it is written to. A pipeline has run, and nothing was written.
   */
  void observe() throws Exception;

  /** Notes each parcel at its arrival, until what it returns is closed. */
  AutoCloseable watch(Terms terms) throws Exception;

  /** Of all parcels since {@link #observe}; when they arrived is not known any more. */
  Terms terms() throws Exception;

  SinkImage image() throws Exception;

  /** All that arrived with all that there is, when nobody writes any more. */
  default Comparison compare(MongoClient client) throws Exception {
    return Comparison.compare(client, DATABASE, List.of(), List.of(POSITIONS), image());
  }

  /** SIGKILL. */
  void kill();

  /** Again, with what it stored. */
  void restart();

  @Override
  void close();
}
