package dev.millrace.refusals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.lab.MongoServers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.bson.Document;

/** A small database, its copy in another database of the server, and the pipeline between them. */
final class Shop {
  private final MongoServers servers;
  private final MongoClient client;
  private final String name;
  private final Path folder;

  Shop(MongoServers servers, String name, Path folder) {
    this.servers = servers;
    this.client = servers.client();
    this.name = name;
    this.folder = folder;
  }

  /** Keeps the collections, because creating them is slow. */
  private void reset() {
    for (String database : List.of(name, name + "_copy", name + "_own")) {
      for (String collection : client.getDatabase(database).listCollectionNames()) {
        client.getDatabase(database).getCollection(collection).deleteMany(new Document());
      }
    }
    orders(name).insertMany(List.of(new Document("_id", 1), new Document("_id", 2)));
    users(name).insertOne(new Document("_id", "al"));
    orders(name + "_copy").insertOne(new Document("_id", "only in the target"));
  }

  private MongoCollection<Document> orders(String database) {
    return client.getDatabase(database).getCollection("orders");
  }

  private MongoCollection<Document> users(String database) {
    return client.getDatabase(database).getCollection("users");
  }

  /** Writes a configuration in which the server at this address is in this role. */
  Path configure(Role role, String address) {
    String uri = "mongodb://%s/%s?directConnection=true".formatted(address, name);
    Document source = new Document("uri", role == Role.TARGET ? servers.uri(name) : uri);
    if (role == Role.SCANNED_SOURCE) {
      source.append("scan", "always").append("scan_every", "1s");
    }
    Document sink =
        new Document("type", "mongodb")
            .append("uri", role == Role.TARGET ? uri : servers.uri())
            .append("namespaces", new Document(name, name + "_copy"))
            .append("database", name + "_own");
    Document pipeline =
        new Document("name", name)
            .append("source", source)
            .append("sink", sink)
            .append("checkpoint", role == Role.CHECKPOINT_STORE ? "source" : "sink");
    Document all =
        new Document("http", new Document("port", 0).append("token", "made-up"))
            .append("pipelines", List.of(pipeline));
    try {
      return Files.writeString(folder.resolve(UUID.randomUUID() + ".yaml"), all.toJson());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Takes a snapshot, streams changes, and resumes after a restart.
   *
   * @param isSettled must hold too before each stop
   * @return the error that stopped it; empty if the copy was equal to the source each time
   */
  Optional<String> run(Path configuration, BooleanSupplier isSettled) {
    reset();
    // The target has another document, so that the snapshot must also delete one.
    MillraceConfig config = read(configuration);
    PipelineConfig overwriting = config.pipelines().getFirst().overwriting(Set.of());
    try (RunningProgram program = RunningProgram.start(config.with(List.of(overwriting)))) {
      Optional<String> error = awaitCopy(program, () -> true);
      if (error.isEmpty()) {
        changeTwoCollections();
        error = awaitCopy(program, isSettled);
      }
      if (error.isPresent()) {
        return error;
      }
    }
    orders(name).insertOne(new Document("_id", 3));
    try (RunningProgram program = RunningProgram.start(config)) {
      return awaitCopy(program, isSettled);
    }
  }

  /** In one transaction, so that the target gets both in one batch. */
  private void changeTwoCollections() {
    try (ClientSession session = client.startSession()) {
      session.withTransaction(() -> {
        orders(name).updateOne(session, Filters.eq(1), Updates.set("state", "paid"));
        orders(name).deleteOne(session, Filters.eq(2));
        return users(name).insertOne(session, new Document("_id", "bo"));
      });
    }
  }

  private static MillraceConfig read(Path configuration) {
    ConfigResult result = new ConfigReader(Map.of()).file(configuration);
    assertThat(result).isInstanceOf(ConfigResult.Valid.class);
    return ((ConfigResult.Valid) result).config();
  }

  private Optional<String> awaitCopy(RunningProgram program, BooleanSupplier isSettled) {
    Supervisor pipeline = program.supervisors().getFirst();
    await()
        .pollInterval(Duration.ofMillis(100))
        .untilAsserted(() -> {
          if (error(pipeline).isEmpty()) {
            assertThat(documents(name + "_copy"))
                .as("%s %s", pipeline.state(), pipeline.copy())
                .isEqualTo(documents(name));
            assertThat(isSettled.getAsBoolean()).as("the cost is reported").isTrue();
          }
        });
    return error(pipeline);
  }

  /** The error of the pipeline, or of a collection that it has set aside. */
  private static Optional<String> error(Supervisor pipeline) {
    return pipeline.state() instanceof PipelineState.Stopped stopped
        ? Optional.of(stopped.detail())
        : pipeline.copy().collections().stream()
            .filter(it -> it.suspended() || it.status().isBlocked())
            .map(it -> it.reason().toString())
            .findFirst();
  }

  private Set<Document> documents(String database) {
    return users(database).find().into(orders(database).find().into(new HashSet<>()));
  }
}
