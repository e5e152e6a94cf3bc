package dev.millrace.settings;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Refuses a placeholder such as {@code {database}} in a setting that is no template. Users who know
 * one from {@code sink.table} try it elsewhere, and all data would land under its literal text.
 */
public final class Placeholders {
  /** The remedy in a target that has the setting {@code table}. */
  public static final String USE_TABLE =
      "Only `table` can contain {database} and {collection}, as in table: \"{database}_{collection}\"";

  private static final Pattern PLACEHOLDER = Pattern.compile("(?<!\\$)\\{\\w+}");

  private Placeholders() {}

  /**
   * Reports an error if the value has a placeholder. The message shows no other part of the value.
   *
   * @param remedy a sentence without its full stop
   */
  public static void refuse(Settings settings, String key, String value, String remedy) {
    Matcher found = PLACEHOLDER.matcher(value);
    if (found.find()) {
      settings.fault(
          key,
          "the placeholder %s, which Millrace does not replace here".formatted(found.group()),
          "a name without placeholders. " + remedy);
    }
  }

  /** As {@link #refuse(Settings, String, String, String)}, if the setting has a value. */
  public static void refuse(Settings settings, Setting<?> setting, String remedy) {
    if (settings.has(setting)) {
      settings
          .find(setting)
          .ifPresent(it -> refuse(settings, setting.key(), it.toString(), remedy));
    }
  }
}
