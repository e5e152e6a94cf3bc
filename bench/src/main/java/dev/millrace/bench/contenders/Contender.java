package dev.millrace.bench.contenders;

import dev.millrace.bench.setup.Scenario;
import java.util.List;
import org.bson.BsonDocument;

/** A program that a benchmark measures. */
@FunctionalInterface
public interface Contender {
  /**
   * Connects, runs the whole scenario, and returns when the last event or document is counted or
   * acknowledged. One process calls this several times, first to warm up.
   */
  void run(Scenario scenario) throws Exception;

  /** What its JVM needs on the class path, beside this program. */
  default List<String> libraries() {
    return List.of();
  }

  /** The options that its users start its JVM with. */
  default List<String> jvmOptions() {
    return List.of();
  }

  /** Additional measurements of the last run. */
  default BsonDocument figures() {
    return new BsonDocument();
  }
}
