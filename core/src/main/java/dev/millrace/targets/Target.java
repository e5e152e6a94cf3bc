package dev.millrace.targets;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Probe;
import dev.millrace.sink.Sink;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The target of one pipeline, as it is configured. A record is the usual form: a reload restarts a
 * pipeline if its target no longer equals the configured one.
 *
 * <p>Methods that open something may be called from any thread, several times; the caller closes
 * what it gets. They fail with a {@link MillraceException} whose {@link Failure} says what to do.
 */
public interface Target {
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
   * The names and patterns of collections in each of its settings: {@code millrace check} reports
   * those that match nothing.
   */
  default Map<String, Set<String>> namedCollections() {
    return Map.of();
  }

  /** Warns of data that the pipeline would delete at its first start. */
  default Optional<Finding> existingRows(String pipeline) {
    return Optional.empty();
  }

  /** Asks cheaply whether its server answers, for health checks. */
  default Probe probe() {
    return () -> true;
  }

  /** Whether it can store the resume position in the transaction that writes the changes. */
  default boolean storesPosition() {
    return false;
  }

  /** Opens the store over the position that its transactions write; see {@link #storesPosition}. */
  default CheckpointStore positions(String pipeline) {
    throw Failure.fatal(
        "MR-CONFIG",
        "`checkpoint: sink` requires a target that stores documents and resume position together");
  }

  /** Opens the documents that it rejected. Empty for a target that does not store them. */
  default Optional<DeadLetterStore> deadLetters(String pipeline) {
    return Optional.empty();
  }

  /** Opens the current documents, for {@code millrace verify}. Empty for a log of changes. */
  default Optional<TableView> tables(String pipeline) {
    return Optional.empty();
  }

  /** Opens what gives tables of documents columns. Empty for a target without such columns. */
  default Optional<TableUpgrade> upgrade(String pipeline) {
    return Optional.empty();
  }

  /** Whether it needs the whole document of an update, not only the changed fields. */
  default boolean needsDocuments() {
    return true;
  }

  /**
   * Whether it records each state of some documents, so that post-images serve it better than
   * lookups.
   */
  default boolean keepsHistory() {
    return false;
  }

  /** Whether it applies changed fields to documents that it must have had from the beginning. */
  default boolean appliesUpdates() {
    return false;
  }

  /** Whether all documents come into one place, so that a pipeline can have one collection only. */
  default boolean takesOneCollection() {
    return false;
  }

  /** Whether the process may end with the pipeline, because whoever started it reads the output. */
  default boolean endsWithItsReader() {
    return false;
  }

  /** What no other pipeline may write to. */
  default Optional<Exclusive> exclusive() {
    return Optional.empty();
  }

  /** Why several instances of Millrace cannot share it. Empty if they can. */
  default Optional<Obstacle> againstSeveralInstances() {
    return Optional.empty();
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
