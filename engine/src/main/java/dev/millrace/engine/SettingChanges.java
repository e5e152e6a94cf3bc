package dev.millrace.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.checkpoint.internal.scope.StoredSettings;
import dev.millrace.internal.advice.Shell;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.model.Generation;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/**
 * Compares a pipeline's settings with those in its checkpoint. A setting that the checkpoint lacks
 * counts as unchanged.
 *
 * <p>Each batch stores the settings, so their form is short: {@code key=value}, with spaces
 * between. After a setting has changed, {@code @time.revision} follows its value until new
 * snapshots have rewritten the affected documents. This suffix records when the change happened.
 */
public final class SettingChanges {
  public static final String CODE = "MR-SETTING-CHANGED";

  private static final String CHECKSUM = "#";
  private static final int MAX_NAMES = 10;

  private record Entry(String value, Optional<Moment> changed) {}

  /**
   * A point in time that separates earlier snapshots from later ones. It includes the revision of
   * the snapshot progress, because the cluster time stands still in an idle source.
   */
  private record Moment(long time, long revision) {
    static Moment after(CopyState copy) {
      return new Moment(
          copy.collections().keySet().stream()
              .mapToLong(copy::since)
              .reduce(ClusterTime.NONE, ClusterTime::later),
          copy.revision());
    }

    boolean follows(Generation generation) {
      return Long.compareUnsigned(generation.since(), time) <= 0
          && generation.revision().orElse(-1) < revision;
    }
  }

  private final CopyState copy;
  private final StringJoiner toStore = new StringJoiner(" ");
  private final List<Finding> warnings = new ArrayList<>();
  private final Set<Namespace> needSnapshot = new TreeSet<>();

  public SettingChanges(Optional<Checkpoint> stored, List<LastingSetting> settings) {
    copy = stored.map(Checkpoint::copy).orElse(CopyState.NONE);
    Map<String, Entry> earlier = parse(stored.map(Checkpoint::settings).orElse(""));
    for (LastingSetting setting : settings) {
      Entry now = new Entry(shortened(setting.value()), Optional.empty());
      Entry before = earlier.getOrDefault(setting.key(), now);
      Entry next =
          switch (setting.effect()) {
            case AT_ONCE -> now;
            case AFTER_SNAPSHOT -> awaitSnapshots(setting, before, now);
            case AT_FIRST_START -> keepFirst(setting, before, now);
          };
      toStore.add(
          setting.key()
              + "="
              + next.value()
              + next.changed().map(it -> "@" + it.time() + "." + it.revision()).orElse(""));
    }
  }

  /** Replaces the stored settings that {@code keys} accepts, and leaves all others unchanged. */
  public static Checkpoint replacing(
      Predicate<String> keys, Checkpoint stored, List<LastingSetting> settings) {
    StringJoiner next =
        new SettingChanges(
                Optional.of(stored), settings.stream().filter(it -> keys.test(it.key())).toList())
            .toStore;
    StoredSettings.ENTRY
        .matcher(stored.settings())
        .results()
        .filter(it -> !keys.test(it.group(1)))
        .forEach(it -> next.add(it.group()));
    if (parse(next.toString()).equals(parse(stored.settings()))) {
      return stored;
    }
    return stored.withSettings(next.toString());
  }

  /** The next {@link Checkpoint#settings}. */
  public String toStore() {
    return toStore.toString();
  }

  public List<Finding> warnings() {
    return List.copyOf(warnings);
  }

  /** The collections with documents that were written with other settings. */
  public Set<Namespace> needSnapshot() {
    return Set.copyOf(needSnapshot);
  }

  private Entry keepFirst(LastingSetting setting, Entry before, Entry now) {
    if (!before.value().equals(now.value())) {
      warn(
          "`%s` is %s, but the pipeline began with %s. %s"
              .formatted(
                  setting.key(),
                  setting.value(),
                  isChecksum(before.value()) ? "another value" : before.value(),
                  setting.remedy()));
    }
    return before;
  }

  private Entry awaitSnapshots(LastingSetting setting, Entry before, Entry now) {
    Optional<Moment> changed =
        before.value().equals(now.value()) ? before.changed() : Optional.of(Moment.after(copy));
    if (changed.isPresent() && !copy.active()) {
      warn(
          "`%s` has changed to %s, which applies only to later changes. To write all documents with it, use `snapshot: initial`"
              .formatted(setting.key(), setting.value()));
    }
    List<Namespace> older = changed.map(this::writtenBefore).orElse(List.of());
    if (older.isEmpty()) {
      return now;
    }
    needSnapshot.addAll(older);
    warnings.add(
        Warning.of(
                CODE,
                "`{}` has changed to {}, which has no effect on the documents that were already delivered",
                setting.key(),
                setting.value())
            .advice(
                "A new snapshot writes them again, and DELETES those that the source does not have: `millrace snapshot {}`{}",
                older.stream()
                    .limit(MAX_NAMES)
                    .map(SettingChanges::shellWord)
                    .collect(Collectors.joining(" ")),
                older.size() > MAX_NAMES
                    ? ", and the same for %d more collections".formatted(older.size() - MAX_NAMES)
                    : "")
            .about(older)
            .risk(Warning.Risk.DELETES)
            .finding());
    return new Entry(now.value(), changed);
  }

  private List<Namespace> writtenBefore(Moment change) {
    return copy.collections().entrySet().stream()
        .filter(
            it -> it.getValue().isPending() || it.getValue().status() == CollectionCopy.Status.DONE)
        .filter(it -> change.follows(it.getValue().generation()))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  private void warn(String message) {
    warnings.add(Finding.warning(CODE, message));
  }

  private static String shellWord(Namespace collection) {
    String name = collection.toString();
    return name.matches("[\\w.-]+") ? name : Shell.quoted(name);
  }

  /** The values that a checkpoint records, by key and {@link #shortened}. */
  public static Map<String, String> valuesIn(Checkpoint stored) {
    return StoredSettings.valuesIn(stored);
  }

  /** Whether {@link #shortened} has replaced the value with its checksum. */
  public static boolean isChecksum(String value) {
    return value.startsWith(CHECKSUM);
  }

  /**
   * Returns a setting's value as a checkpoint stores it: unchanged if it is short and plain, and
   * otherwise as a checksum.
   */
  public static String shortened(String value) {
    if (value.matches("[\\w.{}:-]{0,32}")) {
      return value;
    }
    CRC32 sum = new CRC32();
    sum.update(value.getBytes(UTF_8));
    return CHECKSUM + Long.toHexString(sum.getValue());
  }

  private static Map<String, Entry> parse(String stored) {
    Map<String, Entry> entries = new HashMap<>();
    StoredSettings.ENTRY
        .matcher(stored)
        .results()
        .forEach(it -> {
          Optional<Moment> changed =
              Optional.ofNullable(it.group(3))
                  .map(time -> new Moment(Long.parseLong(time), Long.parseLong(it.group(4))));
          entries.put(it.group(1), new Entry(it.group(2), changed));
        });
    return entries;
  }
}
