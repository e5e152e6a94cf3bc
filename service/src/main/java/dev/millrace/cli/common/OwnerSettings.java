package dev.millrace.cli.common;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.config.PipelineConfig;
import dev.millrace.engine.SettingChanges;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.LastingSetting;
import dev.millrace.table.TableView;
import dev.millrace.table.internal.rules.RowSettings;
import dev.millrace.wiring.Wiring;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Compares a command's settings with those of the pipeline's last start. With other settings, a
 * command would take correct rows for wrong ones, and rewrite or delete them. Only {@code run},
 * {@code copy} and {@code tables upgrade} may bring new settings.
 */
public final class OwnerSettings {
  public static final String CODE = "MR-SETTINGS-DIFFER";

  private static final String UNSET = "not set";
  private static final String ON_DROP = "on_drop";

  private final String pipeline;
  private final List<Difference> differences;
  private final boolean areColumnsKnown;

  private record Difference(String key, String before, String now) {
    /** A setting can be given as a whole, or by its parts. */
    boolean isAmong(Set<String> keys) {
      return keys.stream()
          .anyMatch(it -> (it + ".").startsWith(key + ".") || key.startsWith(it + "."));
    }

    String text() {
      return "%s was %s, and is %s here"
          .formatted(
              key,
              SettingChanges.isChecksum(before) ? "set" : before,
              SettingChanges.isChecksum(now) ? "different" : now);
    }
  }

  private OwnerSettings(String pipeline, List<Difference> differences, boolean areColumnsKnown) {
    this.pipeline = pipeline;
    this.differences = differences;
    this.areColumnsKnown = areColumnsKnown;
  }

  /** Reads the stored settings. A pipeline that never ran agrees with all settings. */
  public static OwnerSettings of(Wiring wiring, PipelineConfig pipeline) {
    try (CheckpointStore store = wiring.store(pipeline)) {
      return of(wiring, pipeline, store);
    }
  }

  /** As {@link #of(Wiring, PipelineConfig)}, with a store that is already open. */
  public static OwnerSettings of(Wiring wiring, PipelineConfig pipeline, CheckpointStore store) {
    Checkpoint last = store.read().flatMap(CheckpointStore.Stored::checkpoint).orElse(null);
    if (last == null) {
      return new OwnerSettings(pipeline.name(), List.of(), true);
    }
    Map<String, String> now = configured(pipeline);
    Map<String, String> before = SettingChanges.valuesIn(last);
    boolean lacksColumns =
        now.containsKey(RowSettings.COLLECTIONS) && !before.containsKey(RowSettings.TABLE);
    if (lacksColumns) {
      try (TableView tables = wiring.tables(pipeline)) {
        tables
            .storedRowSettings()
            .forEach((key, value) -> before.put(key, SettingChanges.shortened(value)));
      }
    }
    // An empty set can also mean that the checkpoint does not record what keeps rows.
    if (!last.copy().keptBy().isEmpty()) {
      before.putAll(keeping(last.copy().keptBy()));
      now.putAll(keeping(pipeline.keptRows().names()));
    }
    return new OwnerSettings(
        pipeline.name(),
        differences(before, now),
        !lacksColumns || before.containsKey(RowSettings.COLLECTIONS));
  }

  public boolean areSame() {
    return differences.isEmpty();
  }

  /** Refuses every difference. */
  public void requireSame() {
    refuse(
        differences,
        "Give the same options or file as then. To change the settings, first start the pipeline with them");
  }

  /**
   * Refuses the differences that come from a missing option.
   *
   * @param given the keys of the settings that the command line names
   */
  public void requireNoneForgotten(Set<String> given) {
    refuse(
        differences.stream().filter(it -> !it.isAmong(given)).toList(),
        "Give the same options as then. To change a setting on purpose, name its new value, as in --set flatten=0 or --set 'collections.orders={}', or add --overwrite to the copy");
  }

  /** Refuses if a missing option for columns would go unnoticed. */
  public void requireKnown() {
    if (!areColumnsKnown) {
      throw Failure.fatal(
          CODE,
          "this command could empty columns, because an earlier release ran pipeline %s, and did not record its column settings. First run your usual copy once, with all its options"
              .formatted(pipeline));
    }
  }

  private void refuse(List<Difference> found, String remedy) {
    if (!found.isEmpty()) {
      throw Failure.fatal(
          CODE,
          "pipeline %s last ran with other settings, so this command could take correct rows for wrong ones: %s. %s"
              .formatted(
                  pipeline,
                  found.stream().map(Difference::text).collect(Collectors.joining("; ")),
                  remedy));
    }
  }

  private static Map<String, String> configured(PipelineConfig pipeline) {
    Map<String, String> values = new TreeMap<>(pipeline.target().traits().rowSettings());
    pipeline.lastingSettings().stream()
        .filter(it -> it.effect() == LastingSetting.Effect.AFTER_SNAPSHOT)
        .forEach(it -> values.put(it.key(), it.value()));
    values.replaceAll((key, value) -> SettingChanges.shortened(value));
    return values;
  }

  private static Map<String, String> keeping(Set<String> keptBy) {
    Set<String> omitted = new TreeSet<>(keptBy);
    String onDrop = omitted.remove(ON_DROP) ? "keep" : "apply";
    return Map.of(
        "sink." + ON_DROP,
        onDrop,
        "source.operations",
        omitted.isEmpty() ? "with all removals" : "without " + String.join(", ", omitted));
  }

  private static List<Difference> differences(Map<String, String> before, Map<String, String> now) {
    Set<String> keys = new TreeSet<>(before.keySet());
    keys.addAll(now.keySet());
    List<Difference> found = new ArrayList<>();
    for (String key : keys) {
      String recordedWith =
          key.startsWith(RowSettings.COLLECTIONS + ".") ? RowSettings.COLLECTIONS : key;
      Difference it =
          new Difference(
              URLDecoder.decode(key, StandardCharsets.UTF_8),
              before.getOrDefault(key, UNSET),
              now.getOrDefault(key, UNSET));
      if (before.containsKey(recordedWith)
          && now.containsKey(recordedWith)
          && !it.before().equals(it.now())) {
        found.add(it);
      }
    }
    return found;
  }
}
