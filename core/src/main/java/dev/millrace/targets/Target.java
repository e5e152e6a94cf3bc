package dev.millrace.targets;

import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.sink.Sink;
import dev.millrace.table.DeclaredTypes;
import java.util.List;

/**
 * The target of one pipeline, as it is configured. A record is the usual form: a reload restarts a
 * pipeline if its target no longer equals the configured one.
 *
 * <p>Methods that open something may be called from any thread, several times; the caller closes
 * what it gets. They fail with a {@link MillraceException} whose {@link Failure} says what to do.
 */
public interface Target extends TargetDefaults {
  /** The {@link TargetType#name} of its type. */
  String type();

  /**
   * Opens it for writing. Fails if its place does not exist or cannot be written to: else a person
   * hears of that only with the first change.
   *
   * @param pipeline the pipeline's name, under which the target stores what it has to remember
   */
  Sink open(String pipeline);

  /**
   * As {@link #open(String)}, with the types of fields that the source knows.
   *
   * @param types closed with the sink
   */
  default Sink open(String pipeline, DeclaredTypes types) {
    return open(pipeline);
  }

  /**
   * Looks whether it would work, for {@code millrace check}, and leaves nothing behind.
   *
   * @param trial what a first start would write; {@link Trial#run} writes it, if all of it can be
   *     undone
   */
  default List<Finding> check(Trial trial) {
    try {
      open(trial.pipeline()).close();
      return List.of(Finding.ok("the target %s can be opened".formatted(type())));
    } catch (MillraceException e) {
      return List.of(Finding.fault(e.failure()));
    }
  }

  /** As {@link #check(Trial)}, with what the source knows about fields. The caller closes that. */
  default List<Finding> check(Trial trial, DeclaredTypes types) {
    return check(trial);
  }

  /**
   * Something that one pipeline alone may write to.
   *
   * @param setting the key that names it
   * @param kind for messages: {@code stream}
   * @param place equal for two pipelines that write to the same
   */
  record Exclusive(String setting, String kind, String place) {}

  /**
   * A reason, and what to configure instead.
   *
   * @param reason continues "pipeline X …": {@code writes to a local file}
   * @param instead what to configure, for messages
   */
  record Obstacle(String reason, String instead) {
    /** For everything that is stored on one machine. */
    public static final Obstacle LOCAL_FILE =
        new Obstacle(
            "writes to a local file", "a target and a checkpoint that all instances can reach");
  }
}
