package dev.millrace.checkpoint.internal.scope;

import dev.millrace.model.Checkpoint;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads the settings of a checkpoint, which {@code SettingChanges} writes. */
public final class StoredSettings {
  /** The groups are the key, the value, and the time and revision of its last change. */
  public static final Pattern ENTRY = Pattern.compile("([^ =]+)=([^ @]*)(?:@(-?\\d+)\\.(\\d+))?");

  private StoredSettings() {}

  public static Map<String, String> valuesIn(Checkpoint stored) {
    Map<String, String> values = new HashMap<>();
    ENTRY.matcher(stored.settings()).results().forEach(it -> values.put(it.group(1), it.group(2)));
    return values;
  }
}
