package dev.millrace.bench.soak;

import dev.millrace.bench.cluster.Instances;
import dev.millrace.bench.cluster.Instances.Instance;
import dev.millrace.bench.cluster.Receiver;
import dev.millrace.bench.cluster.Schedule;
import dev.millrace.bench.cluster.Schedule.Fault;
import dev.millrace.bench.cluster.Schedule.Step;
import dev.millrace.bench.cluster.Terms;
import dev.millrace.bench.soak.Soak.Outcome;
import dev.millrace.bench.soak.Soak.TrialRequest;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.Workload;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.bson.BsonInt64;

/**
 * Three instances replicate a changing database while they are killed, paused or disconnected, and
 * their servers fail too. After recovery, the target must equal the source.
 */
final class ClusterTrial {
  private static final int DOCUMENTS = 10_000;
  private static final double RATE = 1_000;

  private final MongoServers mongo;
  private final Receiver receiver;
  private final Instances instances;

  private ClusterTrial(MongoServers mongo, Receiver receiver, Instances instances) {
    this.mongo = mongo;
    this.receiver = receiver;
    this.instances = instances;
  }

  static Outcome run(TrialRequest request) throws Exception {
    long started = System.nanoTime();
    long seed = request.seedOr(1);
    List<Step> steps = Schedule.draw(seed, TimeUnit.MINUTES.toMillis(request.minutesOr(2)));
    try (Receiver receiver = Receiver.start(request.sink());
        MongoServers mongo = MongoServers.builder().nodes(3).quickElections().start()) {
      Workload workload =
          Workload.builder(mongo.client(), Receiver.DATABASE)
              .documents(DOCUMENTS)
              .rate(RATE)
              .seed(seed)
              .endless()
              .build();
      workload.preload(DOCUMENTS / 2);
      try (Instances instances = Instances.start(mongo, receiver, "initial", true)) {
        instances.awaitLeader();
        receiver.observe();
        CompletableFuture<Void> writing = workload.start();
        new ClusterTrial(mongo, receiver, instances).follow(steps);
        instances.awaitLeader();
        workload.stop();
        writing.join();
        instances.awaitAllDelivered();
      }
      BsonDocument figures = new BsonDocument("seed", new BsonInt64(seed));
      for (Fault fault : Fault.values()) {
        long count = steps.stream().filter(it -> it.begins() && it.fault() == fault).count();
        figures.append(fault.word(), new BsonInt64(count));
      }
      figures.append("operations", new BsonInt64(workload.operations()));
      return judged(figures, mongo, receiver, (System.nanoTime() - started) / 1e9);
    }
  }

  private void follow(List<Step> steps) throws Exception {
    long began = System.nanoTime();
    for (Step step : steps) {
      long due = began + TimeUnit.MILLISECONDS.toNanos(step.atMillis());
      TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
      Instance instance = instances.all().get(step.instance());
      Soak.say("%6.1f s: %s".formatted(step.atMillis() / 1e3, step.text(instance)));
      if (step.begins()) {
        begin(step.fault(), instance);
      } else {
        end(step.fault(), instance);
      }
    }
  }

  private void begin(Fault fault, Instance instance) throws IOException {
    switch (fault) {
      case KILL -> instance.kill();
      case STOP -> instance.pause();
      case CUT -> instance.link().cut();
      case STALL -> instance.link().stall();
      case STEP_DOWN -> mongo.runOnPrimary(BsonDocument.parse("{replSetStepDown: 5, force: true}"));
      case SINK -> receiver.kill();
    }
  }

  private void end(Fault fault, Instance instance) throws IOException {
    switch (fault) {
      case KILL -> instance.start();
      case STOP -> instance.resume();
      case CUT, STALL -> instance.link().heal();
      case STEP_DOWN -> {}
      case SINK -> receiver.restart();
    }
  }

  private static Outcome judged(
      BsonDocument figures, MongoServers mongo, Receiver receiver, double seconds)
      throws Exception {
    Terms terms = receiver.terms();
    Comparison found = receiver.compare(mongo.client());
    found.examples().forEach(Soak::say);
    figures.append("terms", new BsonInt64(terms.count()));
    figures.append("late", new BsonInt64(terms.late()));
    figures.putAll(BsonDocument.parse(found.toJson(seconds)));
    return new Outcome(
        figures, found.exactlyOnceInOrder() && found.documents() > 0 && terms.late() == 0);
  }
}
