package dev.millrace.targets;

import dev.millrace.internal.Internal;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.Namespace;
import dev.millrace.targets.Target.Exclusive;
import dev.millrace.targets.Target.Obstacle;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The constants of a {@link Target}, which follow from its settings. Start from {@link #USUAL}, or
 * from the traits that your target inherits, and change them with the {@code with…} methods.
 *
 * @param histories selects the collections of whose documents the target records each state; empty
 *     if there are none. A pipeline with histories prefers post-images
 * @param commitDelay the lag that is normal, because changes wait for the sink's next commit
 * @param exclusive the place that no other pipeline may write to, if there is one. {@code check}
 *     and {@code remove} open the sink of such a target, which must change nothing
 * @param againstSeveralInstances why several instances of Millrace cannot share the target; empty
 *     if they can
 * @param namedCollections for each setting that refers to collections, the names and patterns in
 *     its value. {@code millrace check} reports those that match no collection
 * @param lastingSettings the settings whose change does not affect data that the target already has
 * @param rowSettings the settings that shape rows, beside those of {@link
 *     LastingSetting#ofDocuments}, by keys such as {@code sink.flatten}; never a secret. The
 *     checkpoint records them, and commands such as {@code verify} refuse to work with other values
 */
public record TargetTraits(
    Set<Flag> flags,
    Optional<Predicate<Namespace>> histories,
    Duration commitDelay,
    Optional<Exclusive> exclusive,
    Optional<Obstacle> againstSeveralInstances,
    Map<String, Set<String>> namedCollections,
    List<LastingSetting> lastingSettings,
    Map<String, String> rowSettings) {
  /** Those of a log that needs whole documents. */
  public static final TargetTraits USUAL =
      new TargetTraits(
          Set.of(Flag.NEEDS_DOCUMENTS),
          Optional.empty(),
          Duration.ZERO,
          Optional.empty(),
          Optional.empty(),
          Map.of(),
          List.of(),
          Map.of());

  /** Something that is true of a target. */
  public enum Flag {
    /**
     * The target holds the present documents, so a snapshot replaces and deletes what it has.
     * Otherwise it is a log of events, to which a snapshot only adds.
     */
    MIRRORS_DOCUMENTS,

    /** The target needs the whole document of an update, not only the changed fields. */
    NEEDS_DOCUMENTS,

    /** The target applies changed fields to documents that it must already have. */
    APPLIES_UPDATES,

    /** The rows of deleted documents stay, marked as deleted, and so need their last state. */
    SOFT_DELETES,

    /**
     * Rows stay when their collection is dropped. Snapshots then keep them too. A target with
     * tables chooses this and soft deletes in its {@code TableOptions}.
     */
    KEEPS_DROPPED,

    /**
     * A pipeline may have {@code audit}. Each call of the target's {@code TableView} must then read
     * the present rows, at a cost that depends only on the number of requested keys.
     */
    CAN_BE_AUDITED,

    /**
     * The target's {@code TableView} can tell {@code millrace copy} which values its columns lack.
     */
    SHOWS_COLUMN_GAPS,

    /** All documents go to one place, which limits the pipeline to one collection. */
    TAKES_ONE_COLLECTION,

    /**
     * Fewer, larger batches are worth a short delay. A pipeline then reads a steady stream in
     * rounds, unless {@code limits.gather} turns that off.
     */
    GATHERS_CHANGES,

    /**
     * A user may have no more connections than the running pipeline needs. A start then reads what
     * the verdict needs before the pipeline connects, and not meanwhile.
     */
    LIMITS_CONNECTIONS,

    /** The process may exit when the pipeline ends, as in a shell pipe. */
    ENDS_WITH_ITS_READER,
    /** {@code tables upgrade --retype} works beside the running pipeline, so no advice stops it. */
    RETYPES_WHILE_RUNNING,

    /** The target gets views as views, so {@code check} does not warn that they are left out. */
    COPIES_VIEWS
  }

  /** A later release may add components, so a plugin uses the {@code with…} methods. */
  @Internal
  public TargetTraits {
    flags = Set.copyOf(flags);
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  /** Whether any collection has a history. */
  public boolean keepsHistory() {
    return histories.isPresent();
  }

  public boolean keepsHistoryOf(Namespace collection) {
    return histories.filter(it -> it.test(collection)).isPresent();
  }

  public TargetTraits with(Flag... further) {
    Set<Flag> all = new HashSet<>(flags);
    all.addAll(List.of(further));
    return withOnly(all);
  }

  public TargetTraits withIf(boolean condition, Flag... further) {
    return condition ? with(further) : this;
  }

  public TargetTraits without(Flag flag) {
    Set<Flag> others = new HashSet<>(flags);
    others.remove(flag);
    return withOnly(others);
  }

  private TargetTraits withOnly(Set<Flag> chosen) {
    return new TargetTraits(
        chosen,
        histories,
        commitDelay,
        exclusive,
        againstSeveralInstances,
        namedCollections,
        lastingSettings,
        rowSettings);
  }

  public TargetTraits withHistories(Predicate<Namespace> collections) {
    return new TargetTraits(
        flags,
        Optional.of(collections),
        commitDelay,
        exclusive,
        againstSeveralInstances,
        namedCollections,
        lastingSettings,
        rowSettings);
  }

  public TargetTraits withCommitDelay(Duration delay) {
    return new TargetTraits(
        flags,
        histories,
        delay,
        exclusive,
        againstSeveralInstances,
        namedCollections,
        lastingSettings,
        rowSettings);
  }

  public TargetTraits withExclusive(Exclusive place) {
    return new TargetTraits(
        flags,
        histories,
        commitDelay,
        Optional.of(place),
        againstSeveralInstances,
        namedCollections,
        lastingSettings,
        rowSettings);
  }

  public TargetTraits withObstacle(Optional<Obstacle> obstacle) {
    return new TargetTraits(
        flags,
        histories,
        commitDelay,
        exclusive,
        obstacle,
        namedCollections,
        lastingSettings,
        rowSettings);
  }

  public TargetTraits withNamedCollections(Map<String, Set<String>> bySetting) {
    return new TargetTraits(
        flags,
        histories,
        commitDelay,
        exclusive,
        againstSeveralInstances,
        bySetting,
        lastingSettings,
        rowSettings);
  }

  public TargetTraits withLastingSettings(List<LastingSetting> settings) {
    return new TargetTraits(
        flags,
        histories,
        commitDelay,
        exclusive,
        againstSeveralInstances,
        namedCollections,
        settings,
        rowSettings);
  }

  public TargetTraits withRowSettings(Map<String, String> settings) {
    return new TargetTraits(
        flags,
        histories,
        commitDelay,
        exclusive,
        againstSeveralInstances,
        namedCollections,
        lastingSettings,
        settings);
  }
}
