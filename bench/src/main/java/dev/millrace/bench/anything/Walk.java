package dev.millrace.bench.anything;

import com.mongodb.MongoException;
import com.mongodb.client.MongoDatabase;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoDeployment;
import dev.millrace.lab.ServerProcess;
import dev.millrace.lab.ShardedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.bson.Document;

/** Runs one list of steps on a new database with a new pipeline. */
final class Walk implements AutoCloseable {
  private static final int LOG_LINES = 15;

  private final MongoDeployment mongo;
  private final String name = Lab.freshName("walk");
  private final Path folder;
  private final Target target;
  private final MillraceProcess millrace;
  private final Oracle oracle;
  private Setup setup;

  /** So short that a stop often comes to its limit in the middle of a batch. */
  private int stopWithinMillis = 100;

  /**
   * @param steps those up to the one that revealed the failure
   * @param log the last lines of Millrace's log
   */
  record Failure(String what, List<Step> steps, List<String> log) {}

  Walk(MongoDeployment mongo, Setup setup, String classPath) throws IOException {
    this.mongo = mongo;
    this.setup = setup;
    this.folder = ServerProcess.scratchFolder("millrace-walk-");
    this.target = Target.of(setup, name, folder);
    this.millrace =
        new MillraceProcess(
            classPath, folder, name, setup.has(Setup.Feature.THREE_INSTANCES) ? 3 : 1);
    this.oracle = new Oracle(mongo.client(), name, target, millrace);
  }

  /**
   * @param seed of the documents that exist at the start
   * @param taken gets each step, with the error if a server rejected it
   */
  Optional<Failure> run(
      long seed, List<Step> steps, BiConsumer<Step, Optional<RuntimeException>> taken) {
    RandomGenerator random = new SplittableRandom(seed);
    fill(random);
    configure();
    millrace.run();
    int done = 0;
    try {
      // Otherwise the first steps overlap with the first snapshot.
      if (random.nextInt(4) > 0) {
        compare();
      }
      for (Step step : steps) {
        done++;
        taken.accept(step, take(step));
      }
      compare();
      oracle.requireVerifyAgrees();
      oracle.requireAuditAgrees();
      return Optional.empty();
    } catch (Violation e) {
      List<String> log = millrace.log();
      return Optional.of(
          new Failure(
              String.valueOf(e.getMessage()),
              steps.subList(0, done),
              log.subList(Math.max(0, log.size() - LOG_LINES), log.size())));
    }
  }

  private Optional<RuntimeException> take(Step step) {
    try {
      step.kind()
          .action()
          .accept(
              new StepContext(
                  this, step.collection(), step.other(), new SplittableRandom(step.seed())));
      return Optional.empty();
    } catch (MongoException | Step.Refused refused) {
      // Such as a capped collection that is to be sharded, or a command of a newer version.
      return Optional.of(refused);
    }
  }

  /** Creates the database with documents in each collection; on a cluster, {@code a} is sharded. */
  void fill(RandomGenerator random) {
    if (mongo instanceof ShardedCluster cluster) {
      cluster.createDatabase(name);
      ClusterSteps.shard(new StepContext(this, "a", "", random));
    }
    Step.COLLECTIONS.forEach(each -> DocumentSteps.insert(new StepContext(this, each, "", random)));
  }

  private void configure() {
    Document pipeline =
        new Document("source", setup.source(mongo.uri(name), name))
            .append("sink", target.settings(setup).append("type", setup.sink()))
            .append("limits", new Document("stop_within", stopWithinMillis + "ms"));
    if (setup.sink().equals("nats")) {
      // By default the position is stored in the source database, which a step may drop.
      pipeline.append(
          "checkpoint",
          setup.has(Setup.Feature.THREE_INSTANCES)
              ? new Document("store", "source").append("database", name + "_state")
              : "file:" + folder.resolve("position.db"));
    }
    if (setup.has(Setup.Feature.AUDIT)) {
      // Without repairs, which would hide what the pipeline does wrong.
      pipeline.append("audit", new Document("rate", 5_000).append("interval", "1s"));
    }
    millrace.configure(pipeline);
  }

  void reload(Setup.Feature switched) {
    setup = setup.toggled(switched);
    configure();
    millrace.reload();
  }

  /** Restarts the pipeline with another limit, which applies to its next stop. */
  void reloadWithStopWithin(int millis) {
    stopWithinMillis = millis;
    configure();
    millrace.reload();
  }

  void snapshot() {
    millrace.request("snapshot", "{}");
  }

  void compare() {
    millrace.run();
    oracle.compare(setup);
  }

  void damaged(String collection) {
    oracle.damaged(collection);
  }

  Set<String> excuses() {
    return oracle.excuses();
  }

  boolean replicates(String collection) {
    return setup.includes(collection);
  }

  Target target() {
    return target;
  }

  MongoDeployment mongo() {
    return mongo;
  }

  MongoDatabase database() {
    return mongo.client().getDatabase(name);
  }

  MillraceProcess millrace() {
    return millrace;
  }

  @Override
  public void close() throws IOException {
    millrace.close();
    ServerProcess.removeScratch(folder);
  }
}
