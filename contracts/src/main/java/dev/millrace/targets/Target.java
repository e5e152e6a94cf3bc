package dev.millrace.targets;

import dev.millrace.internal.Internal;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Probe;
import dev.millrace.sink.Sink;
import java.util.List;

/**
 * The configured target of one pipeline. Implement it as a record: a reload restarts the pipeline
 * if the new target does not equal the old one.
 *
 * <p>Only {@link #type} and {@link #open(String)} are required. {@link #traits} and {@link #parts}
 * are all that Millrace knows of a target's further abilities, and {@link Sink} has the same two
 * methods for those of a running pipeline.
 *
 * <p>Any thread may call the methods, repeatedly. The caller closes what they open. They report
 * errors as a {@link MillraceException}, whose {@link Failure} decides whether Millrace retries.
 */
public interface Target {
  /** The {@link TargetType#name} of its type. */
  String type();

  /**
   * Opens a sink with new connections. It should fail if the destination is missing or not
   * writable, so that users need not wait for the first change to find out.
   *
   * @param pipeline the name under which the target stores the pipeline's state
   */
  Sink open(String pipeline);

  /**
   * As {@link #open(String)}, with all that a running pipeline offers to its sink. Millrace calls
   * this method, and the built-in targets override it.
   */
  @Internal
  default Sink open(SinkContext context) {
    return open(context.pipeline());
  }

  /**
   * Tests the target for {@code millrace check}, and leaves no data in it.
   *
   * @param trial sample documents; call {@link Trial#run} only if the writes can be rolled back
   */
  default List<Finding> check(Trial trial) {
    try {
      open(trial.pipeline()).close();
      return List.of(Finding.ok("the target %s can be opened".formatted(type())));
    } catch (MillraceException e) {
      return List.of(Finding.fault(e.failure()));
    }
  }

  /** Returns a cheap test of whether the server responds, for health checks. */
  default Probe probe() {
    return () -> true;
  }

  /** Returns the target's constants. Must not contact a server. */
  default TargetTraits traits() {
    return TargetTraits.USUAL;
  }

  /** Returns the target's optional abilities. Must not contact a server. */
  default TargetParts parts() {
    return TargetParts.NONE;
  }

  /**
   * A place that only one pipeline may write to.
   *
   * @param setting the configuration key that names it
   * @param kind what messages call it, such as {@code stream}
   * @param place equal for two pipelines that write to the same place
   */
  record Exclusive(String setting, String kind, String place) {
    /** Omits {@code place}, because the URLs of NATS in it can contain a password. */
    @Override
    public String toString() {
      return "the %s of %s".formatted(kind, setting);
    }
  }

  /**
   * Why several instances cannot share a target.
   *
   * @param reason the text that follows "pipeline X" in a message, such as {@code writes to a local
   *     file}
   * @param instead what to configure, for messages
   */
  record Obstacle(String reason, String instead) {
    /** The obstacle for a target or checkpoint that is stored on one machine. */
    public static final Obstacle LOCAL_FILE =
        new Obstacle(
            "writes to a local file", "a target and a checkpoint that all instances can reach");
  }
}
