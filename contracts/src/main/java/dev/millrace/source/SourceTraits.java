package dev.millrace.source;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The constants of an open {@link Source}. Start from {@link #USUAL}.
 *
 * @param scanEvery the pause between two scans, if the source has no changes and is read again and
 *     again
 * @param idleDelay how far the stream's position can lag {@code Batch.sourceTime} even though all
 *     changes were read
 * @param privateFields the rules by which the source hides fields
 */
public record SourceTraits(
    Set<Flag> flags,
    Optional<Duration> scanEvery,
    Duration idleDelay,
    PrivateFingerprints privateFields) {
  /** Its delay suits a sharded cluster, which waits until each idle shard has advanced its time. */
  public static final SourceTraits USUAL =
      new SourceTraits(
          Set.of(), Optional.empty(), Duration.ofSeconds(20), PrivateFingerprints.NONE);

  /** Something that is true of a source. */
  public enum Flag {
    /**
     * The source follows views, so its batches contain their changed rows, and no change events.
     */
    OF_VIEWS,

    /**
     * It cannot report what has changed since the checkpoint that it was opened with. That is no
     * error, but all collections need a new snapshot.
     */
    SKIPS_CHANGES
  }

  public SourceTraits {
    flags = Set.copyOf(flags);
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  public SourceTraits with(Flag flag) {
    Set<Flag> all = new HashSet<>(flags);
    all.add(flag);
    return new SourceTraits(all, scanEvery, idleDelay, privateFields);
  }

  public SourceTraits withIf(boolean condition, Flag flag) {
    return condition ? with(flag) : this;
  }

  public SourceTraits withScans(Duration pause) {
    return new SourceTraits(flags, Optional.of(pause), idleDelay, privateFields);
  }

  public SourceTraits withIdleDelay(Duration delay) {
    return new SourceTraits(flags, scanEvery, delay, privateFields);
  }

  public SourceTraits withPrivateFields(PrivateFingerprints rules) {
    return new SourceTraits(flags, scanEvery, idleDelay, rules);
  }
}
