package dev.millrace.bench.contenders;

import dev.millrace.bench.setup.Course;
import java.util.List;
import org.bson.BsonDocument;

/** One way to read the course, or to deliver it. */
@FunctionalInterface
public interface Contender {
  /**
   * Opens its own connections, runs the whole course once, and returns when its last event or
   * document is counted or acknowledged. Called several times in a process: to warm up, and to be
   * measured.
   */
  void run(Course course) throws Exception;

  /** What its JVM needs on the class path, beside this program. */
  default List<String> libraries() {
    return List.of();
  }

  /** The options that its users start its JVM with. */
  default List<String> jvmOptions() {
    return List.of();
  }

  /** What else it found out in its last run. */
  default BsonDocument figures() {
    return new BsonDocument();
  }
}
