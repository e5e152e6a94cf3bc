package dev.millrace.bench.postgres;

import com.mongodb.client.model.Updates;
import dev.millrace.bench.process.Cost;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.lab.MongoServers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.bson.Document;

/** Compares two ways to deliver the same backlog, each into a table of its own. */
record Backlogs(
    MongoServers mongo, TargetSchema target, Rounds rounds, Results results, Report report) {
  private static final long WARM_UP_ORDERS = 5_000;

  private record Contender(String name, Callable<Cost> catchUp) {}

  /** Each order gets one small update. Both tables must have their snapshots. */
  void restAgainstDefaults(Replica rest, Replica whole) throws Exception {
    OrdersDatabase source = rest.source();
    List<Contender> both =
        List.of(
            new Contender("rest-updates", rest::copy), new Contender("whole-updates", whole::copy));
    for (int round = 1; round <= rounds.rounds(); round++) {
      source.orders(mongo).updateMany(new Document(), Updates.inc("revision", 1));
      measure(both, round, source.count());
    }
    report.ratioBar(
        "%,d updates with `document: rest` ÷ by default".formatted(source.count()),
        "rest-updates",
        "whole-updates",
        1.8);
  }

  /**
   * Each round updates the source's first orders, and inserts as many new ones.
   *
   * @param baseline the script {@code millrace} of another release
   */
  void defaultsAgainstDebezium(OrdersDatabase source, Optional<Path> baseline, Path folder)
      throws Exception {
    long changes = 2 * source.count();
    Replica millrace = Replica.withDefaults(source, target);
    try (DebeziumToPostgres peer = new DebeziumToPostgres(mongo, source, target, folder)) {
      peer.snapshot(1);
      // These events warm up the worker, and give Debezium an offset after its snapshot.
      source.updateAndInsert(mongo, Math.min(WARM_UP_ORDERS, source.count()));
      peer.catchUp();
      millrace.copy();
      List<Contender> all = new ArrayList<>();
      all.add(new Contender("changes", millrace::copy));
      all.add(new Contender("debezium-jdbc", peer::catchUp));
      if (baseline.isPresent()) {
        Replica other = Replica.by(baseline.get(), source, target);
        other.copy();
        all.add(new Contender("changes-baseline", other::copy));
      }
      for (int round = 1; round <= rounds.rounds(); round++) {
        source.updateAndInsert(mongo, source.count());
        measure(all, round, changes);
      }
      peer.verify();
    }
    millrace.verify();
    report.ratioBar(
        "%,d changes ÷ Debezium, Kafka and a JDBC sink".formatted(changes),
        "changes",
        "debezium-jdbc",
        3);
    report.ratioBar("the same ÷ the baseline", "changes", "changes-baseline");
  }

  private void measure(List<Contender> contenders, int round, long changes) throws Exception {
    MeasuredMongo.settle(mongo);
    // The previous run affects the speed of the next, so the order alternates.
    for (Contender contender : round % 2 == 1 ? contenders : contenders.reversed()) {
      target.settle();
      rounds.add(contender.name(), round, contender.catchUp().call().toRun(changes), results);
    }
  }
}
