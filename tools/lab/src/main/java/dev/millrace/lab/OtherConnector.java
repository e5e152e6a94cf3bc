package dev.millrace.lab;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.source.SourceConnectorContext;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/**
 * A connector of another project with its only task, run without a worker: as its users install it,
 * with the driver that it brings.
 */
public final class OtherConnector implements AutoCloseable {
  private static final Duration DEADLINE = Duration.ofMinutes(1);

  /**
   * The folder to which the build of {@code connect} downloads them. Tests run in a module's
   * folder.
   */
  private static final Path FETCHED =
      Path.of(System.getProperty("millrace.home", ".."), "connect", "target");

  private static final PluginLoader MONGO_KAFKA = new PluginLoader(FETCHED.resolve("mongo-kafka"));
  private static final PluginLoader DEBEZIUM = new PluginLoader(FETCHED.resolve("debezium"));

  private static final String MONGO_KAFKA_CLASS = "com.mongodb.kafka.connect.MongoSourceConnector";
  private static final String DEBEZIUM_CLASS = "io.debezium.connector.mongodb.MongoDbConnector";

  private final SourceConnector connector;
  private final SourceTask task;

  private OtherConnector(
      SourceConnector connector,
      Map<String, String> config,
      Map<Map<String, ?>, Map<String, ?>> offsets) {
    this.connector = connector;
    Offsets reader = new Offsets(offsets);
    connector.initialize(new OfConnector(reader));
    connector.start(config);
    Map<String, String> ofTask = connector.taskConfigs(1).getFirst();
    try {
      task = (SourceTask) connector.taskClass().getDeclaredConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
    task.initialize(new OfTask(ofTask, reader));
    task.start(ofTask);
  }

  /**
   * Starts MongoDB's connector.
   *
   * @param offsets the worker's stored offsets, by partition
   */
  public static OtherConnector mongoKafka(
      Map<String, String> config, Map<Map<String, ?>, Map<String, ?>> offsets) {
    return start(MONGO_KAFKA, MONGO_KAFKA_CLASS, config, offsets);
  }

  /** As {@link #mongoKafka}, for Debezium's connector. */
  public static OtherConnector debezium(
      Map<String, String> config, Map<Map<String, ?>, Map<String, ?>> offsets) {
    return start(DEBEZIUM, DEBEZIUM_CLASS, config, offsets);
  }

  /** As {@link #debezium}, for version 2.5, the last one whose offsets name a replica set. */
  public static OtherConnector debezium2(
      Map<String, String> config, Map<Map<String, ?>, Map<String, ?>> offsets) {
    return start(new PluginLoader(FETCHED.resolve("debezium-2")), DEBEZIUM_CLASS, config, offsets);
  }

  /** Lets a task of MongoDB's sink connector write these records. */
  public static void writeWithMongoKafkaSink(Map<String, String> config, List<SinkRecord> records) {
    SinkTask sink =
        in(
            MONGO_KAFKA,
            () -> {
              SinkTask started =
                  create(
                      MONGO_KAFKA, "com.mongodb.kafka.connect.sink.MongoSinkTask", SinkTask.class);
              started.start(config);
              return started;
            });
    try {
      sink.put(records);
    } finally {
      sink.stop();
    }
  }

  public static Set<String> mongoKafkaKeys() {
    return keys(MONGO_KAFKA, MONGO_KAFKA_CLASS);
  }

  public static Set<String> debeziumKeys() {
    return keys(DEBEZIUM, DEBEZIUM_CLASS);
  }

  private static Set<String> keys(PluginLoader loader, String type) {
    return in(loader, () -> connector(loader, type).config().names());
  }

  private static OtherConnector start(
      PluginLoader loader,
      String type,
      Map<String, String> config,
      Map<Map<String, ?>, Map<String, ?>> offsets) {
    Map<String, String> whole = new HashMap<>(config);
    whole.put("connector.class", type);
    whole.put("name", "compared");
    return in(loader, () -> new OtherConnector(connector(loader, type), whole, offsets));
  }

  private static SourceConnector connector(PluginLoader loader, String type) {
    return create(loader, type, SourceConnector.class);
  }

  private static <T> T create(PluginLoader loader, String type, Class<T> kind) {
    try {
      return loader.loadClass(type).asSubclass(kind).getDeclaredConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Sets the context class loader as a worker does, because plugins load classes by name. */
  private static <T> T in(PluginLoader loader, Supplier<T> action) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      return action.get();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /** Polls until at least this many records have arrived. */
  public List<SourceRecord> take(int count) throws InterruptedException {
    List<SourceRecord> records = new ArrayList<>();
    long end = System.nanoTime() + DEADLINE.toNanos();
    while (records.size() < count) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException(
            "only %d records of %d came".formatted(records.size(), count));
      }
      List<SourceRecord> polled = task.poll();
      records.addAll(polled == null ? List.of() : polled);
    }
    return records;
  }

  /** Polls until records arrive, discards them, and returns their number. */
  public int skip() throws InterruptedException {
    return take(1).size();
  }

  @Override
  public void close() {
    task.stop();
    connector.stop();
  }

  private record Offsets(Map<Map<String, ?>, Map<String, ?>> stored)
      implements OffsetStorageReader {
    @Override
    @SuppressWarnings("unchecked")
    public <T> @Nullable Map<String, Object> offset(Map<String, T> partition) {
      return (Map<String, Object>) stored.get(partition);
    }

    @Override
    public <T> Map<Map<String, T>, Map<String, Object>> offsets(
        Collection<Map<String, T>> partitions) {
      Map<Map<String, T>, Map<String, Object>> found = new HashMap<>();
      partitions.forEach(partition -> found.put(partition, offset(partition)));
      return found;
    }
  }

  private record OfTask(Map<String, String> configs, OffsetStorageReader offsetStorageReader)
      implements SourceTaskContext {
    @Override
    public @Nullable PluginMetrics pluginMetrics() {
      return null;
    }
  }

  /** What a worker gives to a connector. */
  public record OfConnector(OffsetStorageReader offsets) implements SourceConnectorContext {
    @Override
    public void requestTaskReconfiguration() {}

    @Override
    public void raiseError(Exception e) {
      throw new IllegalStateException(e);
    }

    @Override
    public @Nullable PluginMetrics pluginMetrics() {
      return null;
    }

    @Override
    public OffsetStorageReader offsetStorageReader() {
      return offsets;
    }
  }
}
